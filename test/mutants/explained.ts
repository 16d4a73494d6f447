// Why no check can kill a mutant.

export type Explained = {
  /** Below node/protocols/. */
  readonly file: string;
  /** The statement, which tells this change from the same one elsewhere in the file. */
  readonly code: string;
  /** `from` and `to` may end with … after their beginning. */
  readonly from: string;
  readonly to: string;
  readonly why: string;
};

export const survivor = (file: string, code: string, from: string, to: string, why: string): Explained => ({
  file,
  code,
  from,
  to,
  why,
});
