/** What is known of JavaScript's built-in functions, which have no source to read. */

/** The methods of arrays, sets and maps that change their receiver. */
export const MUTATING_METHODS: readonly string[] = [
  ..."push unshift pop shift reverse sort splice fill copyWithin".split(" "),
  ..."add set delete clear getOrInsert getOrInsertComputed".split(" "),
];

const methodsOf = (holder: object, except = ""): readonly unknown[] =>
  Object.getOwnPropertyNames(holder).flatMap((name): unknown =>
    name === except ? [] : [Reflect.get(holder, name)],
  );

/** Functions that compute a result from plain data, and have no side effects. */
export const PURE_NATIVES: ReadonlySet<unknown> = new Set([
  ...methodsOf(Math, "random"),
  ...methodsOf(Number),
  parseInt,
  parseFloat,
  isNaN,
  isFinite,
  JSON.stringify,
  JSON.parse,
  Array.of,
]);

/** Functions that list the fields of their first argument in a new array. */
export const LISTING_NATIVES: ReadonlySet<unknown> = new Set([
  Object.keys,
  Object.values,
  Object.entries,
  Object.getOwnPropertySymbols,
  Reflect.ownKeys,
]);
