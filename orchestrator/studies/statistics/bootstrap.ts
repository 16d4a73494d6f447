// A confidence interval for the mean of repeated runs. Whole runs are drawn, never their commands: those of one run
// share its leader, its queues and its luck, so they would claim far too much.

import { randomStream } from '../../../node/kit/random.ts';
import { mean } from '../../metrics/statistics.ts';

const DRAWS = 2_000;

/** The percentile interval of 95 %; null for a single run. The same values always give the same one. */
export function bootstrapInterval(values: readonly number[]): { readonly low: number; readonly high: number } | null {
  if (values.length < 2) return null;
  const random = randomStream('bootstrap');
  const drawn = () => mean(values.map(() => values[Math.floor(random() * values.length)] as number));
  const means = Float64Array.from({ length: DRAWS }, drawn).sort();
  return { low: means[DRAWS * 0.025] as number, high: means[DRAWS * 0.975 - 1] as number };
}
