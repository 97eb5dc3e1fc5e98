/**
 * The state of one symbolic execution. It decides comparisons of symbolic values, and tracks which
 * variables and objects the interpreted code may mutate. Mutation is restricted because a counter
 * in a closure, or in a callback over all nodes, would reveal the size of the system.
 */
import { type Linear, minus, plus, type Term, variablesOf } from "../../../base/linear.ts";
import type { BuiltIn } from "../../../model/functions/syntax/built-ins.ts";
import { giveUp } from "../../../model/functions/syntax/unsupported.ts";
import {
  isObject,
  mayBeIdOf,
  Opaque,
  type OpaqueList,
  OpaqueNode,
  OpaqueNumber,
  OpaqueQuotient,
  OpaqueSet,
  OPAQUE_INDEX,
} from "./opaque.ts";

/** The callbacks by which the symbolic interpreter asks its caller about symbolic values. */
export interface Oracle {
  /**
   * Decides whether `term >= 0`, for variables that are never negative. It is not called if the
   * signs of the coefficients already decide that, as in `n + 1`.
   */
  readonly ask: (term: Linear) => boolean;
  /**
   * Evaluates a function of the modelling language, such as `atLeast`, on symbolic arguments.
   * @param apply calls a function among the arguments, which may then mutate nothing outside itself.
   */
  readonly callBuiltIn: (
    name: BuiltIn,
    given: readonly unknown[],
    apply: (callee: unknown, given: readonly unknown[]) => unknown,
  ) => unknown;
  /** Whether an object stands for any of several equal ones, so that `===` has no known result. */
  readonly lacksIdentity?: (value: object) => boolean;
  /** Present if counts may be divided. Returns a variable for `top / bottom`, rounded down. */
  readonly floorOf?: (top: Linear, bottom: number) => string;
  /** Present if rounds are opaque. */
  readonly rounds?: RoundOracle;
}

/** The operations on opaque rounds that are more than linear arithmetic. */
export interface RoundOracle {
  /** Whether a loop over rounds is running, of which some iterations are skipped. */
  readonly isInLoop: boolean;
  remainder(round: OpaqueNumber, divisor: number): number;
  /**
   * Runs a loop whose counter goes from `start` in steps of 1 or -1, and returns how it ends.
   * @param iterate runs one iteration without side effects, and returns null if the loop goes on.
   */
  loop<End>(start: Term, stride: number, iterate: (counter: unknown) => End | null): End;
}

/**
 * The step limit of one symbolic execution. It also stops loops such as `while (i < n)`, which need
 * not end when n is symbolic.
 */
const MAX_STEPS = 1_000_000;

/**
 * The name prefix of the symbolic variable that stands for the accumulator of `reduce`. Its value
 * depends on the order of the list, so comparisons with such a variable are rejected.
 */
export const PARTIAL_SUM = "partial sum ";

export class Execution {
  readonly oracle: Oracle;
  /**
   * A unique number for the running call of a callback over a symbolic list, as in
   * `peers.map(...)`; 0 outside such callbacks. One call stands for the calls for many nodes, so it
   * may mutate only the variables and objects that it has created itself.
   */
  visit = 0;
  steps = 0;
  #visits = 0;
  readonly #createdIn = new WeakMap<object, number>();
  readonly #frozen = new WeakSet<object>();

  constructor(oracle: Oracle) {
    this.oracle = oracle;
  }

  countStep(): void {
    if (++this.steps > MAX_STEPS) giveUp("it takes too many steps");
  }

  /**
   * Runs the callback of a call such as `peers.map(...)` once, on behalf of an unknown number of
   * items. The callback may mutate only what it creates itself: `count++` on an outer variable
   * would run once instead of once per item.
   */
  visitEntry<T>(callback: () => T): T {
    const outer = this.visit;
    this.visit = ++this.#visits;
    try {
      return callback();
    } finally {
      this.visit = outer;
    }
  }

  /**
   * Records that the running code has created an object and may thus mutate it. Returns the object.
   */
  markCreated<T>(value: T): T {
    if (isObject(value)) this.#createdIn.set(value, this.visit);
    return value;
  }

  /** Forbids any further mutation of an object, and returns it. */
  markFrozen<T>(value: T): T {
    if (isObject(value)) this.#frozen.add(value);
    return value;
  }

