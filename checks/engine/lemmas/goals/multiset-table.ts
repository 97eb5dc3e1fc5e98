/**
 * The goals of a predicate that ignores the order of nodes. Its truth table needs a row only for
 * each multiset of values: twelve nodes with four values have 455 multisets, but 16 million tuples.
 *
 * A goal is a minimal multiset that violates the predicate whatever the other nodes hold. For
 * `server.filter(isLeader).length <= 1`, the only goal is that at least two nodes end as leaders.
 */
import { range } from "../../../base/collections.ts";
import { combinations } from "../../../base/combinatorics.ts";
import { textOf } from "../../../model/observed.ts";
import type { AtomCondition, GoalContext, ObservedInput } from "./goal-context.ts";

/** The limit on a table's rows. Rows that give values to only some of the nodes count too. */
const MAX_MULTISETS = 400_000;

/** Inputs of one role that have the same values, which the group numbers from 0 to `size - 1`. */
interface Group {
  readonly size: number;
  /** Each input's position, and its own index for each of the group's values. */
  readonly members: readonly { readonly at: number; readonly indices: readonly number[] }[];
}

/** For each group, the sorted values of some or all of its members. */
type Row = readonly (readonly number[])[];

const groupsOf = (inputs: readonly ObservedInput[]): readonly Group[] => {
  const all = inputs.map(({ name, values }, at) => {
    const texts = values.map(textOf);
    const indices = range(texts.length).toSorted((a, b) => (texts[a]! < texts[b]! ? -1 : 1));
    return { at, indices, key: `${name} ${texts.toSorted().join()}` };
  });
  const groups = Map.groupBy(all, ({ key }) => key).values();
  return [...groups].map((members) => ({ members, size: members[0]!.indices.length }));
};

const multisetsOf = (values: readonly number[], length: number): readonly number[][] =>
  length === 0
    ? [[]]
    : values.flatMap((value, at) =>
        multisetsOf(values.slice(at), length - 1).map((rest) => [value, ...rest]),
      );

const withValue = (row: Row, group: number, value: number): Row =>
  row.with(
    group,
    [...row[group]!, value].toSorted((a, b) => a - b),
  );

const withoutValue = (row: Row, group: number, value: number): Row =>
  row.with(group, row[group]!.toSpliced(row[group]!.indexOf(value), 1));

export class MultisetTable {
  readonly #context: GoalContext;
  readonly #inputs: readonly ObservedInput[];
  readonly #violates: (tuple: readonly number[]) => boolean;
  readonly #groups: readonly Group[];
  /** For each group, the classes of values that the predicate does not distinguish. */
  readonly #classes: number[][][];
  readonly #known = new Map<string, boolean>();

  constructor(
    context: GoalContext,
    inputs: readonly ObservedInput[],
    violates: (tuple: readonly number[]) => boolean,
  ) {
    this.#context = context;
    this.#inputs = inputs;
    this.#violates = violates;
    this.#groups = groupsOf(inputs);
    this.#classes = this.#groups.map(({ size }) => range(size).map((value) => [value]));
  }

  get isTooLarge(): boolean {
    let count = 1;
    for (const { size, members } of this.#groups)
      for (let taken = 1; taken <= members.length; taken++) count *= (size + taken) / taken;
    return count > MAX_MULTISETS;
  }

  /** Whether a tuple of values violates the predicate, by the row of its multiset. */
  isViolatedBy(tuple: readonly number[]): boolean {
    return this.#mustViolate(
      this.#groups.map(({ members }) =>
        members.map(({ at, indices }) => indices.indexOf(tuple[at]!)).toSorted((a, b) => a - b),
      ),
    );
  }

  /** Lists the ways to violate the predicate, each as conditions that then hold together. */
  *violations(): Generator<readonly AtomCondition[]> {
    for (const group of this.#groups.keys()) this.#mergeValues(group);

    for (const row of this.#rows((_, members) => range(members + 1))) {
      const canShrink = (values: readonly number[], group: number): boolean =>
        values.some((value) => this.#mustViolate(withoutValue(row, group, value)));
      if (this.#mustViolate(row) && !row.some(canShrink))
        yield row.flatMap((values, group) => this.#conditionsOf(group, values));
    }
  }

  /**
   * Lists rows, using only one of any values that the predicate does not distinguish.
   * @param lengthsOf returns the numbers of a group's members to which a row may give values.
   */
  #rows(lengthsOf: (group: number, members: number) => readonly number[]): readonly Row[] {
    const choices = this.#groups.map(({ members }, group) => {
      const values = this.#classes[group]!.map(([first]) => first!);
      return lengthsOf(group, members.length).flatMap((length) => multisetsOf(values, length));
    });
    return [...combinations(choices)];
  }

  #mergeValues(group: number): void {
    const others = this.#rows((other, members) => [other === group ? members - 1 : members]);
    const columnOf = (value: number): string =>
      others.map((row) => Number(this.#mustViolate(withValue(row, group, value)))).join("");
    const classes = Map.groupBy(range(this.#groups[group]!.size), columnOf).values();
    this.#classes[group] = [...classes].map((values) => [...values]);
  }

  /** Whether a row violates the predicate, whatever the members that it leaves out hold. */
  #mustViolate(row: Row): boolean {
    return this.#known.getOrInsertComputed(row.join(";"), () => {
      if (this.#known.size % 1024 === 0) this.#context.poll();
      const open = this.#groups.findIndex(({ members }, at) => row[at]!.length < members.length);
      if (open >= 0)
        return this.#classes[open]!.every(([value]) =>
          this.#mustViolate(withValue(row, open, value!)),
        );

      const tuple = this.#inputs.map(() => 0);
      for (const [group, { members }] of this.#groups.entries())
        for (const [rank, { at, indices }] of members.entries())
          tuple[at] = indices[row[group]![rank]!]!;
      return this.#violates(tuple);
    });
  }

  /**
   * Turns a multiset into conditions on the final state. For a, a, b, at least two of the group's
   * members have a value equivalent to a, and at least one has a value equivalent to b.
   */
  #conditionsOf(group: number, values: readonly number[]): readonly AtomCondition[] {
    return this.#classes[group]!.flatMap((merged) => {
      const count = values.filter((value) => value === merged[0]).length;
      if (count === 0) return [];

      const conditions = this.#groups[group]!.members.map(({ at, indices }) =>
        this.#inputs[at]!.conditionOf(merged.map((value) => indices[value]!)),
      );
      // In a group of several nodes, each node's condition is a single atom, so `atLeast` can count them.
      if (conditions.length === 1) return conditions;
      return [[[this.#context.facts.atLeast(count, conditions.flat(2))]]];
    });
  }
}
