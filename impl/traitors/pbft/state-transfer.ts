/**
 * Fetches the state of a stable checkpoint from replicas that may lie. It follows the hash chains
 * backwards from the checkpoint's digest, so each link is verified as it arrives and nothing else
 * is stored. A replica that lags a little gets only entries; otherwise a snapshot and those after
 * it.
 */
import { digestOfChunk, digestOfEntry } from "./history.ts";
import type { AtSlot, Batch, Fetch, Fetched, SnapshotId } from "./messages.ts";

/** A snapshot, unless the replica's own state will do, and the batches to execute after it. */
export interface Transferred {
  readonly chunks: readonly string[] | null;
  readonly batches: readonly Batch[];
}

export class StateTransfer {
  readonly target: AtSlot;
  /** The last sequence number that this replica has executed. */
  readonly #executed: number;
  /** The verified batches and chunks, in reverse order. */
  readonly #batches: Batch[] = [];
  readonly #chunks: string[] = [];
  /** The next entry to fetch, and the sequence number at which to stop. */
  #entry: AtSlot;
  #after: number;
  /** The part of the checkpoint's snapshot that is missing; null if that is not needed. */
  #snapshot: SnapshotId | null = null;

  constructor(target: AtSlot, executed: number) {
    this.target = target;
    this.#entry = target;
    this.#executed = executed;
    this.#after = executed;
  }

  get next(): Fetch {
    const last = this.#entry.slot;
    const snapshot = last <= (this.#snapshot?.slot ?? 0) ? this.#snapshot : null;
    return { kind: "fetch", last, after: this.#after, snapshot };
  }

  /** The transferred state; null until the transfer is complete. */
  get result(): Transferred | null {
    const { last, snapshot } = this.next;
    if (last === this.#executed) return { chunks: null, batches: this.#batches.toReversed() };
    if (snapshot?.count !== 0) return null;
    const batches = this.#batches.slice(0, this.target.slot - snapshot.slot).toReversed();
    return { chunks: this.#chunks.toReversed(), batches };
  }

  /** Takes the links of a response up to the first wrong one. Returns whether there were any. */
  receive(fetched: Fetched): boolean {
    const before = this.#batches.length + this.#chunks.length;
    if (fetched.kind === "entries") this.#takeEntries(fetched);
    else this.#takeChunks(fetched);
    return this.#batches.length + this.#chunks.length > before;
  }

  #takeEntries({ entries }: Fetched & { readonly kind: "entries" }): void {
    for (const entry of entries) {
      const { slot, digest } = this.#entry;
      if (slot <= this.#after || digestOfEntry(entry) !== digest) return;

      this.#batches.push(entry.batch);
      this.#entry = { slot: slot - 1, digest: entry.previous };

      if ((entry.snapshot?.slot ?? 0) <= this.#executed) continue;
      this.#snapshot ??= entry.snapshot;
      // This replica is also behind the previous snapshot, and no replica keeps entries that old.
      if (slot <= this.#snapshot!.slot) this.#after = slot;
    }
  }

  #takeChunks({ chunks }: Fetched & { readonly kind: "chunks" }): void {
    for (const chunk of chunks) {
      const missing = this.#snapshot;
      if (missing === null || digestOfChunk(chunk) !== missing.digest) return;
      this.#chunks.push(chunk.text);
      this.#snapshot = { slot: missing.slot, digest: chunk.previous, count: missing.count - 1 };
    }
  }
}
