/**
 * Judges the operations of one run of a call on the marks of its versions (`terms.ts`). Where the
 * order of the versions does not decide a comparison, the run guesses its result, and notes the other
 * results for further runs, as symbolic execution does.
 */
import { distinctBy } from "../../base/collections.ts";
import { InvalidModel } from "../../base/errors.ts";
import { type AnyFunction, isHooked } from "../functions/syntax/hooked-copy.ts";
import { UNKNOWN_MARK, type VersionTerms } from "./terms.ts";

/** Ends a call early. It is created only once, since capturing a stack trace is slow. */
const ABORTED = new InvalidModel("the number of a version is not known", { rule: "version" });

const COMPARISONS = new Set(["<", "<=", ">", ">=", "==", "!=", "===", "!=="]);

/** A run that needs more guesses, such as a loop up to a version, is refused. */
const MAX_GUESSES = 6;

const isObject = (value: unknown): value is object => Object(value) === value;

export class VersionJudge {
  /** Set at the first operation whose result depends on more than the order of versions. */
  dependence: "number" | "two-stores" | null = null;
  /** Whether the run was aborted at an operation whose result it could neither decide nor guess. */
  isRefused = false;
  /** Whether a version has gone where it cannot be followed, such as into a string. */
  hasLostTrack = false;
  /** Whether a mark was put into an existing object, which any function might reach. */
  hasStoredMark = false;
  /** The initial guesses of each further run that must explore another result of a comparison. */
  readonly branches: (readonly number[])[] = [];
  readonly terms: VersionTerms;
  readonly #guesses: number[];
  #usedGuesses = 0;
  /**
   * One test for each lookup of a version among other numeric keys: does the table have that key
   * now? A cache has the key by the end of the run.
   */
  readonly #lookups: (() => boolean)[] = [];
  /** The digits of the computed marks that have gone into strings. */
  readonly #printed: string[] = [];

  /** @param guesses the signs of the differences in the first undecided comparisons. */
  constructor(terms: VersionTerms, guesses: readonly number[] = []) {
    this.terms = terms;
    this.#guesses = [...guesses];
  }

  /**
   * Whether the finished run has looked a version up in a table that is no cache, or has skipped a
   * comparison that it was to guess, because a helper remembers the result of an earlier run.
   */
  get isIncomplete(): boolean {
    return this.#lookups.some((hasKey) => !hasKey()) || this.#usedGuesses < this.#guesses.length;
  }

  refuse(): never {
    this.dependence ??= "number";
    this.isRefused = true;
    throw ABORTED;
  }

  giveUp(): never {
    this.hasLostTrack = true;
    throw ABORTED;
  }

  /** Whether a value may contain a mark. An iterator or a closure of the call may hide one. */
  holdsMark(value: unknown, seen = new WeakSet<object>()): boolean {
    if (typeof value === "function") return isHooked(value);
    if (!isObject(value)) return this.terms.isMark(value);
    if (seen.has(value)) return false;
    if (Symbol.iterator in value && "next" in value) return true;

    seen.add(value);
    const parts: readonly unknown[] =
      Array.isArray(value) || value instanceof Set || value instanceof Map
        ? [...value]
        : Reflect.ownKeys(value).map((key): unknown => {
            const field: { value?: unknown; get?: unknown } =
              Reflect.getOwnPropertyDescriptor(value, key) ?? {};
            return field.get ?? field.value;
          });
    return parts.some((part) => this.holdsMark(part, seen));
  }

  /**
   * Records that values are passed to an operation that the analysis cannot follow. A computed mark
   * is refused. After a guess or an unknown result, every mark is refused, since a cache could
   * carry it into a run with different guesses.
   */
  escape(...values: readonly unknown[]): void {
    if (values.some((value) => this.terms.isComputed(value))) this.refuse();
    if (!this.holdsMark(values)) return;
    if (this.dependence !== null) this.refuse();
    this.hasLostTrack = true;
  }

  /** Notes that a value becomes part of a string, such as the message of an assertion. */
  print(value: unknown): void {
    if (this.terms.isComputed(value)) this.#printed.push(String(value));
    this.hasLostTrack ||= this.holdsMark(value);
  }

