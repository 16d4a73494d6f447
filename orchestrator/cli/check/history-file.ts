// Reads the file of a history.

import { textOfFile } from '../shared/text-file.ts';

/** Throws a LabError 'bad-history'. */
export const textOfHistory = (path: string): string =>
  textOfFile(path, 'bad-history', 'a history', 'split it: keys can be checked apart');
