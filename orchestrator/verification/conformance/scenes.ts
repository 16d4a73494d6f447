// What every protocol must do, derived from its own flags. It has to keep its claims under every fault here; violations
// of what it does not claim are only reported. The scenes name no protocol. test/conformance.ts turns them into tests,
// and `lab conform` into a report.
//
// A plug-in that conformed once has to keep conforming. So a new requirement binds only protocols that claim it with a
// flag; for the others, missing it is a finding.

import type { AnyProtocol, Json, NodeId } from '../../../node/contract.ts';
import { leads } from '../../../node/leads.ts';
import { changesMembers, survivesLostDisk, transfersLeadership } from '../../../node/options.ts';
import { factsOf } from '../../metrics/closed-form/facts.ts';
import { explorationOf, openExplorer } from '../explore/exploration.ts';
import type { Found } from '../explore/explorer.ts';
import { amongNonsense } from './nonsense.ts';
import { findings, planOf, violations } from './trial.ts';
import type { Outcome, RunTrial, Scene } from './trial.ts';
import {
  clockTrouble,
  crashes,
  handOvers,
  lostDisks,
  partitions,
  reconfigurations,
  SPARES,
  TROUBLE,
} from './trouble.ts';

/** problems: empty where the protocol conforms. found: violations of what it does not claim. */
export type Sighting = { readonly problems: readonly string[]; readonly found: readonly string[] };

export type ConformanceScene = {
  readonly title: string;
  /** Whether the scene runs with several seeds; others always use '1'. */
  readonly seeded: boolean;
  readonly run: (protocol: AnyProtocol, seed: string, trial: RunTrial) => Promise<Sighting>;
};

/**
 * How long leaders and clients may take to find each other after the last fault. From then on every command has to be
 * answered.
 */
const RECOVERY_MS = 10_000;
/** A time with faults, followed by a quiet one. */
export const TROUBLED: Omit<Scene, 'seed'> = {
  measureMs: TROUBLE.toMs + RECOVERY_MS + 5_000,
  ratePerSecond: 15,
  fsyncMs: 8,
};
const BAD_LINK = { lossPct: 5, duplicatePct: 5, corruptPct: 2, jitterMs: 15, order: 'reorder', reorderPct: 5 } as const;

const okAfter = (outcome: Outcome, fromMs: number) =>
  outcome.calls.filter((call) => call.atMs >= fromMs && call.outcome === 'ok').length;
const notOkAfter = (outcome: Outcome, fromMs: number) =>
  outcome.calls.filter((call) => call.atMs >= fromMs && call.outcome !== 'ok').length;
const claimsAgreement = (outcome: Outcome) => outcome.claims.includes('agreement');

/** The problems whose conditions do not hold. */
function broken(...conditions: readonly (readonly [holds: boolean, problem: string])[]): readonly string[] {
  return conditions.filter(([holds]) => !holds).map(([, problem]) => problem);
}

/** All claims hold, and some command was answered; otherwise nothing would be shown. */
function claimsKept(outcome: Outcome, problems: readonly string[] = []): Sighting {
  return {
    problems: [...violations(outcome), ...broken([okAfter(outcome, 0) > 0, 'no command was answered']), ...problems],
    found: findings(outcome),
  };
}

function allAnswered(outcome: Outcome, fromMs: number): readonly string[] {
  const open = notOkAfter(outcome, fromMs);
  return broken([open === 0, `${open} commands asked for after ${fromMs} ms were not answered with ok`]);
}

/** A protocol that claims agreement also has to go on once the faults are over. */
function recovered(outcome: Outcome): Sighting {
  if (!claimsAgreement(outcome)) return claimsKept(outcome);
  const quietMs = TROUBLE.toMs + RECOVERY_MS;
  return claimsKept(outcome, [
    ...allAnswered(outcome, quietMs),
    ...broken([
      okAfter(outcome, quietMs) > 20,
      `it did not recover: ${okAfter(outcome, quietMs)} commands answered after ${quietMs} ms`,
    ]),
  ]);
}

