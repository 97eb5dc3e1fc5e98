/** Kafka's leader epoch cache: the start offset of each epoch in the log. */
import type { EpochEnd } from "./values.ts";

export class EpochCache {
  /** The start offset of each epoch, in ascending order. Epochs without records are omitted. */
  readonly #starts: { readonly epoch: number; readonly offset: number }[] = [];

  /** The epoch of the last record; 0 if the log is empty. */
  get last(): number {
    return this.#starts.at(-1)?.epoch ?? 0;
  }

  /** Notes that a record of this leader epoch was appended at this offset. */
  append(epoch: number, offset: number): void {
    if (epoch > this.last) this.#starts.push({ epoch, offset });
  }

  truncate(end: number): void {
    while ((this.#starts.at(-1)?.offset ?? -1) >= end) this.#starts.pop();
  }

  /** Returns the highest epoch with records that is at most `epoch`, and its end offset. */
  endOf(epoch: number, logEnd: number): EpochEnd {
    const next = this.#starts.findIndex((start) => start.epoch > epoch);
    if (next === -1) return { epoch: this.last, end: logEnd };
    return { epoch: this.#starts[next - 1]?.epoch ?? 0, end: this.#starts[next]!.offset };
  }
}
