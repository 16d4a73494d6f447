// The flags and help of `lab receipt`.

import { type AddCommand, helpEnd, jsonFlag } from '../shared/flags.ts';

const END = helpEnd(['lab receipt verify receipt.json']);

export const addReceipt: AddCommand = (program, { exit }) => {
  const receipt = program
    .command('receipt')
    .summary('Check proofs that a command was committed')
    .description('Check proofs that a command was committed.')
    .addHelpText('after', END);
  receipt
    .command('verify')
    .summary('Check receipts')
    .description('Check receipts, as a node answers them at GET /app/receipt. No node is asked.')
    .argument('<file...>', 'Files with one receipt each')
    .addOption(jsonFlag())
    .addHelpText('after', END)
    .action(async (files: readonly string[], flags: { readonly json: boolean }) => {
      const { verifyReceipts } = await import('./ccf/receipt.ts');
      exit(verifyReceipts(files, flags));
    });
};
