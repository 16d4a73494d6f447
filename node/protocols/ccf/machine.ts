// One CCF node in the lab: the consensus with timers, signatures and clients. The node keeps nothing on disk, because
// its identity ends with its process: whoever replaces it joins as a new node.

import { assert } from '../../assert.ts';
import type { Command, CommandId, Env, Json, Machine, NodeId, Reconfigure, Route, Status } from '../../contract.ts';
import { CommandIndex } from '../../kit/command-index.ts';
import { reportLimit } from '../../kit/limits.ts';
import { CLOCK_RESOLUTION_MS, Consensus } from './consensus.ts';
import type { ConsensusHost } from './host.ts';
import { Invariants } from './invariants.ts';
import { Membership } from './membership.ts';
import { type ConsensusMessage, type Entry, readMessage } from './messages.ts';
import { type Options, settingsOf, timeOf } from './options.ts';
import { type Identity, isSignatureOf, newIdentity, signatureOf } from './signing.ts';
import { receiptOf, statusOf, transactionIdOf } from './transactions.ts';
import { Transport } from './transport.ts';

/** Room for the fields around the entries of a message. */
const ENVELOPE_BYTES = 512;

export class CcfNode implements Machine<Json, never>, ConsensusHost {
  readonly env: Env<Json, never, Options>;
  readonly consensus: Consensus;
  readonly transport: Transport;
  readonly membership: Membership;
  readonly identity: Identity;
  readonly mostBytes: number;
  readonly invariants = new Invariants();
  /** The first key with which each node has signed: a process keeps its key. */
  keys = new Map<NodeId, string>();
  uncommitted = new CommandIndex();
  /** Nodes that a committed configuration has removed, until an entry says that all know. */
  departed = new Set<NodeId>();
  /** Nodes of which such an entry is committed: nobody needs them any more. */
  removable = new Set<NodeId>();
  /** Whether a primary has said that nobody needs this node any more. */
  isRemovable = false;
  appliedTo = 0;
  signedTo = 0;
  refusedSignatures = 0;
  hasNews = false;
  timedRole: string | null = null;

  constructor(env: Env<Json, never, Options>) {
    this.env = env;
    this.mostBytes = env.maxMessageBytes - ENVELOPE_BYTES;
    this.identity = newIdentity(() => env.random());
    this.consensus = new Consensus(this, settingsOf(env.options, this.mostBytes));
    this.transport = new Transport(env, this.consensus);
    this.membership = new Membership(env, this.consensus);
  }

  // The consensus asks

  get self(): NodeId {
    return this.env.self;
  }

  now(): number {
    return this.env.now();
  }

  random(): number {
    return this.env.random();
  }

  send(to: NodeId, message: ConsensusMessage): void {
    this.transport.send(to, message);
  }

  roomTo(to: NodeId): number {
    return this.transport.streamTo(to).room();
  }

  bytesOf(entry: Entry): number {
    return this.env.sizeOf(entry) + 1;
  }

  verifies({ signature }: Entry): boolean {
    if (signature === undefined) return false;
    const { node, key, root } = signature;
    const isRight =
      root === this.consensus.ledger.tree.root() &&
      (this.keys.get(node) ?? key) === key &&
      isSignatureOf(root, signature.signature, key);
    if (isRight) this.keys.set(node, key);
    else {
      this.refusedSignatures++;
      this.env.trace('signature refused', { node, root });
    }
    return isRight;
  }

  committed(index: number): void {
    const { ledger, configurations } = this.consensus;
    const before = configurations.active.filter((configuration) => configuration.index <= index);
    const members = before.at(-1)?.nodes ?? [];
    for (const id of before.flatMap(({ nodes }) => nodes)) if (!members.includes(id)) this.departed.add(id);
    for (let slot = this.appliedTo + 1; slot <= index; slot++) {
      const { command, term, retired = [] } = ledger.entries.at(slot);
      this.appliedTo = slot;
      this.uncommitted.remove(command, slot);
      for (const id of command?.op.type === 'reconfigure' ? command.op.remove : []) this.removable.delete(id);
      for (const id of retired) {
        this.removable.add(id);
        if (this.consensus.isLeader && id !== this.self) this.env.send(id, { type: 'removable' });
      }
      this.env.commit(command, { epoch: term, slot });
    }
  }

  rolledBack(to: number): void {
    this.signedTo = Math.min(this.signedTo, to);
    for (const [id, slot] of this.uncommitted.slots) if (slot > to) this.uncommitted.slots.delete(id);
  }

  // The lab asks

