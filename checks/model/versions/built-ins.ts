/**
 * Describes how JavaScript's built-in functions use the versions in their arguments. The analysis
 * loses track of a version that is passed to any built-in function without an entry here.
 */
import { Schema } from "../../../models/language/schema.ts";
import { globalScope } from "../../base/host/host.ts";
import { callModel } from "../apply.ts";
import { cloneInModel } from "../determinism.ts";
import { canonicalCopy } from "../freeze.ts";
import { type NativeMethod, nativeMethodsOf } from "../functions/native-methods.ts";
import type { AnyFunction } from "../functions/syntax/hooked-copy.ts";
import type { VersionJudge } from "./judge.ts";
import { UNKNOWN_MARK } from "./terms.ts";

interface BuiltInCall {
  readonly judge: VersionJudge;
  readonly receiver: unknown;
  /** The arguments. An entry may replace them before the function is called. */
  readonly values: unknown[];
  /** Returns a function like the given one, whose operations are judged. */
  readonly follow: (callee: unknown) => AnyFunction;
}

/**
 * Checks a call of a built-in function. If the function would compute a wrong result from marks
 * (`terms.ts`), as `Math.max` could, the entry returns the result to use instead.
 */
type Entry = (call: BuiltInCall) => number | void;

const copies: Entry = () => {};

/**
 * Creates the entry for a function, such as `slice`, that uses the numeric values of its arguments
 * from `start` up to `end`. The entry refuses a mark among those arguments.
 */
const computesWith =
  (start: number, end?: number): Entry =>
  ({ judge, values }) => {
    const numbers = values.slice(start, end);
    if (numbers.some((value) => judge.terms.isMark(value))) judge.refuse();
    judge.escape(...numbers);
  };

/**
 * Creates the entry for a function whose argument at `position` is a callback.
 * @param useSign maps the sign of the callback's result to what the function depends on: `Boolean`
 * for `filter`, and `Math.sign` for `sort`.
 */
const callsBack =
  (position: number, useSign?: (sign: number) => unknown): Entry =>
  ({ judge, values, follow }) => {
    if (typeof values[position] !== "function") return;
    const callback = follow(values[position]);
    values[position] = function (this: unknown, ...given: unknown[]): unknown {
      const result = callback.apply(this, given);
      const isSign = useSign !== undefined && judge.terms.isMark(result);
      return isSign ? judge.compare(Number(result), 0, useSign) : result;
    };
  };

/** Without a comparator, a list is sorted by the strings of its items, so 10 precedes 9. */
const sorts: Entry = (call) => {
  const { judge, receiver, values } = call;
  if (values[0] !== undefined) return callsBack(0, Math.sign)(call);
  const marks = new Set((receiver as unknown[]).filter((item) => judge.terms.isMark(item)));
  if (marks.size > 1) judge.refuse();
  judge.escape(receiver);
};

const searchesList: Entry = (call) => {
  for (const item of call.receiver as unknown[]) call.judge.equate(item, call.values[0]);
  computesWith(1)(call);
};

const searchesKeys: Entry = ({ judge, receiver, values }) => {
  const [key] = values;
  if (receiver instanceof Map) judge.lookUp(key, [...receiver.keys()], () => receiver.has(key));
  else for (const member of receiver as Set<unknown>) judge.equate(member, key);
};

/**
 * The entry for `Number` and for rounding. Marks are integers, so they pass through unchanged. The
 * conversion of an object to a number is not followed.
 */
const takesNumber: Entry = ({ judge, values: [value] }) => {
  if (typeof value !== "number") judge.escape(value);
};

const boxes: Entry = ({ judge, values: [value] }) => {
  if (typeof value === "number") judge.escape(value);
};

/**
 * Handles the built-ins that define fields by descriptors. Their getters are instrumented here,
 * since reading a field later runs its getter without passing the hook for calls.
 */
const definesFields: Entry = ({ judge, values, follow }) => {
  judge.store(values);
  const fields = Object.entries((values[1] ?? {}) as Record<string, { readonly get?: object }>);
  values[1] = Object.fromEntries(
    fields.map(([name, field]) => [name, field.get ? { ...field, get: follow(field.get) } : field]),
  );
};

/** Creates the entry for a `Math` function. `compute` gives the result of a call with a mark. */
const calculates =
  (compute: (judge: VersionJudge, numbers: readonly number[]) => number): Entry =>
  ({ judge, values }) => {
    judge.escape(values.filter((value) => typeof value !== "number"));
    const hasMark = values.some((value) => judge.terms.isMark(value));
    return hasMark ? compute(judge, values.map(Number)) : undefined;
  };

/** Returns the greatest number for the direction 1, and the least for -1. */
const extremeOf = (judge: VersionJudge, numbers: readonly number[], direction: number): number =>
  numbers.reduce((best, next) => {
    if (next === best) return best;
    const signs = judge.terms.signsOf(next, best);
    if (signs.every((sign) => sign * direction >= 0)) return next;
    return signs.every((sign) => sign * direction <= 0) ? best : judge.unknown();
  });

