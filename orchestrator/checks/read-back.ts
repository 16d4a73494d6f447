// Durability where nodes report nothing: after the load all members are killed and started again, and every key that
// was written is read. The reads are judged as one history with what clients saw before. Where that alone has a legal
// order, and has none with the reads, an acknowledged write is lost.

import type { Check, LabEvent, Verdict } from '../kinds.ts';
import { counted } from './complaints.ts';
import { linearizability } from './linearizability.ts';

const NAME = { check: 'durability', claim: 'durability' } as const;

export function readBack(...given: Parameters<Check['begin']>): ReturnType<Check['begin']> {
  const before = linearizability.begin(...given);
  const all = linearizability.begin(...given);
  let began = false;
  let asked = 0;
  let answered = 0;
  return {
    observe(event: LabEvent) {
      if (event.type === 'read-back') began = true;
      // The search wants to know of every read, also of the last ones.
      all.observe(event);
      if (!began) before.observe(event);
      else if (event.type === 'invoke') asked++;
      else if (event.type === 'reply' && event.reply.outcome === 'ok') answered++;
    },
    finish(): Verdict {
      if (!began || answered < asked)
        return {
          ...NAME,
          valid: 'unknown',
          because: began
            ? `${asked - answered} of ${asked} keys could not be read after all members had restarted`
            : 'nothing was read back, because the run ended early',
        };
      const verdict = all.finish();
      if (verdict.valid === true)
        return { ...NAME, valid: true, because: `${counted(answered, 'key')} read back after all members restarted` };
      if (verdict.valid === 'unknown' || before.finish().valid !== true)
        return {
          ...NAME,
          valid: 'unknown',
          because: 'what clients saw before has no legal order that the last reads could be compared with',
        };
      return { ...verdict, ...NAME, because: `lost after all members restarted: ${verdict.because}` };
    },
  };
}