const plainData: ConformanceScene = {
  title: 'its defaults are plain data, and its flags fit together',
  seeded: false,
  run: (protocol, seed) => {
    const { options } = planOf(protocol, { seed });
    const claims = protocol.claims?.(options) ?? ['agreement'];
    return Promise.resolve({
      problems: broken(
        [
          JSON.stringify(JSON.parse(JSON.stringify(options))) === JSON.stringify(options) && isPlain(options),
          'its options are not plain data: JSON changes them',
        ],
        [
          !claims.includes('linearizability') || claims.includes('agreement'),
          'it claims linearizability, but not agreement',
        ],
      ),
      found: [],
    });
  },
};

function isPlain(value: unknown): boolean {
  if (
    value === undefined ||
    typeof value === 'function' ||
    typeof value === 'symbol' ||
    (typeof value === 'number' && !Number.isFinite(value))
  )
    return false;
  return typeof value !== 'object' || value === null || Object.values(value).every(isPlain);
}

function commitsEverything(nodes: number): ConformanceScene {
  return {
    title: `commits every command on every one of ${nodes} nodes`,
    seeded: false,
    run: async (protocol, seed, trial) => {
      const outcome = await trial(protocol, { seed, nodes });
      const commits = [...outcome.commits.values()];
      const least = Math.min(...commits);
      const logged = outcome.calls.filter(({ outsideLog }) => !outsideLog).length;
      const { problems, found } = claimsKept(outcome, [
        ...allAnswered(outcome, 0),
        ...broken(
          [outcome.calls.length > 150, `only ${outcome.calls.length} commands were asked for and answered`],
          [commits.length === nodes, `${commits.length} of ${nodes} nodes committed anything`],
          [least >= logged - 20, `a node committed ${least} of ${logged} commands`],
        ),
      ]);
      return { problems: [...problems, ...found], found: [] };
    },
  };
}

const sameBytes: ConformanceScene = {
  title: 'the same seed gives the same bytes, another seed others',
  seeded: false,
  run: async (protocol, _seed, trial) => {
    const actions = protocol.restartable === false ? [] : crashes('1').filter(({ atMs }) => atMs < 10_000);
    const record = async (seed: string): Promise<string> => {
      const lines: string[] = [];
      await trial(
        protocol,
        { ...TROUBLED, measureMs: 12_000, link: BAD_LINK, actions, seed, detail: 'messages' },
        (event) => lines.push(JSON.stringify(event)),
      );
      return lines.join('\n');
    };
    const first = await record('1');
    return {
      problems: broken(
        [
          (await record('1')) === first,
          'two runs with one seed differ: something in it is not decided by its inputs and env.random()',
        ],
        [(await record('2')) !== first, 'two runs with different seeds are the same'],
      ),
      found: [],
    };
  },
};

const minority: ConformanceScene = {
  title: 'a minority commits nothing',
  seeded: false,
  run: async (protocol, seed, trial) => {
    const cutMs = 5_000;
    const few = ['n1', 'n2'];
    const cuts = [
      { from: few, to: 'others' as const },
      { from: ['n3', 'n4', 'n5'], to: 'others' as const },
    ];
    const invoked = new Map<string, number>();
    const late: string[] = [];
    const outcome = await trial(
      protocol,
      { seed, actions: [{ atMs: cutMs, action: { type: 'cut', overlay: 'minority', cuts } }] },
      (event) => {
        if (event.type === 'invoke') invoked.set(event.command.id, event.atMs);
        if (event.type !== 'committed' || event.command === null || !few.includes(event.node)) return;
        if ((invoked.get(event.command.id) ?? 0) > cutMs) late.push(`${event.node} ${event.command.id}`);
      },
    );
    return claimsKept(
      outcome,
      claimsAgreement(outcome)
        ? broken([late.length === 0, `a minority committed: ${late.slice(0, 5).join(', ')}`])
        : [],
    );
  },
};

const badLinks: ConformanceScene = {
  title: 'keeps its claims under loss, duplication, reordering and corruption',
  seeded: true,
  run: async (protocol, seed, trial) => {
    const outcome = await trial(protocol, { ...TROUBLED, seed, link: BAD_LINK });
    const open = notOkAfter(outcome, 0);
    return claimsKept(
      outcome,
      claimsAgreement(outcome)
        ? broken([
            open < outcome.calls.length / 10,
            `${open} of ${outcome.calls.length} commands were not answered with ok`,
          ])
        : [],
    );
  },
};

const cutLinks: ConformanceScene = {
  title: 'keeps its claims under partitions, and recovers',
  seeded: true,
  run: async (protocol, seed, trial) =>
    recovered(await trial(protocol, { ...TROUBLED, seed, actions: partitions(seed) })),
};

