/** The options, timers and clock behind a leader's lease (Raft thesis, 6.4.1). */
import { Schema as S } from "../codec.ts";
import { after, type Timer } from "../core.ts";

export const LeaseOptions = S.Struct({
  /** A node checks that it could win before it starts an election, which would depose the leader. */
  preVote: S.Boolean,
  /**
   * A leader steps down when no quorum responds, and a follower with a live leader ignores
   * candidates. Required for lease reads.
   */
  checkQuorum: S.Boolean,
  /**
   * A leader serves reads under a lease, without messages. Such a read can be stale if a clock
   * exceeds `clockDrift`, as when a machine is suspended.
   */
  leaseReads: S.Boolean,
  /** The fraction by which the rate of any node's clock may differ from real time. */
  clockDrift: S.Number.pipe(S.nonNegative(), S.lessThan(1)),
});
export type LeaseOptions = typeof LeaseOptions.Type;

export const LEASE_DEFAULTS: LeaseOptions = {
  preVote: true,
  checkQuorum: true,
  leaseReads: false,
  clockDrift: 0.1,
};

/** A filter for a schema of options. */
export const checkLease = ({ leaseReads, checkQuorum }: LeaseOptions): true | string =>
  checkQuorum || !leaseReads || "leaseReads needs checkQuorum";

/**
 * A node's timers `lease` and `election`. The lease lasts for the minimum election timeout, and only
 * its end starts the random rest, so that a leader's message resets a single timer.
 */
export class ElectionTimers {
  readonly #lease: readonly Timer[];
  readonly #election: readonly Timer[];
  #isElectionSet = false;

  constructor(electionTimeout: number) {
    this.#lease = [after("lease", electionTimeout)];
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

/**
 * Remembers when a leader's heartbeat rounds began: a quorum's acks grant a lease from then on.
 * Without `leaseReads`, or if the host has no clock, there is never a lease.
 */
export class LeaseClock {
  readonly #duration: number;
  #term = 0;
  #round = 0;
  /** The start of each recent round, in ascending order. */
  readonly #starts = new Map<number, number>();

  /** @param electionTimeout the time for which a follower honours the lease, by its own clock */
  constructor(electionTimeout: number, { leaseReads, clockDrift }: LeaseOptions) {
    // The lease must expire first on the leader, even if its clock is slow and a follower's fast.
    this.#duration = leaseReads ? (electionTimeout * (1 - clockDrift)) / (1 + clockDrift) : 0;
  }

  /** Call it after every input of a leader, with its term or ballot and its latest round. */
  noteRound(term: number, round: number, now: number | undefined): void {
    if (now === undefined || this.#duration === 0) return;
    if (term !== this.#term) this.#starts.clear();
    else if (round === this.#round) return;
    this.#term = term;
    this.#round = round;
    this.#starts.set(round, now);
    this.freshFrom(now);
  }

  /** Returns the oldest round recent enough for its acks to grant a lease; Infinity if none is. */
  freshFrom(now: number | undefined): number {
    if (now === undefined) return Infinity;
    for (const [round, start] of this.#starts) {
      if (now < start + this.#duration) return round;
      this.#starts.delete(round);
    }
    return Infinity;
  }
}