  start(): void {
    const { env, consensus } = this;
    if (env.joining) {
      this.membership.askToJoin();
      return;
    }
    consensus.configure(0, env.members);
    consensus.startTicking();
    consensus.restartElectionTimeout();
    if (env.options.leader === env.self) consensus.becomeCandidate();
  }

  message(from: NodeId, json: Json): void {
    const message = readMessage(json);
    if (message === null) return;
    this.membership.heardMs.set(from, this.env.now());
    if (message.type === 'join') this.membership.admit(from);
    else if (message.type === 'joinResponse') this.membership.contact = from;
    else if (message.type === 'removable') this.isRemovable = true;
    else if (message.type === 'appendEntries') {
      this.transport.onAppendEntries(from, message);
      this.placeFrom(message.prevIndex + 1);
    } else if (message.type === 'appendEntriesResponse') this.transport.onResponse(from, message);
    else if (message.type === 'held') this.transport.onHeld(from, message);
    else this.consensus.receive(from, message);
  }

  timer(name: string): void {
    const { consensus, env } = this;
    if (name === 'join') this.membership.askToJoin();
    else if (name === 'signature') {
      if (!consensus.isLeader) return;
      env.setTimer('signature', timeOf(env.options, 'ledger_signatures.delay'));
      if (consensus.ledger.lastIndex > this.signedTo) this.sign();
    } else {
      consensus.tick();
      this.transport.tick();
      // The pinned leader asks again until the others have started.
      if (env.options.leader === env.self && consensus.view < 10 && consensus.ledger.lastIndex === 0)
        if (!consensus.isLeader && consensus.leader === null) consensus.becomeCandidate();
      this.setTick();
    }
  }

  commands(batch: readonly Command[]): void {
    const { consensus, env } = this;
    const { leader, retirement } = consensus;
    // A primary that leaves ends its work, but begins none.
    if (!consensus.isLeader || (retirement.phase !== null && retirement.phase !== 'Ordered')) {
      for (const { id } of batch) env.reject(id, 'not-leader', leader === env.self ? undefined : (leader ?? undefined));
      return;
    }
    for (const command of batch) {
      if (this.uncommitted.has(command.id)) continue;
      const { ledger } = consensus;
      const nodes = command.op.type === 'reconfigure' ? this.membersAfter(command.op) : undefined;
      if (typeof nodes === 'string') env.reject(command.id, nodes);
      else if (env.sizeOf({ command }) > this.mostBytes) env.reject(command.id, 'busy');
      else if (ledger.lastIndex - ledger.commitIndex >= env.options['consensus.max_uncommitted_tx_count']) {
        reportLimit(env, 'consensus.max_uncommitted_tx_count');
        env.reject(command.id, 'busy');
      } else this.append({ term: consensus.view, command, ...(nodes === undefined ? {} : { nodes }) });
    }
    if (consensus.ledger.lastIndex - this.signedTo >= env.options['ledger_signatures.tx_count']) this.sign();
  }

  turn(): void {
    const { consensus } = this;
    const violation = this.invariants.violationOf(consensus);
    assert(violation === null, () => `${this.self} ${violation}`);
    if (this.timedRole !== consensus.role) {
      this.timedRole = consensus.role;
      this.setTick();
      if (consensus.isLeader) this.env.setTimer('signature', timeOf(this.env.options, 'ledger_signatures.delay'));
    }
    if (!consensus.isLeader) return;
    const known = [...this.departed].filter((id) => !this.removable.has(id));
    if (known.length > 0 && !this.isRecorded(known))
      this.append({ term: consensus.view, command: null, retired: known });
    if (consensus.shouldSign) this.sign();
    if (!this.hasNews) return;
    this.hasNews = false;
    consensus.flush();
  }

  /** A primary whose removal is committed names its successor by itself, once that can win without its vote. */
  transferLeadership(): void {
    if (this.consensus.isLeader && this.consensus.retirement.phase !== 'Completed') this.consensus.nominateSuccessor();
  }

  status(): Status {
    const { role, leader, view, ledger, configurations, retirement } = this.consensus;
    const isLeaving = retirement.phase !== null && retirement.phase !== 'RetiredCommitted' && !this.isRemovable;
    return {
      role: retirement.phase === 'RetiredCommitted' ? 'retired' : role === 'None' ? 'pending' : role.toLowerCase(),
      leader,
      epoch: view,
      lastSlot: ledger.lastIndex,
      commitSlot: ledger.commitIndex,
      configurations: configurations.active.map(({ index, nodes }) => ({ slot: index, members: nodes })),
      ...(isLeaving ? { leaving: true } : {}),
    };
  }

