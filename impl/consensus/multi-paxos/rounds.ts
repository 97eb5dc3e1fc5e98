/**
 * Numbered heartbeat rounds. A majority's acknowledgement of a round proves that there was no newer
 * leader when it began. This confirms reads, and serves as the leader's quorum check.
 */
import { reachedByMajority } from "../majority.ts";
import { type Read, Reads } from "../reads.ts";

export class Rounds {
  readonly #self: number;
  readonly #servers: readonly number[];
  readonly #reads = new Reads();
  readonly #ackedBy = new Map<number, number>();
  #sent = 0;
  /** The latest heartbeat round that a majority has acknowledged. */
  #ackedRound = 0;
  /** The latest heartbeat round when the leader last checked that a majority still responds. */
  #checked = 0;

  constructor(self: number, servers: readonly number[]) {
    this.#self = self;
    this.#servers = servers;
  }

  /** The latest heartbeat round sent; 0 before the first. */
  get sent(): number {
    return this.#sent;
  }

  /**
   * Whether pending reads need a new heartbeat round. While one is in flight, reads are batched.
   */
  get isNeeded(): boolean {
    return this.#reads.awaited > this.#sent && this.#ackedRound >= this.#sent;
  }

  /** Starts a heartbeat round and returns its number. */
  begin(): number {
    this.#sent = this.#reads.beginRound();
    this.recordAck(this.#self, this.#sent);
    return this.#sent;
  }

  recordAck(site: number, round: number): void {
    const ackedBy = (one: number) => this.#ackedBy.get(one) ?? 0;
    if (round <= ackedBy(site) || round > this.#sent) return;
    this.#ackedBy.set(site, round);
    this.#ackedRound = reachedByMajority(this.#servers, ackedBy) ?? 0;
  }

  /** Quorum check: whether a majority has acknowledged a heartbeat since the previous check. */
  takeActivity(): boolean {
    const isActive = this.#ackedRound >= this.#checked;
    this.#checked = this.#sent;
    return isActive;
  }

  /** @param freshFrom the oldest heartbeat round recent enough for its acks to grant a lease */
  read(read: Read, freshFrom: number): void {
    if (this.#reads.isFull) return;
    const ackedRound = this.#ackedRound;
    const isLeased = ackedRound > 0 && ackedRound >= freshFrom;
    this.#reads.add(read, isLeased ? ackedRound : this.#reads.beginRound());
  }

  takeReads(): readonly Read[] {
    return this.#reads.takeConfirmed(this.#ackedRound);
  }
}
