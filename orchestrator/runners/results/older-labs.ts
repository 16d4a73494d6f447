// Compares a run of an older lab with what that lab could know. Figures that came later are left out of the summary
// that is made again, and what is defined anew counts as recorded.

import { isSeparateSign } from '../../format/legacy-reasons.ts';
import { reasonsOf } from '../../format/reasons.ts';
import type { Outage, Summary } from '../../kinds.ts';
import { POWER_LOSS } from '../../systems/durability.ts';

/** Whether a lab up to release 0.1.0 wrote this summary. */
export function isOlder({ silentNodes }: Summary): boolean {
  return silentNodes === undefined;
}

/** Release 0.1.0 had tighter limits for a baseline, and stored each sign of a busy machine as a reason of its own. */
function hasSigns(recorded: Summary): boolean {
  return recorded.reasons === undefined && reasonsOf(recorded, 'noisy').some(isSeparateSign);
}

/**
 * Leaves out what came with the codes. Before them, some reasons in virtual time blamed the machine: those texts count
 * as recorded where the events give as many reasons.
 */
function withoutCodes({ reasons = [], normalExpected: _normal, ...made }: Summary, recorded: Summary): Summary {
  const { certificate } = made;
  const isReworded =
    made.plan.time === 'virtual' &&
    reasons.some(({ code }) => code === 'send-lag' || code === 'below-optimum') &&
    made.invalid.length === recorded.invalid.length &&
    made.baseline.because.length === recorded.baseline.because.length;
  return {
    ...made,
    ...(isReworded
      ? { invalid: recorded.invalid, baseline: { ...made.baseline, because: recorded.baseline.because } }
      : {}),
    ...(certificate === undefined
      ? {}
      : {
          certificate: { ...certificate, breaches: certificate.breaches.map(({ late: _late, ...breach }) => breach) },
        }),
  };
}

function withSigns(again: Summary, { baseline, certificate }: Summary): Summary {
  return {
    ...again,
    baseline,
    ...(again.certificate === undefined || certificate === undefined
      ? {}
      : { certificate: { ...again.certificate, breaches: certificate.breaches } }),
  };
}

/** Earlier labs had one verdict on the durability of a third-party system. */
function withOneDurability(made: Summary, recorded: Summary): Summary {
  if (recorded.durability !== undefined || made.notChecked === undefined) return made;
  const { durability: _, ...earlier } = made;
  return { ...earlier, notChecked: made.notChecked.filter((name) => name !== POWER_LOSS) };
}

/** made: from the events of the run. */
export function asRecorded(made: Summary, recorded: Summary): Summary {
  const metrics = Object.fromEntries(Object.entries(made.metrics).filter(([name]) => name in recorded.metrics));
  const coded = withOneDurability(recorded.reasons === undefined ? withoutCodes(made, recorded) : made, recorded);
  const { timeline, ...rest } = hasSigns(recorded) ? withSigns(coded, recorded) : coded;
  const again = {
    ...rest,
    ...(timeline === undefined || recorded.timeline === undefined ? {} : { timeline }),
    metrics,
  };
  if (!isOlder(recorded)) return again;
  const { silentNodes: _, leader, ...known } = again;
  return {
    ...known,
    ...(leader === undefined || recorded.leader === undefined ? {} : { leader }),
    outages: again.outages.map((outage, index) => withStalled(outage, recorded.outages[index])),
  };
}

/** Release 0.1.0 counted every command as stalled that was slower than all before, by however little. */
function withStalled(outage: Outage, recorded: Outage | undefined): Outage {
  if (outage.window === undefined || recorded?.window === undefined) return outage;
  const { regions, stalled } = recorded.window;
  return {
    ...outage,
    window: {
      ...outage.window,
      stalled,
      regions: outage.window.regions.map((row, index) => ({ ...row, stalled: regions[index]?.stalled ?? row.stalled })),
    },
  };
}
