// The interval of each fault, from the events that mark its begin and its end.

import type { FaultInterval, LabEvent } from '../../kinds.ts';

export class FaultLog {
  /** In the order in which they began. */
  readonly intervals: FaultInterval[] = [];

  /** Returns the interval that the event began or ended. */
  observe(event: LabEvent & { readonly type: 'fault' }): FaultInterval | undefined {
    const { name, index, nodes, sides, atMs } = event;
    if (event.phase === 'begin') {
      this.intervals.push({ name, index, nodes, ...(sides === undefined ? {} : { sides }), fromMs: atMs, toMs: null });
      return this.intervals.at(-1);
    }
    const place = this.intervals.findLastIndex((each) => each.index === index);
    const begun = this.intervals[place];
    return begun === undefined ? undefined : (this.intervals[place] = { ...begun, toMs: atMs });
  }
}
