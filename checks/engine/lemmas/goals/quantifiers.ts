/**
 * Finds the violations of a predicate without trying all tuples, by lazy evaluation. A node's value
 * is chosen only once it is read. `every` and `some` on a role's list are Skolemised: either one
 * chosen node settles the result, or none does, and then nothing is read. So a predicate about all
 * pairs of nodes is called once for each pair of values.
 *
 * This covers all violations, provided that the functions passed to `every` and `some` have no side
 * effects: they are not called for the other nodes. `prenex.ts` shows that for the common form.
 */
import type { Observed } from "../../../../models/language/protocol.ts";
import { groupedBy } from "../../../base/collections.ts";
import { Random } from "../../../base/random.ts";
import type { ValueCube } from "./goal-context.ts";
import { hasPureSyntax, isLeadingQuantifier } from "./prenex.ts";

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

/** A depth-first search over the choices of a predicate's calls, each replayed from its start. */
class LazyReader implements InputReader {
  readonly tuple: (number | null)[];
  /** Whether this call must be discarded, because a guessed node does not settle its quantifier. */
  isVoid = false;
  /**
   * Maps the source of each Skolemised callback of `every` or `some` to whether its quantifier was
   * always the first that the predicate evaluated.
   */
  readonly skolemised = new Map<string, boolean>();
  readonly #sizes: readonly number[];
  readonly #choices: { taken: number; readonly count: number }[] = [];
  #quantifiers = 0;
  #depth = 0;

  constructor(sizes: readonly number[]) {
    this.#sizes = sizes;
    this.tuple = sizes.map(() => null);
  }

  rewind(): void {
    [this.#depth, this.#quantifiers, this.isVoid] = [0, 0, false];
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
    const quantify = (name: "every" | "some", test: ItemTest, self: unknown): boolean => {
      const [source, isFirst] = [String(test), this.#quantifiers++ === 0];
      if (!hasPureSyntax(source)) return Array.prototype[name].call(list, test, self);
      this.skolemised.set(source, isFirst && this.skolemised.get(source) !== false);

      const settled = name === "some";
      const at = this.#choose(inputs.length + 1) - 1;
      if (at < 0) return !settled;
      if (Boolean(test.call(self, read(inputs[at]!), at, list)) !== settled) this.isVoid = true;
      return settled;
    };
    const get = (target: object, key: string | symbol): unknown => {
      if (key === "every" || key === "some")
        return (test: ItemTest, self: unknown) => quantify(key, test, self);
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
 * @param predicate the predicate's source.
 */
export const cubesByQuantifiers = (
  sizes: readonly number[],
  violates: (reader: InputReader) => boolean,
  predicate: string,
): { readonly cubes: readonly ValueCube[]; readonly isAssumed: boolean } | null => {
  const reader = new LazyReader(sizes);
  const found = new Map<string, ValueCube>();
  let calls = 0;
  do {
    if (++calls > MAX_CALLS) return null;
    if (violates(reader) && !reader.isVoid)
      found.set(
        reader.tuple.join(),
        reader.tuple.map((value) => (value === null ? null : [value])),
      );
    // A predicate that reads everything gains nothing from laziness.
    if (reader.skolemised.size === 0 && !reader.tuple.includes(null)) return null;
  } while (reader.advance());

  const cubes = sizes.reduceRight(mergedAlong, [...found.values()]);
  const isRight = (tuple: readonly number[]): boolean =>
    violates(readerOfTuple(tuple)) ===
    cubes.some((cube) => cube.every((values, at) => values?.includes(tuple[at]!) ?? true));
  const isAssumed = [...reader.skolemised].some(
    ([passed, isFirst]) => !isLeadingQuantifier(predicate, passed, isFirst),
  );
  return sampleTuples(sizes).every(isRight) ? { cubes, isAssumed } : null;
};

/** Unites the cubes that differ only in one input. */
const mergedAlong = (cubes: readonly ValueCube[], size: number, at: number): ValueCube[] =>
  [...groupedBy(cubes, (cube) => cube.with(at, null).join(";")).values()].map((group) => {
    const values = new Set(group.flatMap((cube) => cube[at] ?? []));
    const isFree = values.size === size || group.some((cube) => cube[at] === null);
    return group[0]!.with(at, isFree ? null : [...values].toSorted((a, b) => a - b));
  });

/**
 * Draws tuples with which to cross-check the cubes. It favours initial and repeated values, since
 * nearly all uniformly random tuples violate an invariant.
 */
const sampleTuples = (sizes: readonly number[]): readonly (readonly number[])[] => {
  const random = new Random(1);
  return Array.from({ length: SAMPLES }, (_, sample) => {
    const pool = Array.from({ length: 1 + random.below(sizes.length) }, () => random.next());
    if (sample % 2 === 0) pool.push(...pool.map(() => 0));
    return sizes.map((size) => Math.floor(size * pool[random.below(pool.length)]!));
  });
};
