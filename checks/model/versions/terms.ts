/**
 * Symbolic values for one call of the model. The call knows only the order of its versions, so each
 * *gap* between two adjacent versions of a store, or below the first, is a variable of at least 1.
 * A version is a sum of gaps, and sums and differences of versions are linear *terms* in the gaps.
 * A comparison is *decided* if its result is the same for all gaps. With versions a < b, the
 * comparisons `b - a > 0` and `a + 1 <= b` are decided, and `b - a === 20` is not.
 *
 * In the model's code, a term is represented by a *mark*: a huge, irregular integer. So it is an
 * ordinary number to schemas and to `typeof`, and this table recognises it.
 */
import { issuerOf, type Renaming } from "./renaming.ts";

/** A constant, followed by the coefficient of each gap. Missing coefficients are 0. */
type Term = readonly number[];

/** The mark of every result that is no linear term, such as a remainder. It may be any number. */
export const UNKNOWN_MARK = 2 ** 50 + 0x9e37_79b1;

/** A model may use a number above this for "later than every version", at the cost of an assumption. */
export const MAX_VERSION = 2 ** 30;

const SIGNS = [-1, 0, 1];

/** Maps versions to their marks. A later store gets lower marks, although it has higher ranks. */
export const markingOf =
  (stores: number): Renaming =>
  (version) =>
    2 ** 47 -
    issuerOf(version, stores) * 2 ** 42 +
    version * 2 ** 28 +
    (Math.imul(version ** 3, 0x9e37_79b1) >>> 6);

const sumOf = (left: Term, factor: number, right: Term): Term =>
  (left.length > right.length ? left : right).map(
    (_, at) => (left[at] ?? 0) + factor * (right[at] ?? 0),
  );

export class VersionTerms {
  /** Whether a comparison is decided only as long as no version exceeds `MAX_VERSION`. */
  hasSentinel = false;
  readonly #marks = new Map<string, number>();
  readonly #terms = new Map<unknown, Term>();
  readonly #versions = new Set<unknown>();

  /** @param versions distinct versions, which `stores` stores have issued. */
  constructor(versions: readonly number[], stores: number) {
    for (const version of versions) {
      const issuer = issuerOf(version, stores);
      const gaps = versions.map((other) => other <= version && issuerOf(other, stores) === issuer);
      const mark = markingOf(stores)(version);
      const term = [0, ...gaps.map(Number)];
      this.#marks.set(term.join(), mark);
      this.#terms.set(mark, term);
      this.#versions.add(mark);
    }
  }

  isMark(value: unknown): boolean {
    return value === UNKNOWN_MARK || this.#terms.has(value);
  }

  isComputed(value: unknown): boolean {
    return this.isMark(value) && !this.isVersion(value);
  }

  isVersion(value: unknown): boolean {
    return this.#versions.has(value);
  }

  /** Lists the signs that `left - right` may have. */
  signsOf(left: number, right: number): readonly number[] {
    if (left === UNKNOWN_MARK || right === UNKNOWN_MARK) return [...SIGNS, NaN];
    // No version reaches `MAX_SAFE_INTEGER`, so a model may use it or `Infinity` as a sentinel.
    if (![left, right].every((side) => Math.abs(side) < Number.MAX_SAFE_INTEGER))
      return [Math.sign(left - right)];

    const difference = sumOf(this.#termOf(left), -1, this.#termOf(right));
    const withLeastGaps = Math.sign(difference.reduce((sum, part) => sum + part));
    const reached = [withLeastGaps, ...difference.slice(1).filter(Boolean).map(Math.sign)];
    const signs = SIGNS.filter(
      (sign) => Math.min(...reached) <= sign && sign <= Math.max(...reached),
    );

    const [constant, ...coefficients] = difference.map(Math.abs);
    if (signs.length === 1 || constant! <= MAX_VERSION * Math.max(...coefficients)) return signs;
    this.hasSentinel = true;
    return [withLeastGaps];
  }

  /** Returns the mark of `left + factor * right`, or a plain number if the versions cancel out. */
  add(left: number, factor: number, right: number): number {
    if (left === UNKNOWN_MARK || right === UNKNOWN_MARK || this.isMark(factor)) return UNKNOWN_MARK;
    if (!Number.isFinite(left) || !Number.isFinite(right)) return left + factor * right;

    const term = sumOf(this.#termOf(left), factor, this.#termOf(right));
    if (!term.every(Number.isSafeInteger)) return UNKNOWN_MARK;
    if (!term.slice(1).some(Boolean)) return term[0]!;

    // A store issues `version + 1`, which `misuse.ts` expects to be the version's mark plus 1.
    const previous = this.#marks.get(term.with(0, term[0]! - 1).join());
    const mark = this.#marks.getOrInsertComputed(term.join(), () =>
      this.isVersion(previous) ? previous! + 1 : UNKNOWN_MARK + this.#marks.size,
    );
    this.#terms.set(mark, term);
    return mark;
  }

  #termOf(value: number): Term {
    return this.#terms.get(value) ?? [value];
  }
}
