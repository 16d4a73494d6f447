// `lab receipt verify`: checks receipts of CCF without any node. A receipt proves that a transaction stands in a ledger
// whose root a node has signed.

import type { Json } from '../../../../node/contract.ts';
import { fieldsOf, isFields } from '../../../../node/kit/shape.ts';
import { faultOf } from '../../../../node/protocols/ccf/transactions.ts';
import type { Receipt } from '../../../../node/protocols/ccf/transactions.ts';
import { EXIT, LabError } from '../../../errors.ts';
import { visible } from '../../../format/text.ts';
import { printJson } from '../../shared/output.ts';
import { toStdout } from '../../shared/terminal.ts';
import { textOfFile } from '../../shared/text-file.ts';
import type { ReceiptVerdict } from '../protocol-documents.ts';

const FAULTS = { path: 'it is not in the ledger that was signed', signature: 'the signature is not that of its key' };

const isHash = (value: Json | undefined): boolean => typeof value === 'string' && /^[0-9a-f]{64}$/.test(value);

function isReceipt(json: unknown): json is Receipt {
  if (!isFields(json)) return false;
  const { transaction_id: id, entry, leaf, path, signature } = json;
  const signed = fieldsOf(signature);
  return (
    typeof id === 'string' &&
    typeof entry === 'string' &&
    isHash(leaf) &&
    Array.isArray(path) &&
    (path as readonly Json[]).every((step) => {
      const { side, hash } = fieldsOf(step) ?? {};
      return (side === 'left' || side === 'right') && isHash(hash);
    }) &&
    ['node', 'key', 'root', 'signature'].every((name) => typeof signed?.[name] === 'string')
  );
}

function receiptIn(file: string): Receipt {
  const text = textOfFile(file, 'bad-result', 'a receipt', 'give a receipt');
  try {
    const json: unknown = JSON.parse(text);
    if (isReceipt(json)) return json;
  } catch {
    // It is refused below, as any other file without a receipt.
  }
  throw new LabError('bad-result', `${file}: it is no receipt`, 'save what GET /app/receipt?transaction_id=… answers');
}

/** Returns the exit code. */
export function verifyReceipts(files: readonly string[], { json }: { readonly json: boolean }): number {
  const receipts = files.map((file): ReceiptVerdict => {
    const receipt = receiptIn(file);
    const fault = faultOf(receipt);
    return { file, transaction_id: receipt.transaction_id, ok: fault === null, node: receipt.signature.node, fault };
  });
  if (json) printJson<'receipt verify'>({ receipts });
  else {
    for (const { file, transaction_id: id, node, fault } of receipts) {
      const verdict =
        fault === null ? `ok      ${id} is committed, signed by ${node}` : `FAILED  ${id}: ${FAULTS[fault]}`;
      toStdout(`${visible(verdict)} (${visible(file)})\n`);
    }
  }
  return receipts.every(({ ok }) => ok) ? EXIT.ok : EXIT.claimViolated;
}
