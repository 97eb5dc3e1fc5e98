/** Judges the operations of one call of the model on the marks of its versions (`terms.ts`). */
import { InvalidModel } from "../../base/errors.ts";
import { type AnyFunction, isHooked } from "../functions/syntax/hooked-copy.ts";
import type { VersionTerms } from "./terms.ts";

/** Ends a call early. It is created only once, since capturing a stack trace is slow. */
const ABORTED = new InvalidModel("the number of a version is not known", { rule: "version" });

const COMPARISONS = new Set(["<", "<=", ">", ">=", "==", "!=", "===", "!=="]);

const isObject = (value: unknown): value is object => Object(value) === value;

export class VersionJudge {
  /** Set at the first operation whose result depends on more than the order of versions. */
  misuse: "number" | "two-stores" | null = null;
  /** Whether a version has gone where it cannot be followed, such as into a string. */
  hasLostTrack = false;
  /** Whether a mark was put into an existing object, which any function might reach. */
  hasStoredMark = false;
  readonly terms: VersionTerms;

  constructor(terms: VersionTerms) {
    this.terms = terms;
  }

  refuse(misuse: VersionJudge["misuse"] = "number"): never {
    this.misuse ??= misuse;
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

  /** Notes that values go to an operation which is not followed. A computed mark must not. */
  escape(...values: readonly unknown[]): void {
    const { terms } = this;
    if (values.some((value) => terms.isMark(value) && terms.issuerOf(Number(value)) === undefined))
      this.refuse();
    this.hasLostTrack ||= this.holdsMark(values);
  }

  store(value: unknown): void {
    this.hasStoredMark ||= this.holdsMark(value);
  }

  /** Refuses a comparison, unless one of `tests` gives one result for all signs of the difference. */
  compare(left: unknown, right: unknown, ...tests: readonly ((sign: number) => unknown)[]): void {
    const { terms } = this;
    if (!terms.isMark(left) && !terms.isMark(right)) return;
    if (isObject(left) || isObject(right)) return this.escape(left, right);

    const signs = terms.signsOf(Number(left), Number(right));
    if (tests.some((test) => new Set(signs.map(test)).size === 1)) return;
    const areVersions = [left, right].every((side) => terms.issuerOf(Number(side)) !== undefined);
    this.refuse(areVersions ? "two-stores" : "number");
  }

  equate(left: unknown, right: unknown): void {
    if (typeof left === "number" && typeof right === "number") this.compare(left, right, Boolean);
  }

  /** Judges the selection of a field by a key, which may be a mark or its digits. */
  select(holder: unknown, key: unknown): void {
    const number = typeof key === "string" ? Number(key) : key;
    if (this.terms.isMark(number))
      for (const other of Object.keys(Object(holder))) this.equate(number, Number(other));
    this.escape(number);
  }

  /** Judges a binary operator, which `compute` applies. */
  operate(operator: string, left: unknown, right: unknown, compute: AnyFunction): void {
    const { terms } = this;
    if (operator === "===" || operator === "!==") return this.equate(left, right);
    if (operator === "in") return this.select(right, left);
    if (operator === "instanceof") return;
    if (["==", "!="].includes(operator) && ((left ?? null) === null || (right ?? null) === null))
      return;

    const isText = operator === "+" && (typeof left === "string" || typeof right === "string");
    if (isText || isObject(left) || isObject(right)) return this.escape(left, right);
    if (COMPARISONS.has(operator)) return this.compare(left, right, (sign) => compute(sign, 0));
    if (!terms.isMark(left) && !terms.isMark(right)) return;

    const [a, b] = [Number(left), Number(right)];
    const isLinear =
      (operator === "+" && terms.add(a, 1, b)) ||
      (operator === "-" && terms.add(a, -1, b)) ||
      (operator === "*" && (terms.isMark(a) ? terms.add(0, b, a) : terms.add(0, a, b)));
    if (!isLinear) this.refuse();
  }
}
