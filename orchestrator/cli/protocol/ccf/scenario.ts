// Plays a scenario file of CCF: one command per line, its arguments separated by commas. After each command that
// changes something, whatever a node has committed has to be on a majority, and each node has to keep its
// invariants; at the end, all nodes have to agree within a while.

import type { NodeId } from '../../../../node/contract.ts';
import { randomStream } from '../../../../node/kit/random.ts';
import { didYouMean } from '../../../format/suggest.ts';
import { entryOf, ScenarioCluster, signatureOf } from './scenario-cluster.ts';
import type { ScenarioNode } from './scenario-cluster.ts';

/** An assertion that does not hold, or a command that cannot be carried out. */
export class ScenarioError extends Error {
  readonly line: number;
  /** The file is wrong, not what it plays. */
  readonly isMistake: boolean;

  constructor(message: string, line: number, isMistake: boolean) {
    super(message);
    this.line = line;
    this.isMistake = isMistake;
  }
}

export type Played = { readonly commands: number; readonly printed: readonly string[] };

type Command = {
  /** The least and the most arguments. */
  readonly args: readonly [number, number];
  /** It changes nothing, so that no invariant is checked after it. */
  readonly looks?: true;
  readonly run: (player: Player, ...args: readonly string[]) => void;
};

const MOST_SYNC_ROUNDS = 20;
const one = [1, 1] as const;
const two = [2, 2] as const;
const none = [0, 0] as const;

