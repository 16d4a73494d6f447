// Clients on different machines have different clocks, so a call that seems to begin just after another has ended may
// really have overlapped it. A check that relies on that order must see each reply as late as it may have been.

import type { Check, LabEvent, Plan } from '../kinds.ts';

type Begun = ReturnType<Check['begin']>;

export function withSkewedClients({ machines }: Pick<Plan, 'machines'>, check: Begun): Begun {
  if (new Set(machines?.load).size < 2) return check;
  const held: LabEvent[] = [];
  let boundMs = 0;
  const pass = (nowMs: number) => {
    while ((held[0]?.atMs ?? Infinity) + boundMs < nowMs) check.observe(held.shift() as LabEvent);
  };
  return {
    observe(event) {
      pass(event.atMs);
      if (event.type === 'machines') boundMs = event.clockBoundMs;
      if (event.type === 'reply') held.push(event);
      else check.observe(event);
    },
    finish() {
      pass(Infinity);
      return check.finish();
    },
  };
}
