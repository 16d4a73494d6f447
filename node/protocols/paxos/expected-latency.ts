// The latency that a client should see without faults, loss and duels:
//
//   RTT(client, entry) + RTT(entry, proposer) + the time until a phase-2 quorum has accepted
//
// An acceptor takes RTT(proposer, acceptor) + W, where W is one durable write. A quorum takes as long as its slowest
// acceptor, and the quickest quorum decides: the q2 quickest acceptors, the best column of a grid, or all under
// allAboard.
//
// With `learners: broadcast` the entry node counts the acceptances itself, so that an acceptor takes d(proposer,
// acceptor) + W + d(acceptor, entry). Its own count or the proposer's message answers, whichever is first. With
// `leader: any` the entry node proposes in a ballot that it already holds. That is right for a single writer, and a
// lower bound for several.

import type { Expected, ExpectedLoad, Facts, NodeId } from '../../contract.ts';
import { roundTripMs, withGroupCommit } from '../../kit/latency.ts';
import { leadership, type Options } from './options.ts';
import { Quorums } from './quorums.ts';

export function expected(options: Options, facts: Facts, load: ExpectedLoad): Expected | null {
  const proposer = leadership(options) === 'none' ? load.entry : load.leader;
  if (proposer === null) return null;
  const { fsyncMs } = facts;
  const oneWayMs = (from: string, to: string) => (from === to ? 0 : (facts.oneWayMs[from]?.[to] ?? 0));
  const quorumMs = (told: NodeId) => {
    const acceptedMs = (acceptor: NodeId) => oneWayMs(proposer, acceptor) + fsyncMs + oneWayMs(acceptor, told);
    const quorum = new Quorums(options).quickest(options.allAboard ? 0 : Infinity, facts.members, acceptedMs);
    return Math.max(...quorum.map(acceptedMs));
  };
  const toEntryMs = roundTripMs(facts, load.client, load.entry);
  if (proposer === load.entry || load.atFollower === 'redirect') {
    const redirectMs = proposer === load.entry ? 0 : roundTripMs(facts, load.client, proposer);
    return withGroupCommit(toEntryMs + redirectMs + quorumMs(proposer), fsyncMs, load.ratePerSecond);
  }
  const byProposerMs = quorumMs(proposer) + oneWayMs(proposer, load.entry);
  const learnedMs =
    options.learners === 'broadcast'
      ? Math.min(byProposerMs, Math.max(quorumMs(load.entry), oneWayMs(proposer, load.entry)))
      : byProposerMs;
  return withGroupCommit(toEntryMs + oneWayMs(load.entry, proposer) + learnedMs, fsyncMs, load.ratePerSecond);
}
