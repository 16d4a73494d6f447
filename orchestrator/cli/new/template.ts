// A kind of file that `lab new` writes: it works as it is, and is to be changed from there.

export interface Template {
  readonly kind: string;
  readonly summary: string;
  /** Where the file is written without --out, relative to the working folder. */
  path(name: string): string;
  /** Absent: the path is a folder. */
  text?(name: string): string;
  /** Other files that belong to it. */
  beside?(name: string, path: string): readonly { readonly path: string; readonly text: string }[];
  /** Commands to type next. path: of the file that was written. */
  next(name: string, path: string): readonly string[];
}