  requireMutable(target: unknown): void {
    if (target instanceof Opaque) target.refuse("changes");
    if (this.#frozen.has(target as object)) giveUp("it changes a frozen value, or a counted vote");
    this.requireCurrent(isObject(target) ? this.#createdIn.get(target) : undefined);
  }

  /**
   * Aborts symbolic execution if code mutates a variable or object that was created outside the
   * running call, as in `peers.forEach(() => count++)`. That could reveal the number of nodes.
   * @param visit the value of `this.visit` when the variable or object was created; undefined if it
   * existed before this execution.
   */
  requireCurrent(visit: number | undefined): void {
    if (visit === undefined) giveUp("it changes a value that outlives the call; keep no state");
    if (visit !== this.visit)
      giveUp(
        this.oracle.rounds?.isInLoop === true
          ? "it changes a value in a loop over rounds; return from the loop instead"
          : "it changes a value once for each node of a list; count with filter(...).length",
      );
  }

  isAtLeast(left: Term, right: Term): boolean {
    const term = minus(left, right);
    const names = variablesOf(term);
    if (names.some((name) => name.startsWith(PARTIAL_SUM)))
      giveUp("it tests a partial sum over a list of nodes; count with filter(...).length");

    const factors = names.map((name) => term[name]!);
    const constant = term[""] ?? 0;
    if (constant >= 0 && factors.every((factor) => factor > 0)) return true;
    if (constant < 0 && factors.every((factor) => factor < 0)) return false;
    return this.oracle.ask(term);
  }

  /**
   * Whether any item of a symbolic list passes a test. The test runs on every entry, without
   * short-circuiting, since the order of the list is unknown.
   */
  hasItem({ entries }: OpaqueList, test: (value: unknown) => boolean): boolean {
    const passing = entries.filter(({ value }) => this.visitEntry(() => test(value)));
    return this.isAtLeast(plus(...passing.map(({ count }) => count)), 1);
  }

  isTruthy(value: unknown): boolean {
    if (value === OPAQUE_INDEX) OPAQUE_INDEX.refuse("tests");
    if (value instanceof OpaqueQuotient) value.refuse("tests");
    return value instanceof OpaqueNumber ? !this.isSame(value, 0) : Boolean(value);
  }

  /** Evaluates `left === right`, where either side may be symbolic. */
  isSame(left: unknown, right: unknown): boolean {
    if (left === OPAQUE_INDEX || right === OPAQUE_INDEX) OPAQUE_INDEX.refuse("compares");
    if (left instanceof OpaqueQuotient) left.refuse("compares");
    if (right instanceof OpaqueQuotient) right.refuse("compares");
    if (left instanceof OpaqueSet && isObject(right)) left.refuse("compares");
    if (right instanceof OpaqueSet && isObject(left)) right.refuse("compares");
    if (left instanceof OpaqueNode) return isSameNode(left, right);
    if (right instanceof OpaqueNode) return isSameNode(right, left);

    if (left instanceof OpaqueNumber || right instanceof OpaqueNumber) {
      const first = termOf(left);
      const second = termOf(right);
      if (first === null || second === null) return false;
      return this.isAtLeast(first, second) && this.isAtLeast(second, first);
    }

    // In a callback such as that of `nodes.every(...)`, one object stands for the equal values of
    // many nodes. The real values may or may not be the same object, so `===` has no known result.
    if (!isObject(left) || !isObject(right)) return left === right;
    if (this.visit !== 0 || [left, right].some((side) => this.oracle.lacksIdentity?.(side)))
      giveUp("it compares objects by identity; compare their fields, or use equal");
    return left === right;
  }
}

/** Converts an integer or a symbolic number to a linear term. Returns null for any other value. */
export const termOf = (value: unknown): Term | null => {
  if (value instanceof OpaqueNumber) return value.term;
  return Number.isInteger(value) ? (value as number) : null;
};

const isSameNode = (node: OpaqueNode, other: unknown): boolean => {
  if (!(other instanceof OpaqueNode))
    return mayBeIdOf(node.role, other) && node.refuse("compares a text with");
  if (node.role === other.role && !node.isNamed && !other.isNamed)
    node.refuse("compares another node with");
  return node.id === other.id;
};
