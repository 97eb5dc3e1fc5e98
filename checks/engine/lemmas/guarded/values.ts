/**
 * *Guarded values*, after Torlak and Bodik, "A Lightweight Symbolic Virtual Machine for Solver-Aided
 * Host Languages" (2014). One guarded value stands for a JavaScript value in every input at once. Its
 * *guards* are decision diagrams over the bits of the input.
 *
 * For example, a set of votes has an entry for each voter, under the guard that this voter has voted.
 * Its size is then 0 under one guard, 1 under another, and so on.
 */
import { giveUp } from "../../../model/functions/syntax/unsupported.ts";
import { ALWAYS, type Bdd, NEVER } from "./bdd.ts";
import { flawOfData } from "./plain-data.ts";

export type Scalar = string | number | boolean | null | undefined | symbol;

/** A value whose type is the same for all inputs. A `Function` is a real one of the model. */
export type Definite = Scalar | Function | GuardedFunction | GuardedRecord | GuardedList;
export type Guarded = Definite | Cases;

export type GuardedCase<T = Definite> = readonly [guard: Bdd, value: T];

/** One of several values, under disjoint guards. They cover every input that has not thrown. */
export class Cases {
  readonly cases: readonly GuardedCase[];

  constructor(cases: readonly GuardedCase[]) {
    this.cases = cases;
  }
}

/** The result of code that throws, or that no input reaches. */
export const NO_CASES = new Cases([]);
/** The value of a field for the inputs in which the record lacks it. */
export const NOT_THERE = Symbol("missing");
/** The value of the field that tells equal members of a certificate apart, which is not modelled. */
export const COPY_NUMBER = Symbol("copy number");

export const guardedCases = (value: Guarded): readonly GuardedCase[] =>
  value instanceof Cases ? value.cases : [[ALWAYS, value]];

/** A function that the interpreter has created or implements. */
export class GuardedFunction {
  readonly call: (given: readonly Guarded[]) => Guarded;
  /** The number of arguments that the function can see. */
  readonly arity: number;
  /** Whether it gets its arguments as one array, so that their number may depend on the input. */
  readonly isVariadic: boolean;
  /** For a function with a rest parameter: its position, and a call that gives it as one array. */
  rest: {
    readonly at: number;
    readonly call: (leading: readonly Guarded[], rest: GuardedList) => Guarded;
  } | null = null;

  constructor(call: GuardedFunction["call"], arity = Infinity, isVariadic = false) {
    this.call = call;
    this.arity = arity;
    this.isVariadic = isVariadic;
  }
}

/** When the interpreted code has created a variable or an object, and under which path condition. */
export interface Creation {
  readonly time: number;
  readonly path: Bdd;
  /** The number of loops that are reading the collection, which must not change meanwhile. */
  readers: number;
}

export class GuardedRecord {
  /** Guarded values, or real ones if this stands for a real object. Read them with `fieldOf`. */
  readonly fields: Record<string, unknown>;
  /** Null if the interpreted code must not change the record. */
  creation: Creation | null = null;
  /** False if the order of the fields may differ between inputs. */
  isOrdered = true;
  /** The certificate of which this is a member. No two of its members are equal. */
  memberOf: object | null = null;

  constructor(fields: object) {
    this.fields = fields as Record<string, unknown>;
  }

  /** Returns `NOT_THERE` for the inputs in which the record lacks the field. */
  fieldOf(name: string): Guarded {
    return Object.hasOwn(this.fields, name) ? lift(this.fields[name]) : NOT_THERE;
  }
}

/** A position in a list. Positions are compared lexicographically. */
export type Rank = readonly number[];

export interface GuardedItem {
  readonly value: Guarded;
  /** In a map, the key of the value. */
  readonly key?: Guarded;
  /** The place in the state before the step from which the item has been taken unchanged. */
  readonly slot?: object | undefined;
  /** In a list that is not `isOrdered`, computes the item's real position, if that is known. */
  readonly rank?: (() => readonly GuardedCase<Rank>[]) | undefined;
  /** In a sorted list, the number by which `precedes` knows the item. */
  readonly sortedAs?: number;
}

