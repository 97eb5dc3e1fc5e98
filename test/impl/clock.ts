/** A server's simulated clock with bounded drift: drives its timers and times its leases. */
import type { Prng } from "../fuzz/prng.ts";

/** The possible clock rates, in clock units per tick of real time. A clock's rate is constant. */
const SPEEDS = [9, 10, 11] as const;
const [SLOWEST, , FASTEST] = SPEEDS;

/** The minimum election timeout, during which a follower honours the lease: about 20 ticks. */
const LEASE = 200;
/** The leader's lease, shortened so that it expires first even under the worst clock drift. */
const LEASE_OF_LEADER = (LEASE * SLOWEST) / FASTEST;

export class Clock {
  readonly #prng: Prng;
  readonly #speed: number;
  #now = 0;
  #lease = 0;
  #election = 0;
  /** The term or ballot in which this server leads, and the start time of each heartbeat round. */
  #leads = 0;
  #starts = new Map<number, number>();

  constructor(prng: Prng) {
    this.#prng = prng;
    this.#speed = prng.pick(SPEEDS);
    this.restart();
  }

  restart(): void {
    this.#lease = this.#now + LEASE;
    this.#election = this.#lease + FASTEST + this.#prng.below(LEASE);
  }

  /** Advances the clock by one tick. Returns the timer that expires, if any. */
  tick(): "lease" | "election" | null {
    const before = this.#now;
    this.#now += this.#speed;
    const expires = (time: number): boolean => before < time && time <= this.#now;
    if (expires(this.#lease)) return "lease";
    return expires(this.#election) ? "election" : null;
  }

  noteRound(term: number, round: number): void {
    if (this.#leads !== term) [this.#leads, this.#starts] = [term, new Map()];
    if (!this.#starts.has(round)) this.#starts.set(round, this.#now);
  }

  forgetRounds(): void {
    this.#starts = new Map();
  }

  /** Returns the oldest heartbeat round recent enough for its acks to grant a lease. */
  freshFrom(): number {
    const fresh = [...this.#starts].find(([, start]) => this.#now < start + LEASE_OF_LEADER);
    return fresh?.[0] ?? Infinity;
  }
}
