/**
 * Limits the verification that a model is symmetric. Its functions are opaque, so only running them
 * on whole orbits verifies it, and a large group has orbits that are too large for that.
 */

/** The model functions whose symmetry is verified. */
export type Subject = "rules" | "properties";

/** In a group of at most this order, every orbit of values is enumerated. */
const SMALL_GROUP = 720;
/** Orbits of at most this size are enumerated in any group. */
const SMALL_ORBIT = 64;
/** The work allowed for larger orbits, in calls of a predicate. */
const MAX_WORK = 2 ** 20;
/** The work of permuting a local state or a message, in calls of a predicate. */
export const RENAMING = 2 ** 3;

export class Verification {
  /** Set to verify symmetry on all inputs, however many there are. */
  isExhaustive = false;
  /** The functions that were verified only on some inputs, which a verdict has to say. */
  readonly sampled = new Set<Subject>();
  readonly isGroupSmall: boolean;
  readonly #work = { rules: 0, properties: 0 };

  constructor(order: number) {
    this.isGroupSmall = order <= SMALL_GROUP;
  }

  /** Whether to enumerate one more member of an orbit that has `size` members so far. */
  admits(subject: Subject, size: number, work = 1): boolean {
    if (this.isExhaustive || this.isGroupSmall || size < SMALL_ORBIT) return true;
    if ((this.#work[subject] += work) <= MAX_WORK) return true;
    this.sampled.add(subject);
    return false;
  }
}
