/** The usual ways to memoise a pure helper of one argument. */
type Memoise = <Given extends object, Result>(
  helper: (given: Given) => Result,
) => (given: Given) => Result;

interface Table {
  has(key: object): boolean;
  get(key: object): { result: unknown } | undefined;
  set(key: object, entry: { result: unknown }): unknown;
}

const inTable =
  (create: () => Table): Memoise =>
  (helper) => {
    const known = create();
    return (given) => {
      if (!known.has(given)) known.set(given, { result: helper(given) });
      return known.get(given)!.result as ReturnType<typeof helper>;
    };
  };

const lastArgument: Memoise = (helper) => {
  let last: object | undefined;
  let result: ReturnType<typeof helper>;
  return (given) => {
    if (given === last) return result;
    last = given;
    result = helper(given);
    return result;
  };
};

export const MEMOS: readonly (readonly [string, Memoise])[] = [
  ["a WeakMap", inTable(() => new WeakMap())],
  ["a Map", inTable(() => new Map())],
  ["a cache of the last argument", lastArgument],
];
