// Finds the costs of messages with which the simulator saturates where real processes do. Small values tell mostly
// what a message costs, and large ones what a kilobyte does.

import type { CpuCosts } from '../../sim/processor.ts';

const FIRST_GUESS: CpuCosts = { messageMs: 0.05, kilobyteMs: 0.02 };
const MOST_STEPS = 8;
const NEAR = 0.02;

/** Commits per second in a closed loop. */
export type Saturation = { readonly small: number; readonly large: number };

/** The costs of a protocol, and its commits per second with each size of values. */
export type Calibration = {
  readonly protocol: string;
  readonly costs: CpuCosts;
  readonly sizes: readonly {
    readonly label: string;
    readonly real: number;
    readonly simulated: number;
    readonly use: 'fitted' | 'predicted';
  }[];
};

/** Batches grow with the costs, so no formula gives the throughput: each guess is simulated, and corrected. */
export async function fitCosts(
  real: Saturation,
  simulate: (costs: CpuCosts) => Promise<Saturation>,
): Promise<CpuCosts> {
  const costOfSize = ({ small, large }: Saturation) => Math.max(1 / large - 1 / small, NEAR / small);
  let costs = FIRST_GUESS;
  for (let step = 0; step < MOST_STEPS; step++) {
    const simulated = await simulate(costs);
    if (Math.abs(simulated.small / real.small - 1) < NEAR && Math.abs(simulated.large / real.large - 1) < NEAR) break;
    costs = {
      messageMs: (costs.messageMs * simulated.small) / real.small,
      kilobyteMs: (costs.kilobyteMs * costOfSize(real)) / costOfSize(simulated),
    };
  }
  return costs;
}
