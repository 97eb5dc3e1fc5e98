/**
 * The table of JavaScript's built-in methods, with the facts that the analyses of users' functions
 * share. Each analysis keeps its own semantics, and gives up at a method that it cannot follow.
 *
 * A new method of JavaScript needs one row here. `test/model/built-ins.test.ts` fails until it has
 * that row, and compares the facts with what the method does.
 */

/** What has the method: the instances of a class, or a global object. */
export type MethodHolder = "array" | "set" | "map" | "iterator" | "Math" | "Number";

interface MethodFacts {
  /** Whether it changes its receiver. Reading an iterator changes it. */
  readonly mutates?: true;
  /**
   * How it uses a function that it is given.
   * - `visit`, `flatten` and `test` pass it an item first, and an array or a collection takes its
   *   `this` from the next argument. They ignore or store its result, take the result's items, or
   *   test the result's truth.
   * - `fold` passes it the previous result and an item.
   * - `compare` passes it two items, and uses the sign of its result. The function is optional.
   * - `compute` passes it a missing key. Only here is the function the second argument.
   */
  readonly callback?: "visit" | "flatten" | "test" | "fold" | "compare" | "compute";
  /** Whether the callback's result may keep it from visiting the remaining items. */
  readonly stopsEarly?: true;
  /** Whether it compares its first argument with the items or the keys of its receiver. */
  readonly searches?: true;
  /** Whether it returns a new collection, its receiver, or a new iterator over its receiver. */
  readonly returns?: "new" | "receiver" | "iterator";
  /**
   * Whether it is known to treat its receiver as a multiset: if a callback reads only the item,
   * another order of the items changes at most the order within the result.
   */
  readonly ignoresOrder?: true;
  /** Whether its result depends on more than its inputs, such as on the locale or on chance. */
  readonly readsEnvironment?: true;
}

export interface NativeMethod extends MethodFacts {
  readonly holder: MethodHolder;
  readonly name: string;
}

const OF_COLLECTIONS = { "keys values entries": { returns: "iterator" } } as const;

const OF_KEYED = {
  ...OF_COLLECTIONS,
  forEach: { callback: "visit" },
  has: { searches: true, ignoresOrder: true },
  delete: { mutates: true, searches: true },
  clear: { mutates: true },
} as const;

/** Each key lists the names of the methods that share its facts. */
const TABLE: Readonly<Record<MethodHolder, Readonly<Record<string, MethodFacts>>>> = {
  array: {
    ...OF_COLLECTIONS,
    "at join toString": {},
    toLocaleString: { readsEnvironment: true } as const,
    "indexOf lastIndexOf": { searches: true },
    includes: { searches: true, ignoresOrder: true },
    "slice with toReversed toSpliced": { returns: "new" },
    "concat flat": { returns: "new", ignoresOrder: true },
    forEach: { callback: "visit" },
    map: { callback: "visit", returns: "new", ignoresOrder: true },
    flatMap: { callback: "flatten", returns: "new", ignoresOrder: true },
    filter: { callback: "test", returns: "new", ignoresOrder: true },
    "some every": { callback: "test", stopsEarly: true, ignoresOrder: true },
    "find findIndex findLast findLastIndex": { callback: "test", stopsEarly: true },
    "reduce reduceRight": { callback: "fold" },
    toSorted: { callback: "compare", returns: "new" },
    sort: { mutates: true, callback: "compare", returns: "receiver" },
    "push unshift pop shift": { mutates: true },
    "reverse fill copyWithin": { mutates: true, returns: "receiver" },
    splice: { mutates: true, returns: "new" },
  },
  set: {
    ...OF_KEYED,
    add: { mutates: true, searches: true, returns: "receiver" },
    "union intersection difference symmetricDifference": { returns: "new", ignoresOrder: true },
    "isSubsetOf isSupersetOf isDisjointFrom": { ignoresOrder: true },
  },
  map: {
    ...OF_KEYED,
    get: { searches: true, ignoresOrder: true },
    set: { mutates: true, searches: true, returns: "receiver" },
    getOrInsert: { mutates: true, searches: true },
    getOrInsertComputed: { mutates: true, searches: true, callback: "compute" },
  },
  iterator: {
    "next return": { mutates: true },
    toArray: { mutates: true, returns: "new" },
    "take drop": { mutates: true, returns: "iterator" },
    map: { mutates: true, callback: "visit", returns: "iterator" },
    flatMap: { mutates: true, callback: "flatten", returns: "iterator" },
    filter: { mutates: true, callback: "test", returns: "iterator" },
    forEach: { mutates: true, callback: "visit" },
    "some every find": { mutates: true, callback: "test", stopsEarly: true },
    reduce: { mutates: true, callback: "fold" },
  },
  Math: {
    "abs sign min max floor ceil round trunc fround f16round clz32 imul": {},
    "pow sqrt cbrt hypot exp expm1 log log1p log2 log10": {},
    "sin cos tan asin acos atan atan2 sinh cosh tanh asinh acosh atanh": {},
    random: { readsEnvironment: true },
  },
  Number: { "isFinite isInteger isNaN isSafeInteger parseFloat parseInt": {} },
};

const METHODS = new Map(
  Object.entries(TABLE).map(([holder, rows]) => {
    const methods = Object.entries(rows).flatMap(([names, facts]) =>
      names.split(" ").map((name) => ({ holder, name, ...facts }) as NativeMethod),
    );
    return [holder, new Map(methods.map((method) => [method.name, method]))];
  }),
);

export const nativeMethodOf = (holder: MethodHolder, name: string): NativeMethod | undefined =>
  METHODS.get(holder)!.get(name);

export const nativeMethodsOf = (...holders: readonly MethodHolder[]): readonly NativeMethod[] =>
  holders.flatMap((holder) => [...METHODS.get(holder)!.values()]);

/** The names of the methods that pass a test, for an analysis that cannot see a call's receiver. */
export const methodNamesWhere = (
  holders: readonly MethodHolder[],
  test: (method: NativeMethod) => boolean | undefined,
): ReadonlySet<string | null> =>
  new Set(nativeMethodsOf(...holders).flatMap((method) => (test(method) ? method.name : [])));

/** The methods of arrays, sets and maps that change their receiver. */
export const MUTATING_METHODS = methodNamesWhere(["array", "set", "map"], ({ mutates }) => mutates);

/** The methods of the form `method(callback, thisArg)`, such as `map`, which call back with each item. */
export const VISITING_METHODS = methodNamesWhere(
  ["array", "set", "map"],
  ({ callback }) => callback === "visit" || callback === "flatten" || callback === "test",
);