/** Two nodes that no longer reach each other, while all others reach both. A leader is one of them. */
const oneCutLink: ConformanceScene = {
  title: 'goes on while one link is cut, without deposing leader after leader',
  seeded: true,
  run: async (protocol, seed, trial) => {
    const cutMs = 3_000;
    const plan = planOf(protocol, { seed });
    // Only a protocol that describes its elections says when a leader is replaced.
    const keepsLeader = (protocol.election?.(plan.options, factsOf(plan, 0)) ?? null) !== null;
    const [one, other] = keepsLeader ? (['leader', 'any-follower'] as const) : (['n1', 'n2'] as const);
    const cuts = [
      { from: [one], to: [other] },
      { from: [other], to: [one] },
    ];
    /** Who led when the link was cut, and then each node that took over. */
    const leaders: NodeId[] = [];
    const outcome = await trial(
      protocol,
      { seed, measureMs: 15_000, actions: [{ atMs: cutMs, action: { type: 'cut', overlay: 'link', cuts } }] },
      ({ atMs, node, ...event }) => {
        if (event.type !== 'status' || !leads(node, event.status) || leaders.at(-1) === node) return;
        if (atMs < cutMs) leaders.pop();
        leaders.push(node);
      },
    );
    const changes = leaders.length - 1;
    const stalls = [
      ...allAnswered(outcome, cutMs),
      ...broken([
        !keepsLeader || changes <= 1,
        `the leader changed ${changes} times: nodes that hear it still elect the one that does not`,
      ]),
    ];
    const { problems, found } = claimsKept(outcome);
    if (!claimsAgreement(outcome)) return { problems, found };
    if (protocol.blocking === false) return { problems: [...problems, ...stalls], found };
    const hint = 'blocking: false claims progress here, and blocking: true skips this test';
    return { problems, found: [...found, ...stalls.map((stall) => `${stall} (${hint})`)] };
  },
};

const crashing: ConformanceScene = {
  title: 'a crash inside a flush or a compaction loses nothing durable, and it recovers',
  seeded: true,
  run: async (protocol, seed, trial) =>
    recovered(await trial(protocol, { ...TROUBLED, seed, compactAfterBytes: 500, actions: crashes(seed) })),
};

const losingDisks: ConformanceScene = {
  title: 'loses nothing when two of five nodes lose their disks over and over, and recovers',
  seeded: true,
  run: async (protocol, seed, trial) =>
    recovered(await trial(protocol, { ...TROUBLED, seed, actions: lostDisks(seed) })),
};

const everything: ConformanceScene = {
  title: 'keeps its claims under everything at once',
  seeded: true,
  run: async (protocol, seed, trial) => {
    const actions = [...crashes(seed), ...partitions(seed), ...clockTrouble(seed)].sort((a, b) => a.atMs - b.atMs);
    return claimsKept(await trial(protocol, { ...TROUBLED, seed, link: BAD_LINK, actions }));
  },
};

/** A small configuration may have more nodes down than it can bear, so the protocol need not recover by itself. */
const changing: ConformanceScene = {
  title: 'keeps its claims while its members change, under crashes, partitions and loss',
  seeded: true,
  run: async (protocol, seed, trial) => {
    let changed = 0;
    const restarts = protocol.restartable === false ? [] : crashes(seed);
    // The first change does not enlarge the cluster, which a protocol with quorums of fixed sizes has to refuse.
    const actions = [...reconfigurations(seed, 1), ...restarts, ...partitions(seed)].sort((a, b) => a.atMs - b.atMs);
    const outcome = await trial(
      protocol,
      { ...TROUBLED, seed, spares: SPARES.length, link: { ...BAD_LINK, corruptPct: 0 }, actions },
      (event) => {
        if (event.type === 'answered' && event.reply.outcome === 'ok') changed++;
      },
    );
    // Without a leader, competing proposers on lossy links can keep a change out of the log all the time.
    const leaderless = protocol.leadership?.(outcome.plan.options) === 'none';
    return claimsKept(outcome, broken([changed > 0 || leaderless, 'no change of membership was answered with ok']));
  },
};

