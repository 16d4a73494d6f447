// What several parts of a command share until its end, such as the tunnel to a Docker daemon and the agent beside it.

const closers: (() => Promise<void> | void)[] = [];

/** close: does not reject. */
export function atEnd(close: () => Promise<void> | void): void {
  closers.push(close);
}

/** Closes the newest first, because it may need older ones. */
export async function closeAll(): Promise<void> {
  for (const close of closers.splice(0).reverse()) await close();
}