  readonly routes: { readonly [route: `GET /${string}`]: Route } = {
    'GET /app/tx': ({ transaction_id: text = '' }) => {
      const id = transactionIdOf(text);
      return id === null
        ? notFound(400, `transaction_id is a view and a seqno such as 2.15, not "${text}"`)
        : { status: 200, body: { transaction_id: text, status: statusOf(id, this.consensus.ledger) } };
    },
    'GET /app/receipt': ({ transaction_id: text = '' }) => {
      const id = transactionIdOf(text);
      if (id === null) return notFound(400, `transaction_id is a view and a seqno such as 2.15, not "${text}"`);
      const receipt = receiptOf(id, this.consensus.ledger);
      return receipt === null
        ? notFound(
            404,
            `${text} is ${statusOf(id, this.consensus.ledger)} here, and only committed ones have a receipt`,
          )
        : { status: 200, body: receipt };
    },
    'GET /node/consensus': () => ({ status: 200, body: this.details() }),
    'GET /node/network/removable_nodes': () => ({
      status: 200,
      body: { nodes: [...this.removable].map((node_id) => ({ node_id, status: 'Retired' })) },
    }),
  };

  details(): Json {
    const { role, leader, view, isTicking, retirement, configurations, peers } = this.consensus;
    const nowMs = this.env.now();
    return {
      details: {
        leadership_state: role,
        membership_state: retirement.phase === null ? 'Active' : 'Retired',
        ...(retirement.phase === null ? {} : { retirement_phase: retirement.phase }),
        current_view: view,
        primary_id: leader,
        ticking: isTicking,
        configs: configurations.active.map(({ index, nodes }) => ({ idx: index, nodes: [...nodes] })),
        acks: Object.fromEntries(
          [...peers].map(([id, { matchIndex, heardMs }]) => [
            id,
            { seqno: matchIndex, last_received_ms: Math.round(nowMs - heardMs) },
          ]),
        ),
        pending: [...this.membership.pending],
        refused_signatures: this.refusedSignatures,
      },
    };
  }

  // The primary

  append(entry: Entry): void {
    const { consensus } = this;
    consensus.replicate(entry);
    const index = consensus.ledger.lastIndex;
    this.uncommitted.add(entry.command, index);
    this.place(index);
  }

  place(index: number): void {
    const { term, command } = this.consensus.ledger.entries.at(index);
    this.env.place(command?.id ?? null, { epoch: term, slot: index });
  }

  placeFrom(first: number): void {
    const { ledger } = this.consensus;
    for (let index = Math.max(first, ledger.commitIndex + 1); index <= ledger.lastIndex; index++) this.place(index);
  }

  sign(): void {
    const { consensus, identity, env } = this;
    // Nodes that join later find the first members in the ledger.
    if (consensus.ledger.lastIndex === 0)
      this.append({ term: consensus.view, command: null, nodes: consensus.configurations.latest });
    const root = consensus.ledger.tree.root();
    const signature = { node: env.self, key: identity.key, root, signature: signatureOf(root, identity) };
    this.append({ term: consensus.view, command: null, signature });
    this.signedTo = consensus.ledger.lastIndex;
    this.hasNews = true;
  }

  /** Whether an entry that is not committed yet says of these nodes that they have retired. */
  isRecorded(nodes: readonly NodeId[]): boolean {
    const { ledger } = this.consensus;
    const recorded = new Set<CommandId>();
    for (let index = ledger.commitIndex + 1; index <= ledger.lastIndex; index++)
      for (const id of ledger.entries.at(index).retired ?? []) recorded.add(id);
    return nodes.every((id) => recorded.has(id));
  }

  // Membership

  /** The members after this change. A node that nobody needs any more may be removed once more, and is deleted then. */
  membersAfter(change: Reconfigure): ReturnType<Membership['membersAfter']> | undefined {
    const isDeletion = change.add.length === 0 && change.remove.every((id) => this.removable.has(id));
    return isDeletion ? undefined : this.membership.membersAfter(change);
  }

  setTick(): void {
    const { consensus, env } = this;
    const { messageTimeoutMs, electionTimeoutMs } = consensus.settings;
    const isImpatient = env.options.leader === env.self && consensus.ledger.lastIndex === 0;
    const periodMs = consensus.isLeader || isImpatient ? messageTimeoutMs : electionTimeoutMs;
    const leftMs = periodMs - (env.now() - consensus.sinceMs);
    env.setTimer('tick', leftMs > CLOCK_RESOLUTION_MS ? leftMs : periodMs);
  }
}

function notFound(status: number, error: string): ReturnType<Route> {
  return { status, body: { error } };
}