/** An item, and the inputs for which a collection has it. */
export type GuardedEntry = GuardedCase<GuardedItem>;

export interface MixedCertificate {
  /** Whether equal votes have merged, so that the members must not be counted or listed. */
  readonly isMerged: boolean;
  /** The votes from which a rule has built it, or the schema with which it was stored or received. */
  readonly source: readonly GuardedEntry[] | number;
}

/** An array, a set, a map or an iterator. */
export class GuardedList {
  readonly kind: "array" | "set" | "map" | "iterator";
  /** A mutation replaces this array, so it may be shared. */
  entries: readonly GuardedEntry[];
  /** Whether `entries` are in their real order. A set in a state is sorted by its members' values. */
  isOrdered: boolean;
  /** The number of leading entries of which no two are equal. */
  distinct: number;
  /** For a sorted list, gives the inputs for which one item certainly comes before another. */
  precedes: ((one: number, other: number) => Bdd) | null = null;
  /** Null if the interpreted code must not change the list. */
  creation: Creation | null = null;
  certificate: MixedCertificate | null = null;
  /** For an iterator that has not been used up, what it iterates over. */
  iteration: {
    readonly source: GuardedList;
    /** The number of mutations before the iterator was made. */
    readonly mutations: number;
    /** Whether it has a callback, which JavaScript calls only when the next item is asked for. */
    readonly isLazy: boolean;
  } | null = null;

  constructor(kind: GuardedList["kind"], entries: readonly GuardedEntry[], isOrdered = true) {
    this.kind = kind;
    this.entries = entries.some(([guard]) => guard === NEVER)
      ? entries.filter(([guard]) => guard !== NEVER)
      : entries;
    this.isOrdered = isOrdered;
    this.distinct = kind === "set" || kind === "map" ? Infinity : 0;
  }
}

export const isNullish = (value: Definite): value is null | undefined =>
  value === null || value === undefined;

export const isScalarValue = (value: Guarded): value is Scalar =>
  value === null || (typeof value !== "object" && typeof value !== "function");

export const arrayOf = (values: readonly Guarded[]): GuardedList =>
  new GuardedList(
    "array",
    values.map((value) => [ALWAYS, { value }]),
  );

/** Forbids the interpreted code to change a value, or any of its parts. */
export const forbidChanges = (value: unknown): void => {
  if (value instanceof Cases) for (const [, one] of value.cases) forbidChanges(one);
  if (!(value instanceof GuardedRecord || value instanceof GuardedList)) return;
  value.creation = null;
  const parts =
    value instanceof GuardedRecord
      ? Object.values(value.fields)
      : value.entries.flatMap(([, item]) => [item.key, item.value]);
  for (const part of parts) forbidChanges(part);
};

/**
 * Turns a real value into a guarded one that cannot be changed. A guarded value stays as it is.
 * @throws UnsupportedOperation unless it is plain data or a function.
 */
export const lift = (value: unknown): Guarded => {
  if (typeof value === "bigint") return giveUp("it uses a bigint");
  if (Number.isNaN(value)) return giveUp("it uses NaN");
  if (typeof value !== "object" || value === null) return value as Scalar | Function;
  if (value instanceof Cases || value instanceof GuardedRecord) return value;
  if (value instanceof GuardedList || value instanceof GuardedFunction) return value;

  const flaw = flawOfData(value);
  if (flaw !== null) return giveUp(`it uses ${flaw}; use plain data`);
  if (Array.isArray(value)) return arrayOf(Array.from(value, lift));
  if (value instanceof Set) return new GuardedList("set", arrayOf(Array.from(value, lift)).entries);
  if (value instanceof Map)
    return new GuardedList(
      "map",
      Array.from(value, ([key, item]) => [ALWAYS, { key: lift(key), value: lift(item) }]),
    );
  return new GuardedRecord(value);
};
