// What planning refuses, with its place in the file, its value and the remedy.

import { describe, expect, test } from 'vitest';
import { BASE, refusal } from '../../test/planned.ts';
import type { PlanRequest } from './plan.ts';

describe('what cannot be is refused with its place, its value and the remedy', () => {
  test.each([
    [
      'an unknown network',
      'network: { wan: aws-6 }',
      'x.yaml:3:17: network.wan: unknown network "aws-6"',
      'did you mean aws-5?',
    ],
    [
      'a region not in the profile',
      'nodes: [us-east-1]',
      'x.yaml:3:9: nodes.0: "us-east-1" is not a region of the network lan',
      'known: lan',
    ],
    [
      'a misspelt region',
      'network: { wan: aws-5 }\nnodes: [us-east-1, eu-wst-1]',
      'x.yaml:4:20: nodes.1: "eu-wst-1" is not a region',
      'did you mean eu-west-1?',
    ],
    [
      'a region that looks like a node',
      'nodes: [n1, n2]',
      'x.yaml:3:9: nodes.0: "n1" is not a region',
      "a name like n1 is a node's",
    ],
    [
      'clients in no region',
      'load: { clients: { mars: 1 } }',
      'x.yaml:3:20: load.clients.mars: "mars" is not a region',
      'known: lan',
    ],
    ['no clients', 'load: { clients: {} }', 'x.yaml:3:18: load.clients: {} leaves nobody to send', 'us-east-1: 1'],
    [
      'a link to nowhere',
      'network: { links: { "n1 -> n9": { loss: 1% } } }',
      'x.yaml:3:21: network.links.n1 -> n9: there is no node or region "n9"',
      'did you mean n1?',
    ],
    [
      'a link without an arrow',
      'network: { links: { "n1 n2": { loss: 1% } } }',
      'x.yaml:3:21: network.links.n1 n2: this names no link',
      '"a -> b"',
    ],
    [
      'a link to itself',
      'network: { links: { "n1 -> n1": { loss: 1% } } }',
      'x.yaml:3:21: network.links.n1 -> n1: no link of this experiment',
      'two different',
    ],
    [
      'a burst without loss',
      'network: { links: { "n1 -> n2": { burst: 5 } } }',
      'x.yaml:3:42: network.links.n1 -> n2.burst: 5 without a loss',
      'loss: 1%',
    ],
    [
      'a burst too short',
      'network: { links: { "n1 -> n2": { loss: 90%, burst: 2 } } }',
      'x.yaml:3:53: network.links.n1 -> n2.burst: 2 is too short for a loss of 90%',
      'at least 9',
    ],
    [
      'a settle below the timeout',
      'run: { settle: 2s }',
      'x.yaml:3:16: run.settle: 2000ms is shorter than load.timeout, 5000ms',
      'at least the timeout',
    ],
    [
      'a retry above the timeout',
      'load: { retry: 6s }',
      'x.yaml:3:16: load.retry: 6000ms is longer than load.timeout',
      'raise load.timeout',
    ],
    [
      'forwarding to the leader that is asked',
      'load: { target: leader, atFollower: forward }',
      'x.yaml:3:37: load.atFollower: forward means nothing',
      'leave atFollower out',
    ],
    [
      'batches in the closed loop',
      'load: { rate: max, batch: 8 }',
      'x.yaml:3:27: load.batch: a connection of the closed loop has one command open',
      'leave batch out',
    ],
    [
      'fewer connections than regions',
      'network: { wan: aws-5 }\nload: { rate: max, connections: 2 }',
      'x.yaml:4:33: load.connections: 2 for the clients of 5 regions',
      'at least 5',
    ],
    [
      'a leader that is no node',
      'leader: n6',
      'x.yaml:3:9: leader: there is no node or region "n6"',
      'did you mean n1?',
    ],
    [
      'a fault on an unknown node',
      'faults: [{ at: 1s, crash: n6 }]',
      'x.yaml:3:27: faults.0.crash: there is no node or region "n6"',
      'did you mean n1?',
    ],
    [
      'a fault on an unknown region',
      'faults: [{ at: 1s, crash: leadr }]',
      'x.yaml:3:27: faults.0.crash: there is no node or region "leadr"',
      'did you mean leader?',
    ],
    [
      'a partition of an unknown node',
      'faults: [{ at: 1s, partition: n1 | n2 n7 }]',
      'x.yaml:3:31: faults.0.partition: there is no node or region "n7"',
      'n1',
    ],
    [
      'a partition of a node and its region',
      'faults: [{ at: 1s, partition: lan | n2 }]',
      'x.yaml:3:31: faults.0.partition: n2 is on both sides',
      'one side',
    ],
    [
      'a fault after the end',
      'faults: [{ at: 30s, crash: n1 }]',
      'x.yaml:3:16: faults.0.at: 30s is not within the measure window of 30s',
      'raise run.measure',
    ],
    [
      'a sweep value that breaks a rule',
      'sweep: { run.settle: [9s, 2s] }',
      'x.yaml:3:27: run.settle: 2000ms is shorter',
      'at least the timeout',
    ],
  ])('%s', (_, text, message, hint) => {
    expect(refusal(`${BASE}${text}`)).toMatchObject({
      code: 'bad-experiment',
      message: expect.stringContaining(message),
      hint: expect.stringContaining(hint),
    });
  });

  test.each([
    [
      'a quorum that cannot exist',
      '[{ stable: { q1: 2, q2: 3 } }]',
      '',
      'x.yaml:2:36: protocols.0.stable.q2: 3: q1 + q2 = 5 is not more than 5',
      'its default "auto"',
    ],
    [
      'an unknown option',
      '[{ stable: { q3: 2 } }]',
      '',
      'x.yaml:2:25: protocols.0.stable.q3: unknown option',
      'did you mean q1?',
    ],
    [
      'an option of the wrong type',
      '[{ stable: { timeoutMs: soon } }]',
      '',
      'x.yaml:2:36: protocols.0.stable.timeoutMs: is a number (default 100), not "soon"',
      'its default 100',
    ],
    [
      'an option that is no number',
      '[{ stable: { timeoutMs: .nan } }]',
      '',
      'x.yaml:2:36: protocols.0.stable.timeoutMs: NaN: must be finite',
      'its default 100',
    ],
    [
      'a crash of the leader where there is none',
      '[leaderless]',
      'faults: [{ at: 1s, crash: leader }]',
      'x.yaml:3:27: faults.0.crash: leaderless has no leader that "leader" could mean',
      'write any',
    ],
    [
      'an isolated leader where there is none',
      '[leaderless]',
      'faults: [{ at: 1s, isolate-leader: }]',
      'x.yaml:3:36: faults.0.isolate-leader: leaderless has no leader',
      'write any',
    ],
    [
      'clients of the leader where there is none',
      '[leaderless]',
      'load: { target: leader }',
      'x.yaml:3:17: load.target: leaderless has no leader',
      'nearest',
    ],
  ])('%s', (_, protocols, text, message, hint) => {
    expect(refusal(`name: a\nprotocols: ${protocols}\n${text}`)).toMatchObject({
      code: 'bad-experiment',
      message: expect.stringContaining(message),
      hint: expect.stringContaining(hint),
    });
  });

  test('an action that the runner does not support, by name', () => {
    const request: PlanRequest = { runner: 'glass', supports: new Set(['crash', 'restart']) };
    expect(refusal(`${BASE}faults: [{ at: 1s, pause: n1 }]`, request)).toMatchObject({
      code: 'not-supported',
      message: 'x.yaml:3:27: the runner glass cannot do "pause", which pause needs',
      hint: 'it can do crash, restart; leave the fault out, or run it elsewhere',
    });
  });
});