const handingOver: ConformanceScene = {
  title: 'keeps its claims while its leaders hand over again and again, under crashes and partitions, and recovers',
  seeded: true,
  run: async (protocol, seed, trial) => {
    const restarts = protocol.restartable === false ? [] : crashes(seed);
    const actions = [...handOvers(seed), ...restarts, ...partitions(seed)].sort((a, b) => a.atMs - b.atMs);
    return recovered(await trial(protocol, { ...TROUBLED, seed, actions }));
  },
};

const drifting: ConformanceScene = {
  title: 'commits everything with clocks that differ by 30 ms and drift by 100 ppm',
  seeded: false,
  run: async (protocol, seed, trial) => {
    const outcome = await trial(protocol, { seed, clockOffsetsMs: [0, 15, -15, 7, -9], driftPpm: 100 });
    return claimsKept(outcome, allAnswered(outcome, 0));
  },
};

const jumping: ConformanceScene = {
  title: 'keeps its claims with clocks that jump by seconds and processes that stand still, and recovers',
  seeded: true,
  run: async (protocol, seed, trial) =>
    recovered(await trial(protocol, { ...TROUBLED, seed, actions: clockTrouble(seed) })),
};

const messageSize: ConformanceScene = {
  title: 'no message is larger than allowed, however many commands wait',
  seeded: false,
  run: async (protocol, seed, trial) => {
    // The simulator checks the size of every message.
    const actions =
      protocol.restartable === false
        ? []
        : [
            { atMs: 3_000, action: { type: 'crash', node: 'n2', disk: 'keep' } as const },
            { atMs: 6_000, action: { type: 'restart', node: 'n2' } as const },
          ];
    return claimsKept(
      await trial(protocol, {
        seed,
        maxMessageBytes: 2_048,
        ratePerSecond: 40,
        measureMs: 12_000,
        settleMs: 20_000,
        actions,
      }),
    );
  },
};

const nonsense: ConformanceScene = {
  title: 'nothing that arrives can break it',
  seeded: true,
  run: async (protocol, seed, trial) => {
    const outcome = await trial(amongNonsense(protocol, seed), { seed });
    return claimsKept(outcome, allAnswered(outcome, 0));
  },
};

/** Limit on the explored states, which takes seconds. `lab explore` goes deeper. */
const EXPLORED_STATES = 100_000;

const shortConversations: ConformanceScene = {
  title: 'keeps its claims in every short conversation of three nodes, whatever is lost, late or crashes',
  seeded: false,
  run: (protocol) => {
    const bounds = {
      commands: 2,
      crashes: protocol.restartable === false ? 0 : 1,
      timers: 1,
      clockMs: 1_000,
      slowDisks: 0,
      wipes: 0,
      duplicates: false,
      together: 1,
      atOnce: [],
    };
    const explorer = openExplorer(
      explorationOf({ protocol, options: {}, nodes: 3, leader: null, bounds, maxMessageBytes: 60_000, disks: {} }),
      { depth: Infinity, states: EXPLORED_STATES },
    );
    explorer.advance(Infinity);
    const { violation, findings, progress } = explorer;
    const told = ({ claim, because, moves }: Found) =>
      `${claim ?? 'the contract'}: ${because} (after ${moves.length} steps; lab explore --protocol ` +
      `${protocol.name} tells the conversation)`;
    return Promise.resolve({
      problems: [
        ...(violation === null ? [] : [told(violation)]),
        ...broken([progress.states > 100, `the explorer sees only ${progress.states} states`]),
      ],
      found: [...findings.values()].map(told),
    });
  },
};

/** The scenes that fit the flags of the protocol. */
export function scenesOf(protocol: AnyProtocol): readonly ConformanceScene[] {
  const restartable = protocol.restartable !== false;
  return [
    plainData,
    ...[1, 3, 5].map(commitsEverything),
    sameBytes,
    badLinks,
    cutLinks,
    // A blocking protocol may wait for the node that is not reached.
    ...(protocol.blocking === true ? [] : [oneCutLink]),
    minority,
    ...(restartable ? [crashing, everything] : []),
    ...(survivesLostDisk(protocol, protocol.defaults as Json) ? [losingDisks] : []),
    ...(changesMembers(protocol, protocol.defaults as Json) ? [changing] : []),
    ...(transfersLeadership(protocol, protocol.defaults as Json) ? [handingOver] : []),
    drifting,
    jumping,
    messageSize,
    nonsense,
    shortConversations,
  ];
}
