/** The timers and the clock behind a leader's lease (Raft thesis, 6.4.1). */
import type { Timer } from "../core.ts";

/**
 * A node's timers `lease` and `election`. The lease lasts for the minimum election timeout, and only
 * its end starts the random rest, so that a leader's message resets a single timer.
 */
export class ElectionTimers {
  readonly #lease: readonly Timer[];
  readonly #election: readonly Timer[];
  #isElectionSet = false;

  constructor(electionTimeout: number) {
    this.#lease = [{ name: "lease", after: [electionTimeout, electionTimeout] }];
    this.#election = [{ name: "election", after: [0, electionTimeout] }];
  }

  /** Returns the timers to set at the start, and whenever the election timeout begins again. */
  restart(): readonly Timer[] {
    if (!this.#isElectionSet) return this.#lease;
    this.#isElectionSet = false;
    return [...this.#lease, { name: "election", after: null }];
  }

  /** Returns the timers to set when `lease` has fired. */
  expire(): readonly Timer[] {
    this.#isElectionSet = true;
    return this.#election;
  }
}

/** Remembers when a leader's heartbeat rounds began: a quorum's acks grant a lease from then on. */
export class LeaseClock {
  readonly #duration: number;
  #term = 0;
  #round = 0;
  /** The start of each recent round, in ascending order. */
  readonly #starts = new Map<number, number>();

  /**
   * @param electionTimeout the time for which a follower honours the lease, by its own clock
   * @param drift the fraction by which the rate of any clock may differ from real time
   * @throws RangeError unless the drift is from 0 up to 1
   */
  constructor(electionTimeout: number, drift: number) {
    if (!(drift >= 0 && drift < 1))
      throw new RangeError(`the clock drift must be at least 0 and below 1: ${drift}`);
    // The lease must expire first on the leader, even if its clock is slow and a follower's fast.
    this.#duration = (electionTimeout * (1 - drift)) / (1 + drift);
  }

  /** Call it after every input of a leader, with its term or ballot and its latest round. */
  noteRound(term: number, round: number, now: number): void {
    if (term !== this.#term) this.#starts.clear();
    else if (round === this.#round) return;
    [this.#term, this.#round] = [term, round];
    this.#starts.set(round, now);
    this.freshFrom(now);
  }

  /** Returns the oldest round recent enough for its acks to grant a lease; Infinity if none is. */
  freshFrom(now: number): number {
    for (const [round, start] of this.#starts) {
      if (now < start + this.#duration) return round;
      this.#starts.delete(round);
    }
    return Infinity;
  }
}
