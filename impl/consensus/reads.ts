/** Linearizable reads by ReadIndex, without a log entry. Shared by Raft and Multi-Paxos. */
import { Natural, variant } from "../codec.ts";
import { SortedQueue } from "./sorted-queue.ts";

/**
 * A follower's request to the leader for a read index, and the leader's response. Ids repeat after a
 * restart, so the follower must ignore a response to another incarnation: its index may be stale.
 */
export const ReadRequest = variant("read-request", { incarnation: Natural, id: Natural });
export const ReadIndex = variant("read-index", {
  incarnation: Natural,
  id: Natural,
  index: Natural,
});
export type ReadMessage = typeof ReadRequest.Type | typeof ReadIndex.Type;

export interface Read {
  readonly site: number;
  readonly incarnation: number;
  readonly id: number;
  /** The read index: the log must be applied up to it before the read is served. */
  readonly index: number;
}

const WAITING_MAX = 2 ** 17;

/**
 * Pending reads. Each waits for a quorum to confirm that no newer leader existed when it arrived.
 */
export class Reads {
  readonly #waiting = new SortedQueue<Read>();
  #round = 1;
  #awaited = 0;

  /** The latest heartbeat round. The leader's messages carry it, and responses echo it. */
  get round(): number {
    return this.#round;
  }

  /** The heartbeat round that a quorum must acknowledge to confirm all pending reads. */
  get awaited(): number {
    return this.#awaited;
  }

  beginRound(): number {
    return ++this.#round;
  }

  add(read: Read, round: number): void {
    this.#waiting.add(round, read);
    this.#awaited = Math.max(this.#awaited, round);
  }

  get isEmpty(): boolean {
    return this.#waiting.size === 0;
  }

  /** Whether a leader, which may lack a quorum for long, should let further reads time out. */
  get isFull(): boolean {
    return this.#waiting.size >= WAITING_MAX;
  }

  /** @param ackedRound the latest heartbeat round that a quorum has acknowledged */
  takeConfirmed(ackedRound: number): readonly Read[] {
    return this.#waiting.takeUpTo(ackedRound);
  }
}

/** Reads confirmed by the leader, which wait for this server to apply up to their read index. */
export class ConfirmedReads {
  readonly #ids = new SortedQueue<number>();

  add({ id, index }: Pick<Read, "id" | "index">): void {
    this.#ids.add(index, id);
  }

  /** Removes and returns the ids of the reads whose read index has been applied. */
  takeReady(applied: number): readonly number[] {
    return this.#ids.takeUpTo(applied);
  }
}