const COMMANDS: { readonly [name: string]: Command } = {
  start_node: { args: one, run: (player, id) => player.startNode(id ?? '') },
  trust_node: { args: two, run: (player, view, id) => player.swap(view, [], [id ?? '']) },
  trust_nodes: { args: [2, Infinity], run: (player, view, ...ids) => player.swap(view, [], ids) },
  swap_node: { args: [3, 3], run: (player, view, out, id) => player.swap(view, [out ?? ''], [id ?? '']) },
  swap_nodes: { args: [3, Infinity], run: (player, view, ...words) => player.swapNodes(view, words) },
  cleanup_nodes: {
    args: [2, Infinity],
    run: (player, view, ...ids) => {
      for (const id of ids) player.node(id);
      player.append(view, (term) => entryOf(term, `retired ${ids.join(' ')}`, { retired: ids }));
    },
  },
  replicate: { args: two, run: (player, view, text) => player.append(view, (term) => entryOf(term, text ?? '')) },
  emit_signature: { args: one, run: (player, view) => player.append(view, signatureOf) },
  connect: { args: two, run: ({ cluster }, a = '', b = '') => cluster.connect(a, b) },
  reconnect: { args: two, run: ({ cluster }, a = '', b = '') => cluster.connect(a, b) },
  disconnect: { args: two, run: ({ cluster }, a = '', b = '') => cluster.disconnect(a, b) },
  reconnect_node: {
    args: one,
    run: ({ cluster }, id = '') => cluster.others(id).forEach((other) => cluster.connect(id, other)),
  },
  disconnect_node: {
    args: one,
    run: ({ cluster }, id = '') => cluster.others(id).forEach((other) => cluster.disconnect(id, other)),
  },
  periodic_one: {
    args: two,
    run: (player, id, ms) => player.cluster.periodic(player.node(id), player.number(ms)),
  },
  periodic_all: {
    args: one,
    run: (player, ms) => player.cluster.all.forEach((node) => player.cluster.periodic(node, player.number(ms))),
  },
  dispatch_one: { args: one, run: (player, id) => player.cluster.dispatch(player.node(id)) },
  dispatch_one_first_n: {
    args: two,
    run: (player, id, most) => player.cluster.dispatch(player.node(id), player.number(most)),
  },
  dispatch_all_once: { args: none, run: ({ cluster }) => cluster.dispatchAllOnce() },
  dispatch_all: { args: none, run: ({ cluster }) => cluster.dispatchAll() },
  dispatch_single: {
    args: two,
    run: (player, from, to = '') => player.cluster.dispatchSingle(player.node(from), to),
  },
  drop_pending: { args: one, run: (player, id) => void (player.node(id).outbox = []) },
  drop_pending_to: {
    args: two,
    run: (player, id, to) => {
      const node = player.node(id);
      node.outbox = node.outbox.filter((letter) => letter.to !== to);
    },
  },
  shuffle_one: { args: one, run: (player, id) => player.shuffle(player.node(id)) },
  shuffle_all: { args: none, run: (player) => player.cluster.all.forEach((node) => player.shuffle(node)) },
  nominate_successor: {
    args: one,
    run: (player, id) => {
      const { consensus } = player.node(id);
      if (consensus.isLeader) consensus.nominateSuccessor();
    },
  },
  pre_vote_enabled: {
    args: one,
    run: (player, value) => {
      if (value !== 'true' && value !== 'false') player.refuse(`${value} is neither true nor false`);
      player.cluster.preVote = value === 'true';
    },
  },
  mark_seed: { args: one, looks: true, run: () => undefined },
  assert_detail: {
    args: [3, 3],
    run: (player, id, key = '', value) => {
      const found = player.detail(id, key);
      if (found !== value) player.fail(`${key} of node ${id} is ${found}, not ${value}`);
    },
  },
  'assert_!detail': {
    args: [3, 3],
    run: (player, id, key = '', value) => {
      if (player.detail(id, key) === value) player.fail(`${key} of node ${id} is ${value}`);
    },
  },
  assert_commit_idx: {
    args: two,
    looks: true,
    run: (player, id, index) => {
      const { commitIndex } = player.node(id).consensus.ledger;
      if (commitIndex !== player.number(index)) player.fail(`node ${id} has committed ${commitIndex}, not ${index}`);
    },
  },
  assert_last_txid: {
    args: two,
    looks: true,
    run: (player, id, wanted) => {
      const { lastTerm, lastIndex } = player.node(id).consensus.ledger.entries;
      if (`${lastTerm}.${lastIndex}` !== wanted)
        player.fail(`the last entry of node ${id} is ${lastTerm}.${lastIndex}, not ${wanted}`);
    },
  },
  assert_commit_safety: { args: one, run: (player, id) => player.checkCommits([player.node(id)]) },
  assert_state_sync: { args: none, looks: true, run: (player) => player.checkSync(player.cluster.all) },
  assert_config: {
    args: [3, Infinity],
    run: (player, id, index, ...nodes) => {
      const found = player.configuration(id, index);
      if (found?.toSorted().join(' ') !== nodes.toSorted().join(' '))
        player.fail(
          `the configuration ${index} of node ${id} is ${found?.join(' ') ?? 'absent'}, not ${nodes.join(' ')}`,
        );
    },
  },
  assert_absent_config: { args: two, run: (player, id, index) => player.checkAbsent(id, index) },
  assert_missing_config: { args: two, run: (player, id, index) => player.checkAbsent(id, index) },
  loop_until_sync: { args: none, run: (player) => player.loopUntilSync(MOST_SYNC_ROUNDS) },
  assert_loop_sync: {
    args: [1, Infinity],
    run: (player, most, ...ids) =>
      player.loopUntilSync(player.number(most), ids.length === 0 ? undefined : ids.map((id) => player.node(id))),
  },
  state_one: { args: one, looks: true, run: (player, id) => player.print(player.stateOf(player.node(id))) },
  state_all: {
    args: none,
    looks: true,
    run: (player) => player.cluster.all.forEach((node) => player.print(player.stateOf(node))),
  },
  summarise_log: { args: one, looks: true, run: (player, id) => player.print(player.logOf(player.node(id))) },
  summarise_logs_all: {
    args: none,
    looks: true,
    run: (player) => player.cluster.all.forEach((node) => player.print(player.logOf(node))),
  },
  summarise_messages: {
    args: two,
    looks: true,
    run: (player, id, to) => {
      const letters = player.node(id).outbox.filter((letter) => letter.to === to);
      player.print(
        `${letters.length} messages from ${id} to ${to}: ${letters.map(({ message }) => message.type).join(' ')}`,
      );
    },
  },
  // Commands that only older files have.
  nodes: {
    args: [1, Infinity],
    run: ({ cluster }, ...ids) => {
      for (const id of ids) cluster.add(id);
      for (const { consensus } of cluster.all) consensus.configure(0, ids);
    },
  },
  create_new_node: { args: one, run: (player, id = '') => void player.create(id) },
  replicate_new_configuration: {
    args: [2, Infinity],
    run: (player, view, ...ids) => {
      for (const id of ids) if (player.cluster.node(id) === undefined) player.create(id);
      player.configure(view, ids);
    },
  },
  ...stateAssertions(),
};

