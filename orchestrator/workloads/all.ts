// The built-in workloads, the default one first.

import type { Workload } from '../kinds.ts';
import { counter } from './counter.ts';
import { hotKey } from './hot-key.ts';
import { readIncrement } from './read-increment.ts';
import { register } from './register.ts';
import { ycsb } from './ycsb.ts';

export const WORKLOADS: readonly Workload[] = [register, counter, hotKey, readIncrement, ycsb];
