// What the certificate of a network says as a whole, in words.

import type { Certificate } from '../../netem/certificate.ts';
import { formatMs } from './figures.ts';

const WORDS: { readonly [verdict in Certificate['verdict']]: string } = {
  ok: 'as configured',
  out: 'NOT as configured',
  unverified: 'not shown to be as configured',
};

export function certificateVerdict({
  verdict,
  worstMs,
  clockBoundMs,
}: Pick<Certificate, 'verdict' | 'worstMs' | 'clockBoundMs'>): string {
  return [
    WORDS[verdict],
    ...(worstMs === null ? [] : [`medians off by ${formatMs(worstMs)} ms at most`]),
    ...(clockBoundMs === undefined ? [] : [`by clocks that agree within ${formatMs(clockBoundMs)} ms`]),
  ].join(', ');
}
