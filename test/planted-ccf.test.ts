// Plants known mistakes of CCF one at a time: the scenario written for each must notice.

import { testPlanted } from './planted-scenarios.ts';
import { CCF_PLANTS } from './plants/ccf.ts';

testPlanted('ccf', CCF_PLANTS);
