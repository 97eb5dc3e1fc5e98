/**
 * Symbolic values for one call of the model. The call knows only the order of its versions, so each
 * *gap* between two adjacent versions of a store, or below the first, is a variable of at least 1.
 * A version is a sum of gaps, and sums and differences of versions are linear *terms* in the gaps.
 * A comparison is *decided* if its result is the same for all gaps. With versions a < b, the
 * comparisons `b - a > 0` and `a + 1 <= b` are decided, and `b - a === 20` is not.
 *
 * In the model's code, a term is represented by a *mark*: its value for certain huge, irregular
 * gaps. So it is an ordinary number to schemas and to `typeof`, and this table recognises it.
 */
import { issuerOf, type Renaming } from "./renaming.ts";

/** A constant, followed by the coefficient of each gap. Missing coefficients are 0. */
type Term = readonly number[];

/** No mark is smaller than this, so that it cannot be mistaken for a count or an index. */
const MIN_MARK = 2 ** 16;

/** Maps versions to their marks. It reverses the order of the stores, which ranks never do. */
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
  readonly #terms = new Map<unknown, Term>();
  readonly #issuers = new Map<unknown, number>();

  /** @param versions distinct versions, which `stores` stores have issued. */
  constructor(versions: readonly number[], stores: number) {
    for (const version of versions) {
      const issuer = issuerOf(version, stores);
      const gaps = versions.map((other) => other <= version && issuerOf(other, stores) === issuer);
      const mark = markingOf(stores)(version);
      this.#terms.set(mark, [0, ...gaps.map(Number)]);
      this.#issuers.set(mark, issuer);
    }
  }

  isMark(value: unknown): boolean {
    return typeof value === "number" && this.#terms.has(value);
  }

  /** The store that has issued a version; undefined for any other number, even a computed mark. */
  issuerOf(value: number): number | undefined {
    return this.#issuers.get(value);
  }

  /** Lists the signs that `left - right` may have. */
  signsOf(left: number, right: number): readonly number[] {
    // No run reaches such a version, so models may use these numbers for "later than all".
    if (![left, right].every((side) => Math.abs(side) < Number.MAX_SAFE_INTEGER))
      return [Math.sign(left - right)];

    const difference = sumOf(this.#termOf(left), -1, this.#termOf(right));
    const withLeastGaps = Math.sign(difference.reduce((sum, part) => sum + part));
    const reached = [withLeastGaps, ...difference.slice(1).filter(Boolean).map(Math.sign)];
    return [-1, 0, 1].filter(
      (sign) => Math.min(...reached) <= sign && sign <= Math.max(...reached),
    );
  }

  /** Notes `left + factor * right` as a mark. Returns false if it cannot be represented. */
  add(left: number, factor: number, right: number): boolean {
    const value = left + factor * right;
    if (!Number.isFinite(left) || !Number.isFinite(right)) return true;
    if (this.isMark(factor) || ![left, factor, right, value].every(Number.isSafeInteger))
      return false;

    const term = sumOf(this.#termOf(left), factor, this.#termOf(right));
    if (!term.slice(1).some(Boolean)) return true;
    const known = this.#terms.get(value) ?? term;
    this.#terms.set(value, known);
    return Math.abs(value) >= MIN_MARK && known.join() === term.join();
  }

  #termOf(value: number): Term {
    return this.#terms.get(value) ?? [value];
  }
}
