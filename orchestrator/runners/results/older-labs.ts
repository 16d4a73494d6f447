// Compares a run of an older lab with what that lab could know. Figures that came later are left out of the summary
// that is made again, and what is defined anew counts as recorded.

import type { Outage, Summary } from '../../kinds.ts';

/** Whether a lab up to release 0.1.0 wrote this summary. */
export function isOlder({ silentNodes }: Summary): boolean {
  return silentNodes === undefined;
}

/** How labs began each sign of a busy machine, when smaller delays barred a baseline and each sign was a reason. */
const SIGN = /^(the host is too busy|the load generator sent|[^ :]+'s event loop|the load generator's event loop)/;

function hasSigns({ baseline, invalid }: Summary): boolean {
  return baseline.because.some((reason) => SIGN.test(reason) && !invalid.includes(reason));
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

/** made: from the events of the run. */
export function asRecorded(made: Summary, recorded: Summary): Summary {
  const metrics = Object.fromEntries(Object.entries(made.metrics).filter(([name]) => name in recorded.metrics));
  const again = { ...(hasSigns(recorded) ? withSigns(made, recorded) : made), metrics };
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
