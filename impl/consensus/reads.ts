/** Linearizable reads by ReadIndex, without a log entry. Shared by Raft and Multi-Paxos. */

export interface Read {
  readonly site: number;
  readonly id: number;
  /** The read index: the log must be applied up to it before the read is served. */
  readonly index: number;
}

/** A follower's request to the leader for a read index, or the leader's response. */
export type ReadMessage =
  | { readonly kind: "read-request"; readonly id: number }
  | { readonly kind: "read-index"; readonly id: number; readonly index: number };

/**
 * Pending reads. Each waits for a quorum to confirm that no newer leader existed when it arrived.
 */
export class Reads {
  #waiting: (Read & { readonly round: number })[] = [];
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
    this.#waiting.push({ ...read, round });
    this.#awaited = Math.max(this.#awaited, round);
  }

  get isEmpty(): boolean {
    return this.#waiting.length === 0;
  }

  /** @param ackedRound the latest heartbeat round that a quorum has acknowledged */
  takeConfirmed(ackedRound: number): readonly Read[] {
    const confirmed = this.#waiting.filter(({ round }) => round <= ackedRound);
    this.#waiting = this.#waiting.filter(({ round }) => round > ackedRound);
    return confirmed;
  }
}

/** Reads confirmed by the leader, which wait for this server to apply up to their read index. */
export class ConfirmedReads {
  #reads: readonly Omit<Read, "site">[] = [];

  add(...reads: readonly Omit<Read, "site">[]): void {
    this.#reads = [...this.#reads, ...reads];
  }

  /** Removes and returns the ids of the reads whose read index has been applied. */
  takeReady(applied: number): readonly number[] {
    const ready = this.#reads.filter(({ index }) => index <= applied);
    if (ready.length > 0) this.#reads = this.#reads.filter(({ index }) => index > applied);
    return ready.map(({ id }) => id);
  }
}
