// How many entries one appendEntries carries: about 20,000 bytes of the average entry, averaged over a window.

const BATCH_BYTES = 20_000;
const WINDOW = 100;

export class Batches {
  most = 20;
  bytes = 0;
  entries = 0;
  windowSum: number;

  /** first: how many entries to expect in a batch at the start. */
  constructor(first: number) {
    this.windowSum = first * WINDOW;
  }

  /** Adds an entry, and returns whether those that are not sent yet fill a batch. */
  add(bytes: number): boolean {
    this.bytes += bytes;
    this.entries++;
    return this.bytes >= BATCH_BYTES;
  }

  sent(): void {
    this.bytes = 0;
    this.entries = 0;
  }

  update(): void {
    const average = this.entries === 0 ? BATCH_BYTES : Math.floor(this.bytes / this.entries);
    const fits = average === 0 ? BATCH_BYTES / 2 : Math.floor(BATCH_BYTES / average);
    this.windowSum += fits - Math.floor(this.windowSum / WINDOW);
    this.most = Math.max(1, Math.floor(this.windowSum / WINDOW));
  }
}
