// Property tests draw the same cases in every run, so that one fails only after a change.

import fc from 'fast-check';

fc.configureGlobal({ seed: 1 });
