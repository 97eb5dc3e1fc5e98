/**
 * What a PBFT replica has executed, as a hash chain of entries, each of which names the latest
 * snapshot. A checkpoint signs the chain's end, so it costs the same for any size of the state, and
 * yet proves every entry and every chunk that a state transfer sends.
 */
import { type Entry, type Fetch, type Fetched, lengthOf, type SnapshotId } from "./messages.ts";
import { digestOf, digestOfBatch } from "./signing.ts";

/** The digest before the first link of a chain. */
export const ORIGIN = digestOf("origin");

/** A link of a snapshot's hash chain. */
export interface Chunk {
  readonly previous: string;
  readonly text: string;
}

export const digestOfChunk = ({ previous, text }: Chunk): string =>
  digestOf("chunk", previous, text);

export const digestOfEntry = ({ previous, snapshot, batch }: Entry): string =>
  digestOf(
    "entry",
    previous,
    snapshot && [snapshot.slot, snapshot.count, snapshot.digest],
    digestOfBatch(batch),
  );

/** What an entry or a chunk costs besides its text, in characters. */
const LINK_COST = 1_000;
/** A response to a fetch ends with the link that exceeds this cost. */
const FETCH_COST = 2 ** 19;

export const costOf = ({ batch }: Entry): number => LINK_COST + lengthOf(batch);

export class History {
  /** By sequence number, in ascending order. */
  readonly entries = new Map<number, Entry>();
  readonly snapshots = new Map<number, readonly Chunk[]>();
  #base: SnapshotId | null = null;

  /** The snapshot that the stable checkpoint names. */
  get base(): SnapshotId | null {
    return this.#base;
  }

  /**
   * Makes the snapshot that an entry names the base, and returns whether that is a change. The base
   * before it stays, with its entries, so that a transfer of it can end and be followed by entries.
   */
  rebase(slot: number): boolean {
    const base = this.entries.get(slot)?.snapshot ?? null;
    const kept = this.#base?.slot ?? 0;
    if (base === null || base.slot <= kept || !this.snapshots.has(base.slot)) return false;

    this.#base = base;
    for (const old of this.entries.keys()) if (old <= kept) this.entries.delete(old);
    for (const old of this.snapshots.keys()) if (old < kept) this.snapshots.delete(old);
    return true;
  }

  /** Returns the response to a fetch; null if this replica has none of the requested links. */
  serve({ last, after, snapshot }: Fetch): Fetched | null {
    const entries = backwards(last, after, (slot) => this.entries.get(slot), costOf);
    if (entries.length > 0) return { kind: "entries", entries };

    if (snapshot === null) return null;
    const chunks = backwards(
      snapshot.count,
      0,
      (count) => this.snapshots.get(snapshot.slot)?.[count - 1],
      ({ text }) => LINK_COST + text.length,
    );
    return chunks.length > 0 ? { kind: "chunks", chunks } : null;
  }
}

/** Returns the links of a hash chain from `last` down to just above `after`, as many as fit. */
const backwards = <Link>(
  last: number,
  after: number,
  linkAt: (at: number) => Link | undefined,
  cost: (link: Link) => number,
): readonly Link[] => {
  const links: Link[] = [];
  let total = 0;
  for (let at = last; at > after && total < FETCH_COST; at--) {
    const link = linkAt(at);
    if (link === undefined) break;
    links.push(link);
    total += cost(link);
  }
  return links;
};
