/**
 * Finds the violations of a predicate without trying all tuples, by lazy evaluation. A node's value
 * is chosen only once it is read. `every` and `some` on a role's list are Skolemised: either one
 * chosen node settles the result, or none does, and then nothing is read. So a predicate about all
 * pairs of nodes is called once for each pair of values. `includes`, `find` and the like are forms
 * of `some`; that their node is the first or the last to match is ignored, which only adds cases.
 *
 * This covers all violations, provided that the functions passed to these methods have no side
 * effects: they are not called for the other nodes.
 */
import type { Observed } from "../../../../models/language/protocol.ts";
import { cached } from "../../../base/collections.ts";
import { Random } from "../../../base/random.ts";
import { findSideEffects } from "../../../model/functions/syntax/side-effects.ts";
import type { Sources } from "../../../model/functions/syntax/sources.ts";
import type { ValueCube } from "./goal-context.ts";

const MAX_CALLS = 400_000;
const SAMPLES = 1_000;

/** Supplies the inputs of one call of a predicate. */
export interface InputReader {
  /** Prepares a repetition of the call, with the same inputs. */
  readonly rewind?: () => void;
  readonly choiceOf: (input: number) => number;
  readonly listOf: (
    inputs: readonly number[],
    read: (input: number) => Observed,
  ) => readonly Observed[];
}

export const readerOfTuple = (tuple: readonly number[]): InputReader => ({
  choiceOf: (input) => tuple[input]!,
  listOf: (inputs, read) => Object.freeze(inputs.map(read)),
});

type ItemTest = (value: Observed, at: number, list: readonly Observed[]) => unknown;

interface Quantifier {
  /** Whether the method takes a value to look for, instead of a test. */
  readonly takesValue?: true;
  /** The method's result, given the position of the node that settles it, or -1. */
  readonly resultAt: (at: number, value?: Observed) => unknown;
}

const QUANTIFIERS = new Map<string, Quantifier>([
  ["every", { resultAt: (at) => at < 0 }],
  ["some", { resultAt: (at) => at >= 0 }],
  ["find", { resultAt: (_, value) => value }],
  ["findLast", { resultAt: (_, value) => value }],
  ["findIndex", { resultAt: (at) => at }],
  ["findLastIndex", { resultAt: (at) => at }],
  ["includes", { resultAt: (at) => at >= 0, takesValue: true }],
  ["indexOf", { resultAt: (at) => at, takesValue: true }],
  ["lastIndexOf", { resultAt: (at) => at, takesValue: true }],
]);

/** `includes`, `find` and the other forms of `some`. */
export const SEARCH_METHODS = [...QUANTIFIERS.keys()].filter(
  (name) => name !== "every" && name !== "some",
);

/** A depth-first search over the choices of a predicate's calls, each replayed from its start. */
class LazyReader implements InputReader {
  readonly tuple: (number | null)[];
  /** Whether this call must be discarded, because a guessed node does not settle its quantifier. */
  isVoid = false;
  /** The methods that have been Skolemised. */
  readonly skolemised = new Set<string>();
  /** The callbacks that have been skipped for some nodes: the first with each text. */
  readonly skipped = new Map<string, ItemTest>();
  readonly #excluded: ReadonlySet<string>;
  readonly #sizes: readonly number[];
  readonly #choices: { taken: number; readonly count: number }[] = [];
  #depth = 0;

  /** @param excluded the names of methods, and the texts of callbacks, to evaluate in full. */
  constructor(sizes: readonly number[], excluded: ReadonlySet<string>) {
    this.#excluded = excluded;
    this.#sizes = sizes;
    this.tuple = sizes.map(() => null);
  }

  rewind(): void {
    this.#depth = 0;
    this.isVoid = false;
    this.tuple.fill(null);
  }

