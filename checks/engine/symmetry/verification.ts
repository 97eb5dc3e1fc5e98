/**
 * The work budget for verifying that a model is symmetric. A model's functions are opaque, so the
 * only way to verify them is to run them on every permutation of their inputs. With many nodes
 * that is too expensive: verification then covers a sample, and the verdict says so.
 */
import type { MemoEntry, Journalled } from "../../base/journal.ts";

/** The model functions whose symmetry is verified. */
export type SymmetrySubject = "rules" | "properties";

/** A symmetry group with at most this many permutations (6!) has all its orbits enumerated. */
const SMALL_GROUP = 720;
/**
 * Symmetry is verified by rerunning a model's function with the nodes in its input renamed. This
 * many renamings of each input are always tried; further renamings count against `MAX_WORK`.
 */
const SMALL_ORBIT = 64;
/**
 * The work limit for verifying symmetry, in calls of a predicate. It applies to inputs that have
 * more than `SMALL_ORBIT` variants with renamed nodes. Past the limit, only a sample is verified.
 */
const MAX_WORK = 2 ** 20;
/** The cost of permuting a local state or a message, relative to one call of a predicate. */
export const RENAMING_COST = 2 ** 3;

export class VerificationBudget implements Journalled {
  /**
   * If set, records an evaluation of properties in the checkpoint. It is called only for
   * evaluations whose symmetry verification has used up part of the work limit. A resumed search
   * repeats them to refill its memos, so that the same work is not charged a second time.
   */
  onEntry: Journalled["onEntry"] = null;
  /**
   * Callbacks by which a resumed search refills its memos of property results. Each takes a
   * checkpoint's entry, and evaluates properties on it again. Properties that read the same view of
   * the state share a callback.
   */
  readonly evaluations: ((entry: MemoEntry) => void)[] = [];
  /** Multiplies the limits on work. With `Infinity`, symmetry is verified on all inputs. */
  factor = 1;
  /**
   * Contains "rules" or "properties" if their symmetry was verified on only a sample of inputs. The
   * verdict must then say so.
   */
  readonly sampled = new Set<SymmetrySubject>();
  readonly isGroupSmall: boolean;
  /**
   * The work spent on verifying symmetry, which checkpoints store:
   * - `rules`, `properties`: how much of the limit `MAX_WORK` each has used;
   * - `inputs`: the number of rule inputs seen;
   * - `skipped`: the search's inputs after the limit for exact verification (`MAX_EXACT` in
   *   `equivariance.ts`) was reached. Only a sample of those is verified.
   */
  readonly work = { rules: 0, properties: 0, inputs: 0, skipped: 0 };

  constructor(order: number) {
    this.isGroupSmall = order <= SMALL_GROUP;
  }

  /**
   * Returns whether the caller may verify symmetry on one more renaming of the nodes in an input,
   * and counts that work. Once the work limit is exceeded, returns false, and notes for the verdict
   * that `subject` was verified only on a sample.
   * @param size the number of renamed variants of this input so far.
   */
  tryCharge(subject: SymmetrySubject, size: number, work = 1): boolean {
    if (this.factor === Infinity || this.isGroupSmall || size < SMALL_ORBIT) return true;

    this.work[subject] += work;
    if (this.work[subject] <= this.factor * MAX_WORK) return true;

    this.sampled.add(subject);
    return false;
  }

  /**
   * Calls `evaluate`, which evaluates properties and verifies their symmetry. If that counts
   * against the verification's work limit, the call is recorded for checkpoints. A resumed search
   * memoises the recorded calls again, so that they do not count twice.
   * @param entry builds the record: an index into `evaluations`, then that function's argument.
   */
  runJournalled(evaluate: () => number, entry: () => MemoEntry): number {
    const before = this.work.properties;
    const result = evaluate();
    if (before < this.work.properties && before <= this.factor * MAX_WORK) this.onEntry?.(entry());
    return result;
  }

  restore([index, ...entry]: MemoEntry): void {
    this.evaluations[index!]?.(entry);
  }
}