/** Older files name the state in the command, such as assert_is_primary and assert_isnot_backup. */
function stateAssertions(): { readonly [name: string]: Command } {
  const states: { readonly [name: string]: (node: ScenarioNode) => boolean } = {
    primary: ({ consensus }) => consensus.role === 'Leader',
    backup: ({ consensus }) => consensus.role === 'Follower',
    candidate: ({ consensus }) => consensus.role === 'Candidate',
    retired: ({ consensus }) => consensus.retirement.phase !== null,
    retiring: ({ consensus }) => consensus.retirement.phase !== null,
    active: ({ consensus }) => consensus.retirement.phase === null,
  };
  return Object.fromEntries(
    Object.entries(states).flatMap(([name, holds]) =>
      [true, false].map((wanted): [string, Command] => [
        `assert_${wanted ? 'is' : 'isnot'}_${name}`,
        {
          args: one,
          run: (player, id) => {
            if (holds(player.node(id)) !== wanted) player.fail(`node ${id} is ${wanted ? 'no' : 'a'} ${name}`);
          },
        },
      ]),
    ),
  );
}

class Player {
  readonly cluster: ScenarioCluster;
  readonly printed: string[] = [];
  line = 0;
  shuffles = 0;

  constructor(preVote: boolean, leaderStickiness: boolean) {
    this.cluster = new ScenarioCluster(preVote, leaderStickiness);
  }

  fail(message: string): never {
    throw new ScenarioError(message, this.line, false);
  }

  refuse(message: string): never {
    throw new ScenarioError(message, this.line, true);
  }

  print(text: string): void {
    this.printed.push(text);
  }

  number(text: string | undefined): number {
    return /^\d{1,9}$/.test(text ?? '') ? Number(text) : this.refuse(`"${text}" is no number`);
  }

  node(id: string | undefined): ScenarioNode {
    return this.cluster.node(id ?? '') ?? this.refuse(`there is no node "${id}"`);
  }

  create(id: NodeId): ScenarioNode {
    if (id === '') this.refuse('a node needs a name');
    return this.cluster.node(id) === undefined ? this.cluster.add(id) : this.refuse(`node ${id} exists already`);
  }

  startNode(id: string): void {
    if (this.cluster.nodes.size > 0) this.refuse('there is a first node already');
    this.create(id).consensus.startNetwork();
    this.configure('2', [id]);
  }

  /** Appends at the primary of a view. Without any primary, `latest` appends nothing. */
  append(view: string | undefined, entry: (term: number) => Parameters<ScenarioCluster['append']>[1]): void {
    const primary = this.cluster.primary(view === 'latest' ? null : this.number(view));
    if (primary !== undefined) this.cluster.append(primary, entry(primary.consensus.view));
    else if (view !== 'latest') this.fail(`no node leads in view ${view}`);
  }

  configure(view: string | undefined, nodes: readonly NodeId[]): void {
    if (nodes.length === 0) this.refuse('no node would be left');
    this.append(view, (term) => entryOf(term, `nodes ${nodes.join(' ')}`, { nodes }));
  }

  /** All nodes that ever were are members, but those that leave now. */
  swap(view: string | undefined, leaving: readonly NodeId[], joining: readonly NodeId[]): void {
    for (const id of joining) this.create(id);
    for (const id of joining) for (const other of this.cluster.others(id)) this.cluster.connect(id, other);
    this.configure(
      view,
      [...this.cluster.nodes.keys()].filter((id) => !leaving.includes(id)),
    );
  }

  swapNodes(view: string | undefined, words: readonly string[]): void {
    const sides: { readonly in: NodeId[]; readonly out: NodeId[] } = { in: [], out: [] };
    let side: 'in' | 'out' | null = null;
    for (const word of words) {
      if (word === 'in' || word === 'out') side = word;
      else if (side === null) this.refuse(`"in" or "out" has to come before ${word}`);
      else sides[side].push(word);
    }
    this.swap(view, sides.out, sides.in);
  }

  shuffle(node: ScenarioNode): void {
    const random = randomStream('shuffle', node.id, ++this.shuffles);
    node.outbox = node.outbox
      .map((letter) => ({ letter, place: random() }))
      .sort((a, b) => a.place - b.place)
      .map(({ letter }) => letter);
  }

