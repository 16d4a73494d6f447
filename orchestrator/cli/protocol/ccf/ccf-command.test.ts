// The player of scenario files and the check of receipts: what they accept, and how they say what is wrong.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { runLab } from '../../../../test/lab-in-process.ts';
import { playScenario } from './scenario.ts';

const folder = mkdtempSync(join(tmpdir(), 'lab-ccf-'));
afterAll(() => rmSync(folder, { recursive: true }));

const THREE_NODES = `start_node,0
emit_signature,2
trust_nodes,2,1,2
emit_signature,2
periodic_all,10
dispatch_all
periodic_all,10
dispatch_all
periodic_all,10
dispatch_all
assert_state_sync
`;

/** Plays the lines after a network of three nodes has come up. Returns the line, of these, that does not hold. */
function failureOf(lines: string, preVote = false): string | null {
  try {
    playScenario(THREE_NODES + lines, preVote);
    return null;
  } catch (error) {
    const { message, line } = error as Error & { readonly line: number };
    return `${line - THREE_NODES.split('\n').length + 1}: ${message}`;
  }
}

describe('a scenario', () => {
  test('holds: a new primary drops what was not signed, and the others follow', () => {
    const election = `replicate,2,lost # never signed
periodic_one,1,150
dispatch_all
assert_detail,1,leadership_state,Leader
assert_!detail,0,leadership_state,Leader
assert_last_txid,0,2.4
====
this line is not read`;
    expect(failureOf(election)).toBeNull();
  });

  test('asks for pre-votes where it says so', () => {
    const asks = `trust_node,2,3\nemit_signature,2\n${'periodic_all,10\ndispatch_all\n'.repeat(2)}periodic_one,3,150\n`;
    expect(failureOf(`${asks}assert_detail,3,leadership_state,Candidate`)).toBeNull();
    expect(failureOf(`pre_vote_enabled,true\n${asks}assert_detail,3,leadership_state,PreVoteCandidate`)).toBeNull();
  });

  test.each([
    ['assert_commit_idx,0,9', '1: node 0 has committed 4, not 9'],
    ['assert_detail,1,leadership_state,Leader', '1: leadership_state of node 1 is Follower, not Leader'],
    ['emit_signature,2\nassert_state_sync', '2: the last entry of node 1 is 4, and that of node 0 is 5'],
    ['emit_signature,7', '1: no node leads in view 7'],
    ['dance,1', '1: there is no command "dance"'],
    ['dispatch_al', 'did you mean dispatch_all?'],
    ['constructor', '1: there is no command "constructor"'],
    ['replicate,2', '1: replicate takes 2 arguments, not 1'],
    ['periodic_all,soon', '1: "soon" is no number'],
    ['dispatch_one,9', '1: there is no node "9"'],
    ['trust_node,2,1', '1: node 1 exists already'],
    ['assert_detail,1,mood,good', '1: node 1 has no mood; it has leadership_state'],
  ])('with %s fails there', (lines, failure) => {
    expect(failureOf(lines)).toContain(failure);
  });

  test('is told by file and line, and ends with the exit code of its mistake', async () => {
    writeFileSync(join(folder, 'good'), THREE_NODES);
    writeFileSync(join(folder, 'false'), `${THREE_NODES}assert_commit_idx,0,1\n`);
    writeFileSync(join(folder, 'wrong'), 'dance\n');
    const play = (...files: readonly string[]) => runLab(folder, ['protocol', 'ccf', 'scenario', ...files]);
    expect(await play('good')).toMatchObject({ code: 0, stdout: 'ok      good (11 commands)\n' });
    expect(await play('good', 'false')).toMatchObject({
      code: 1,
      stdout: expect.stringContaining('FAILED  false:12: node 0 has committed') as string,
    });
    expect((await play('wrong')).code).toBe(3);
    writeFileSync(join(folder, 'empty'), '# nothing\n');
    expect(await play('empty')).toMatchObject({ code: 3, stdout: expect.stringContaining('start_node,0') as string });
    expect((await play('none')).code).toBe(3);
  });
});

test('a file that is no receipt is refused in one line', async () => {
  writeFileSync(join(folder, 'receipt.json'), '{"transaction_id":"2.15"}');
  expect(await runLab(folder, ['receipt', 'verify', 'receipt.json'])).toMatchObject({
    code: 3,
    stderr: expect.stringContaining('receipt.json: it is no receipt') as string,
  });
});