  /** Refuses strings that have the digits of a computed mark. */
  read(...values: readonly unknown[]): void {
    for (const digits of this.#printed)
      if (values.some((value) => typeof value === "string" && value.includes(digits)))
        this.refuse();
  }

  store(value: unknown): void {
    this.hasStoredMark ||= this.holdsMark(value);
  }

  /**
   * Returns the sign of `left - right`. If several signs are possible and `use` gives different
   * results for them, guesses a sign and adds the alternatives to `branches`.
   */
  compare(left: number, right: number, use: (sign: number) => unknown): number {
    const [first, ...others] = distinctBy(this.terms.signsOf(left, right), use);
    if (others.length === 0) return first!;

    this.#noteDependence(left, right);
    if (this.#usedGuesses === MAX_GUESSES || this.hasLostTrack) this.refuse();
    if (this.#usedGuesses === this.#guesses.length) {
      this.branches.push(...others.map((sign) => [...this.#guesses, sign]));
      this.#guesses.push(first!);
    }
    return this.#guesses[this.#usedGuesses++]!;
  }

  /**
   * Checks an implicit equality test, as in `list.includes(version)`. No guess can replace its
   * result, so the test is refused unless the order of the versions decides it.
   */
  equate(left: unknown, right: unknown): void {
    if (!this.#mayCoincide(left, right)) return;
    this.#noteDependence(Number(left), Number(right));
    this.refuse();
  }

  /**
   * Checks the lookup of a key in a table. The table may be a cache whose other keys are versions
   * from earlier calls. The analysis has not followed the cached values, so it then loses track.
   */
  lookUp(key: unknown, keys: readonly unknown[], hasKey: () => boolean): void {
    const rivals = keys.filter((other) => this.#mayCoincide(key, other));
    if (rivals.length === 0) return;
    if (!this.terms.isMark(key)) this.refuse();
    this.escape(key);
    this.#lookups.push(hasKey);
  }

  /** Judges the selection of a field by a key, which may be a marked version, as a number or a text. */
  select(holder: unknown, key: unknown): void {
    const number = typeof key === "string" ? Number(key) : key;
    this.read(key);
    this.escape(number);
    if (!this.terms.isMark(number)) return;
    const table = Object(holder) as object;
    this.lookUp(number, Object.keys(table).map(Number), () => Number(number) in table);
  }

  /** Returns the result of a binary operator, which `compute` applies to ordinary values. */
  operate(operator: string, left: unknown, right: unknown, compute: AnyFunction): unknown {
    const { terms } = this;
    const sides = [left, right];
    if (operator !== "+") this.read(left, right);

    if (operator === "in") this.select(right, left);
    else if (ignoresNumbers(operator, sides)) return compute(left, right);
    else if (operator === "+" && sides.some((side) => typeof side === "string"))
      for (const side of sides) this.print(side);
    else if (sides.some(isObject)) this.escape(left, right);
    else if (sides.some((side) => terms.isMark(side))) {
      const [a, b] = [Number(left), Number(right)];
      const use = (sign: number): unknown => compute(sign, 0);
      return COMPARISONS.has(operator)
        ? use(this.compare(a, b, use))
        : this.#calculate(operator, a, b);
    }
    return compute(left, right);
  }

  /** Returns the mark for a result of which nothing is known. */
  unknown(): number {
    if (this.hasLostTrack) this.refuse();
    this.dependence ??= "number";
    return UNKNOWN_MARK;
  }

  #calculate(operator: string, a: number, b: number): number {
    const { terms } = this;
    let result = UNKNOWN_MARK;
    if (operator === "+" || operator === "-") result = terms.add(a, operator === "+" ? 1 : -1, b);
    if (operator === "*") result = terms.isMark(a) ? terms.add(0, b, a) : terms.add(0, a, b);
    return result === UNKNOWN_MARK ? this.unknown() : result;
  }

  /** Whether two values are equal for some numbers of the versions, but not for all. */
  #mayCoincide(left: unknown, right: unknown): boolean {
    if (typeof left !== "number" || typeof right !== "number") return false;
    if (!this.terms.isMark(left) && !this.terms.isMark(right)) return false;
    const signs = this.terms.signsOf(left, right);
    return signs.length > 1 && signs.includes(0);
  }

  #noteDependence(...sides: readonly number[]): void {
    const areVersions = sides.every((side) => this.terms.isVersion(side));
    this.dependence ??= areVersions ? "two-stores" : "number";
  }
}

/** Whether the types of its operands make an operator give the same result for every number. */
const ignoresNumbers = (operator: string, sides: readonly unknown[]): boolean => {
  if (operator === "===" || operator === "!==")
    return sides.some((side) => typeof side !== "number");
  if (operator === "==" || operator === "!=") return sides.some((side) => (side ?? null) === null);
  return operator === "instanceof";
};
