// histograms.json holds commit latencies as HdrHistograms in the standard V2 encoding (deflated, base64), which tools
// in other languages can read and add up. They keep three digits; the summary has exact percentiles. Commands that
// failed or have no known outcome have no latency, and are only counted.

import type { Sample } from './samples.ts';

const MAX_US = 3_600_000_000;
const FORM = {
  bitBucketSize: 64,
  lowestDiscernibleValue: 1,
  highestTrackableValue: MAX_US,
  numberOfSignificantValueDigits: 3,
  useWebAssembly: false,
} as const;
const COUNTED_AS = { ok: 'ok', unknown: 'unknown', open: 'unknown', fail: 'failed' } as const;

/** Encodes the samples that belong to the measure window. */
export async function encodeHistograms(samples: Iterable<Sample>): Promise<string> {
  const { build, encodeIntoCompressedBase64 } = await import('hdr-histogram-js');
  const fresh = () => ({ counts: { ok: 0, unknown: 0, failed: 0 }, commit: build(FORM), service: build(FORM) });
  const all = fresh();
  const regions = new Map<string | null, typeof all>([[null, all]]);
  for (const { measured, region, outcome, latencyMs, serviceMs } of samples) {
    if (!measured) continue;
    const own = regions.get(region) ?? fresh();
    regions.set(region, own);
    for (const { counts, commit, service } of [all, own]) {
      counts[COUNTED_AS[outcome]]++;
      if (outcome !== 'ok' || latencyMs === null || serviceMs === null) continue;
      commit.recordValue(microseconds(latencyMs));
      service.recordValue(microseconds(serviceMs));
    }
  }
  const histograms = (['commit', 'service'] as const).flatMap((figure) =>
    [...regions].map(([region, of]) => ({
      figure,
      region,
      ...of.counts,
      histogram: encodeIntoCompressedBase64(of[figure]),
    })),
  );
  const file = { version: 1, unit: 'us', encoding: 'HdrHistogram V2, deflated, base64', histograms };
  return `${JSON.stringify(file, null, 2)}\n`;
}

function microseconds(ms: number): number {
  return Math.min(MAX_US, Math.max(0, Math.round(ms * 1000)));
}