const dropsSign = calculates((judge, [value]) =>
  extremeOf(judge, [value!, judge.terms.add(0, -1, value!)], 1),
);

const classifiesNumber: Entry = ({ judge, values: [value] }) => {
  if (value === UNKNOWN_MARK) judge.refuse();
};

const buildsRecord: Entry = ({ judge, values }) => {
  const entries = [...(values[0] as Iterable<readonly unknown[]>)];
  judge.escape(...entries.map(([key]) => key));
  values[0] = entries;
};

const buildsList: Entry = (call) => {
  if (call.judge.terms.isMark(Reflect.get(Object(call.values[0]), "length"))) call.judge.refuse();
  callsBack(1)(call);
};

/** Returns the entry of a method whose facts say all that it does with a version. */
const entryOf = ({ holder, callback, searches }: NativeMethod): Entry | undefined => {
  switch (callback) {
    case "visit":
    case "flatten":
    case "fold":
      return callsBack(0);
    case "test":
      return callsBack(0, Boolean);
    case "compare":
      return sorts;
    case "compute":
      return undefined;
    case undefined:
      return searches && (holder === "array" ? searchesList : searchesKeys);
  }
};

type Row = readonly [holders: readonly object[], names: string, entry: Entry];

const ITERATORS = [[].values(), new Set().values(), new Map().values()];
const SEQUENCES = [Array.prototype, ...ITERATORS];

const rowsOf = (methods: readonly NativeMethod[], ...holders: readonly object[]): readonly Row[] =>
  methods.flatMap((method): Row[] => {
    const entry = entryOf(method);
    return entry ? [[holders, method.name, entry]] : [];
  });

/** Each row has some objects, the names of their functions, and an entry. Later rows prevail. */
const ROWS: readonly Row[] = [
  ...rowsOf(nativeMethodsOf("array"), Array.prototype),
  ...rowsOf(nativeMethodsOf("set"), Set.prototype),
  ...rowsOf(nativeMethodsOf("map"), Map.prototype),
  ...rowsOf(nativeMethodsOf("iterator"), ...ITERATORS),
  [SEQUENCES, "concat push unshift pop shift reverse toReversed next toArray", copies],
  [[...SEQUENCES, Set.prototype, Map.prototype, Object], "keys values entries clear", copies],
  [SEQUENCES, "at slice flat take drop", computesWith(0)],
  [SEQUENCES, "with", computesWith(0, 1)],
  [SEQUENCES, "splice toSpliced", computesWith(0, 2)],
  [SEQUENCES, "fill", computesWith(1)],
  [[WeakMap.prototype], "has get set", copies],
  [[Array], "isArray of", copies],
  // This only builds a test. Following it into the schema library would lose track of the versions.
  [[Schema], "is", copies],
  [[Array], "from", buildsList],
  [
    [Object, Reflect],
    "assign freeze isFrozen getPrototypeOf ownKeys getOwnPropertyDescriptors getOwnPropertySymbols",
    copies,
  ],
  [[Object, Reflect], "hasOwn has get", ({ judge, values }) => judge.select(values[0], values[1])],
  [[Object], "is", ({ judge, values }) => judge.equate(values[0], values[1])],
  [[Object], "create defineProperties", definesFields],
  [[Object], "fromEntries", buildsRecord],
  [[Number], "isInteger isSafeInteger isFinite isNaN", classifiesNumber],
  [[Math], Object.getOwnPropertyNames(Math).join(" "), calculates((judge) => judge.unknown())],
  [[Math, { Number }], "floor ceil round trunc Number", takesNumber],
  [[Math], "min", calculates((judge, numbers) => extremeOf(judge, numbers, -1))],
  [[Math], "max", calculates((judge, numbers) => extremeOf(judge, numbers, 1))],
  [[Math], "sign", calculates((judge, [value]) => judge.compare(value!, 0, Math.sign))],
  [[Math], "abs", dropsSign],
  [[{ Boolean }], "Boolean", ({ judge, values }) => judge.equate(values[0], 0)],
  [[{ Object }], "Object", boxes],
  [[globalScope, { structuredClone: cloneInModel }], "structuredClone", copies],
  // A restart encodes and decodes the node's state. That arithmetic is the checker's, not the model's.
  [[{ canonicalCopy }], "canonicalCopy", copies],
  // The checker's own predicates, such as those of facts, call the model through this.
  [[{ callModel }], "callModel", callsBack(0)],
];

export const BUILT_IN_USES: ReadonlyMap<unknown, Entry> = new Map(
  ROWS.flatMap(([holders, names, entry]) =>
    holders.flatMap((holder) =>
      names.split(" ").map((name): [unknown, Entry] => [Reflect.get(holder, name), entry]),
    ),
  ),
);