  detail(id: string | undefined, key: string): string {
    const { role, view, leader, isTicking, retirement } = this.node(id).consensus;
    const details: { readonly [key: string]: string | undefined } = {
      leadership_state: role,
      membership_state: retirement.phase === null ? 'Active' : 'Retired',
      retirement_phase: retirement.phase ?? undefined,
      current_view: String(view),
      primary_id: leader ?? undefined,
      ticking: String(isTicking),
    };
    return details[key] ?? this.refuse(`node ${id} has no ${key}; it has ${Object.keys(details).join(', ')}`);
  }

  configuration(id: string | undefined, index: string | undefined): readonly NodeId[] | undefined {
    const { active } = this.node(id).consensus.configurations;
    const wanted = this.number(index);
    return active.find((configuration) => configuration.index === wanted)?.nodes;
  }

  checkAbsent(id: string | undefined, index: string | undefined): void {
    if (this.configuration(id, index) !== undefined) this.fail(`node ${id} has a configuration ${index}`);
  }

  checkCommits(nodes: readonly ScenarioNode[]): void {
    const unsafe = nodes.find((node) => !this.cluster.isCommitSafe(node));
    if (unsafe !== undefined)
      this.fail(`node ${unsafe.id} has committed ${unsafe.consensus.ledger.commitIndex}, which no majority has`);
  }

  checkInvariants(): void {
    this.checkCommits(this.cluster.all);
    const violation = this.cluster.violation();
    if (violation !== null) this.fail(violation);
  }

  checkSync(nodes: readonly ScenarioNode[]): void {
    const differences = this.cluster.differences(nodes);
    if (differences.length > 0) this.fail(differences.join('; '));
  }

  /** The latest primary signs, and these nodes, by default all that have not retired, get in touch until they agree. */
  loopUntilSync(most: number, chosen?: readonly ScenarioNode[]): void {
    const primary = this.cluster.primary(null) ?? this.fail('no node leads, so the nodes cannot come to agree');
    const active = chosen ?? this.cluster.all.filter(({ consensus }) => consensus.retirement.phase === null);
    this.cluster.append(primary, signatureOf(primary.consensus.view));
    for (const { id } of active)
      for (const other of chosen?.map((node) => node.id) ?? this.cluster.others(id)) this.cluster.connect(id, other);
    for (let round = 0; round < most; round++) {
      this.cluster.periodic(primary, 10);
      this.cluster.dispatchAll();
      if (this.cluster.differences(active).length === 0) return;
    }
    this.checkSync(active);
  }

  stateOf({ id, consensus: { role, view, ledger, retirement } }: ScenarioNode): string {
    const membership = retirement.phase === null ? 'Active' : `Retired, ${retirement.phase}`;
    return `${id}: ${role}, ${membership}, view ${view}, last ${ledger.lastIndex}, committed ${ledger.commitIndex}`;
  }

  logOf({ id, consensus: { ledger } }: ScenarioNode): string {
    const entries = ledger.all.map(({ term }, index) =>
      index + 1 === ledger.commitIndex ? `[${term}.${index + 1}]` : `${term}.${index + 1}`,
    );
    return `${id}: ${entries.join(' ')}`;
  }
}

/** Throws a ScenarioError at the first line that does not hold. */
export function playScenario(text: string, preVote = false, leaderStickiness = false): Played {
  const player = new Player(preVote, leaderStickiness);
  let commands = 0;
  for (const [index, line] of text.split('\n').entries()) {
    player.line = index + 1;
    const [name = '', ...args] = line.replace(/#.*$/, '').trimEnd().split(',');
    if (name.startsWith('====')) break;
    if (name === '') continue;
    const command =
      (Object.hasOwn(COMMANDS, name) ? COMMANDS[name] : undefined) ??
      player.refuse(`there is no command "${name}": ${didYouMean(name, Object.keys(COMMANDS))}`);
    const [least, most] = command.args;
    if (args.length < least || args.length > most)
      player.refuse(`${name} takes ${least === most ? least : `at least ${least}`} arguments, not ${args.length}`);
    command.run(player, ...args);
    commands++;
    if (command.looks !== true) player.checkInvariants();
  }
  if (player.cluster.nodes.size === 0) player.refuse('no node is started: begin with a line such as start_node,0');
  player.loopUntilSync(MOST_SYNC_ROUNDS);
  player.checkInvariants();
  return { commands, printed: player.printed };
}
