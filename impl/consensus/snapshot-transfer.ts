/**
 * Snapshots in pieces of bounded size, one for each message or record (Raft thesis, 5.1). The
 * transfer is go-back-N: the receiver takes pieces only in order, and reports how many it has.
 */
import { Natural, Schema as S } from "../codec.ts";

/** A chunk of the snapshot up to `index`, or a part of a long chunk: number `at` of `count`. */
export const Piece = S.Struct({
  index: Natural,
  at: Natural,
  count: Natural,
  /** False if the text continues the chunk of the previous piece. */
  begins: S.Boolean,
  text: S.String,
});
export type Piece = typeof Piece.Type;

const PIECE_LENGTH_MAX = 2 ** 20;
/** The pieces that may be unacknowledged. */
const WINDOW = 2;

/** Returns at least one piece, even of a snapshot without chunks. */
export const piecesOf = (index: number, chunks: readonly string[]): readonly Piece[] => {
  const parts = chunks.flatMap((chunk) =>
    Array.from({ length: Math.ceil(chunk.length / PIECE_LENGTH_MAX) || 1 }, (_, part) => ({
      begins: part === 0,
      text: chunk.slice(part * PIECE_LENGTH_MAX, (part + 1) * PIECE_LENGTH_MAX),
    })),
  );
  if (parts.length === 0) parts.push({ begins: false, text: "" });
  return parts.map((part, at) => ({ index, at, count: parts.length, ...part }));
};

/** Sends one snapshot to one peer. Its owner drops it when the peer has installed the snapshot. */
export class SnapshotSender {
  readonly index: number;
  readonly #pieces: readonly Piece[];
  #next = 0;
  #acknowledged = 0;
  /** The peer's latest count. A lower one than `acknowledged` is stale, or the peer restarted. */
  #reported = 0;
  #hasProgressed = true;

  constructor(index: number, chunks: readonly string[]) {
    this.index = index;
    this.#pieces = piecesOf(index, chunks);
  }

  /** Whether `take` would return a piece. */
  get isReady(): boolean {
    return this.#next < this.#end;
  }

  /** Returns the pieces that flow control allows to send now. */
  take(): readonly Piece[] {
    const pieces = this.#pieces.slice(this.#next, this.#end);
    this.#next += pieces.length;
    return pieces;
  }

  /** @param received the count that the peer's `SnapshotReceiver` returned for this `index` */
  acknowledge(received: number): void {
    // The last piece is repeated until the owner learns of the installation.
    this.#reported = Math.min(received, this.#pieces.length - 1);
    if (this.#reported <= this.#acknowledged) return;
    this.#acknowledged = this.#reported;
    this.#next = Math.max(this.#next, this.#acknowledged);
    this.#hasProgressed = true;
  }

  /**
   * Call it at intervals longer than a piece's round trip. Unless there was progress since the
   * previous call, the transfer resumes at the first piece that the peer lacks.
   */
  retry(): void {
    if (!this.#hasProgressed) {
      this.#acknowledged = this.#reported;
      this.#next = this.#reported;
    }
    this.#hasProgressed = false;
  }

  get #end(): number {
    return Math.min(this.#acknowledged + WINDOW, this.#pieces.length);
  }
}

/** How many pieces of a snapshot have arrived, and its chunks once that is all of them. */
export interface Receipt {
  readonly received: number;
  readonly chunks: readonly string[] | null;
}

/** Joins the pieces of one snapshot at a time, from messages or from records. */
export class SnapshotReceiver {
  #id = "";
  #received = 0;
  #chunks: string[] = [];

  /**
   * @param source identifies the sender, such as by its term or ballot: two nodes may divide the
   * same state into different chunks
   */
  receive(source: number | string, { index, at, count, begins, text }: Piece): Receipt {
    const id = `${source} ${index} ${count}`;
    if (id !== this.#id) {
      if (at > 0) return { received: 0, chunks: null };
      this.clear();
      this.#id = id;
    }
    if (at !== this.#received) return { received: this.#received, chunks: null };
    const chunks = this.#chunks;
    if (begins) chunks.push(text);
    else if (chunks.length > 0) chunks.push(chunks.pop() + text);
    if (++this.#received < count) return { received: this.#received, chunks: null };
    this.clear();
    return { received: count, chunks };
  }

  /**
   * Replays a record, and returns the chunks at the last one. A first piece always starts again,
   * since a crash may have cut the records before it short.
   */
  restore(piece: Piece): readonly string[] | null {
    if (piece.at === 0) this.clear();
    return this.receive("", piece).chunks;
  }

  /** Frees an unfinished snapshot. */
  clear(): void {
    this.#id = "";
    this.#received = 0;
    this.#chunks = [];
  }
}