  /** Backtracks to the next sequence of choices; returns false if all have been tried. */
  advance(): boolean {
    this.rewind();
    for (let last; (last = this.#choices.at(-1)) !== undefined; this.#choices.pop())
      if (++last.taken < last.count) return true;
    return false;
  }

  choiceOf(input: number): number {
    return (this.tuple[input] ??= this.#choose(this.#sizes[input]!));
  }

  listOf(inputs: readonly number[], read: (input: number) => Observed): readonly Observed[] {
    const quantify = (name: string, given: readonly unknown[]): unknown => {
      const { takesValue = false, resultAt } = QUANTIFIERS.get(name)!;
      const [first, self] = given;
      const test: ItemTest = takesValue ? (value) => value === first : (first as ItemTest);
      const text = String(test);
      const isUsual = takesValue ? given.length === 1 : typeof test === "function";
      if (!isUsual || this.#excluded.has(name) || this.#excluded.has(text))
        return Reflect.apply(Reflect.get(inputs, name) as Function, list, given);
      this.skolemised.add(name);
      if (!takesValue && !this.skipped.has(text)) this.skipped.set(text, test);

      const at = this.#choose(inputs.length + 1) - 1;
      if (at < 0) return resultAt(at);
      const value = read(inputs[at]!);
      if (Boolean(test.call(self, value, at, list)) === (name === "every")) this.isVoid = true;
      return resultAt(at, value);
    };
    const get = (target: object, key: string | symbol): unknown => {
      if (typeof key === "string" && QUANTIFIERS.has(key))
        return (...given: readonly unknown[]) => quantify(key, given);
      const found: unknown = Reflect.get(target, key);
      return typeof found === "number" && key !== "length" ? read(found) : found;
    };
    const list: readonly Observed[] = new Proxy<readonly Observed[]>(inputs, {
      get,
      set: () => false,
      deleteProperty: () => false,
    });
    return list;
  }

  #choose(count: number): number {
    return this.isVoid ? 0 : (this.#choices[this.#depth++] ??= { taken: 0, count }).taken;
  }
}

/**
 * Covers the violating tuples by cubes. Returns null if laziness gains nothing or takes too many
 * calls, or if a sample of tuples contradicts the cubes. `isAssumed` says that the syntax does not
 * show the callbacks to be free of side effects.
 * @param excluded the names of methods, and the texts of callbacks, to evaluate in full.
 */
export const cubesByQuantifiers = (
  sizes: readonly number[],
  violates: (reader: InputReader) => boolean,
  predicate: object,
  sources: Sources,
  excluded: ReadonlySet<string>,
): { readonly cubes: readonly ValueCube[]; readonly isAssumed: boolean } | null => {
  const reader = new LazyReader(sizes, excluded);
  const hasSideEffects = cached((test: ItemTest) => findSideEffects(test, sources) === "found");
  const found = new Map<string, ValueCube>();
  let calls = 0;
  do {
    if (++calls > MAX_CALLS) return null;
    if (violates(reader) && !reader.isVoid)
      found.set(
        reader.tuple.join(),
        reader.tuple.map((value) => (value === null ? null : [value])),
      );
    for (const [text, test] of reader.skipped)
      if (hasSideEffects(test))
        return cubesByQuantifiers(
          sizes,
          violates,
          predicate,
          sources,
          new Set([...excluded, text]),
        );

    // A predicate that reads everything gains nothing from laziness.
    const isQuantified = reader.skolemised.has("every") || reader.skolemised.has("some");
    if (!isQuantified && !reader.tuple.includes(null)) return null;
  } while (reader.advance());

  const cubes = sizes.reduceRight(mergedAlong, [...found.values()]);
  const isRight = (tuple: readonly number[]): boolean =>
    violates(readerOfTuple(tuple)) ===
    cubes.some((cube) => cube.every((values, at) => values?.includes(tuple[at]!) ?? true));
  const isAssumed = reader.skipped.size > 0 && findSideEffects(predicate, sources) !== "none";
  return sampleTuples(sizes).every(isRight) ? { cubes, isAssumed } : null;
};

/** Unites the cubes that differ only in one input. */
const mergedAlong = (cubes: readonly ValueCube[], size: number, at: number): ValueCube[] =>
  [...Map.groupBy(cubes, (cube) => cube.with(at, null).join(";")).values()].map((group) => {
    const values = new Set(group.flatMap((cube) => cube[at] ?? []));
    const isFree = values.size === size || group.some((cube) => cube[at] === null);
    return group[0]!.with(at, isFree ? null : [...values].toSorted((a, b) => a - b));
  });

/**
 * Draws tuples with which to cross-check the cubes. It favours initial and repeated values, since
 * nearly all uniformly random tuples violate an invariant.
 */
export const sampleTuples = (sizes: readonly number[]): readonly (readonly number[])[] => {
  const random = new Random(1);
  return Array.from({ length: SAMPLES }, (_, sample) => {
    const pool = Array.from({ length: 1 + random.below(sizes.length) }, () => random.next());
    if (sample % 2 === 0) pool.push(...pool.map(() => 0));
    return sizes.map((size) => Math.floor(size * pool[random.below(pool.length)]!));
  });
};
