/**
 * Compares what the nodes of a surviving mutant do with what the correct nodes do. Messages in flight
 * are left out, so a mutant that only sends more or fewer copies makes no difference.
 */
import { cached, range, reachableFrom } from "../../base/collections.ts";
import { listed, truncated } from "../../base/text.ts";
import { isCompound } from "../../base/values.ts";
import type { CheckingSearch } from "../../engine/search/checking-search.ts";
import { mayEndIn } from "../../engine/states/quiescence.ts";
import { successors } from "../../engine/states/successors.ts";
import { print } from "../../model/schema/print.ts";
import { toJsonRecord } from "../../model/schema/to-json.ts";
import type { Json } from "../../results/report.ts";

/** The value of one field of one node. */
interface Assignment {
  readonly role: string;
  readonly field: string;
  readonly value: Json;
  /** Such as `server1.term = 2`. */
  readonly text: string;
}

/** The fields of one node. A traitor has none. */
type NodeState = readonly Assignment[];

/** Combinations of node states, each with one entry for every node. */
type Combinations = readonly (readonly NodeState[])[];

export interface Behaviour {
  /** The combinations that a search has reached, the shallowest first. */
  readonly states: Combinations;
  /** Returns the combinations in which a run may end. That takes about as long as the search did. */
  readonly ends: () => Combinations;
  /** The changes that rules have made to the state of one node. */
  readonly moves: readonly (readonly [before: NodeState, after: NodeState])[];
}

const TRAITOR: NodeState = [];

export const behaviourOf = ({ found, tables }: CheckingSearch): Behaviour => {
  const { instance, cells, steps } = tables;
  const statesOf = instance.nodes.map(({ id, role, index }) =>
    cached((local: number): NodeState =>
      Object.entries(toJsonRecord(steps.state(index, local))).map(([field, value]) => {
        return { role, field, value, text: `${id}.${field} = ${print(value)}` };
      }),
    ),
  );

  const combinationsIn = (rows: readonly number[]): Combinations => {
    const combinations = new Map<string, readonly NodeState[]>();
    for (const row of rows) {
      const columns = found.columns(row);
      const locals = cells.map((table, node) =>
        table.isLoyal(columns[node]!) ? table.local(columns[node]!) : -1,
      );
      combinations.getOrInsertComputed(locals.join(), () =>
        locals.map((local, node) => (local < 0 ? TRAITOR : statesOf[node]!(local))),
      );
    }
    return [...combinations.values()];
  };

  const endsOf = (): Combinations => {
    const outside = new Set(found.outside);
    const mayEnd = (columns: readonly number[]): boolean =>
      mayEndIn(tables, columns, [...successors(tables, columns)]);
    return combinationsIn(
      range(found.size).filter((row) => !outside.has(row) && mayEnd(found.columns(row))),
    );
  };
  let ends: Combinations | undefined;

  const moves = range(steps.size)
    .filter((step) => steps.before(step) !== steps.after(step))
    .map((step) => {
      const stateOf = statesOf[steps.node(step)]!;
      return [stateOf(steps.before(step)), stateOf(steps.after(step))] as const;
    });
  return { states: combinationsIn(range(found.size)), ends: () => (ends ??= endsOf()), moves };
};

const MAX_VALUE_LENGTH = 60;

/**
 * Describes the first combination of node states that only `other` reaches; null if there is none.
 * @param ignored a field that is not compared.
 */
export const newStateIn = (
  other: Combinations,
  known: Combinations,
  ignored?: string,
): string | null => {
  const idOf = numbererOf(ignored);
  const keyOf = (states: readonly NodeState[]): string => states.map(idOf).join();

  const keys = new Set(known.map(keyOf));
  const added = other.find((states) => !keys.has(keyOf(states)));
  if (added === undefined) return null;
  const core = added.flat().filter(({ field }) => field !== ignored);
  return textOf(distinguishing(core, known));
};

/**
 * Describes a step of `other` that takes a node to a state which the correct node cannot reach from
 * there, even in several steps. For example, a term may decrease. Returns null if there is none.
 */
export const newMoveIn = (other: Behaviour, known: Behaviour, ignored?: string): string | null => {
  const idOf = numbererOf(ignored);
  const movesFrom = Map.groupBy(known.moves, ([before]) => idOf(before));
  const directlyAfter = cached((id: number) => [
    ...new Set(movesFrom.get(id)?.map(([, after]) => idOf(after))),
  ]);
  const reachable = cached((id: number) => reachableFrom([id], directlyAfter));
  const isKnown = (from: number, to: number): boolean =>
    directlyAfter(from).includes(to) || reachable(from).has(to);

  const [before, after] = other.moves.find(([from, to]) => !isKnown(idOf(from), idOf(to))) ?? [];
  if (before === undefined || after === undefined) return null;
  const changed = after.filter(({ text }) => before.every((field) => field.text !== text));
  return `from ${textOf(before)} to ${textOf(changed)}`;
};

/** Returns a function that gives equal numbers to node states that differ at most in one field. */
const numbererOf = (ignored: string | undefined) => {
  const ids = new Map<string, number>();
  return cached((state: NodeState) => {
    const texts = state.filter(({ field }) => field !== ignored).map(({ text }) => text);
    return ids.getOrInsertComputed(texts.join(), () => ids.size);
  });
};

const textOf = (fields: NodeState): string =>
  listed(fields.map(({ text }) => truncated(text, MAX_VALUE_LENGTH)));

/** Reduces the fields of a new state to a minimal set whose values no known state has together. */
const distinguishing = (fields: NodeState, known: Combinations): NodeState => {
  const bits = new Map(fields.map(({ text }, at) => [text, 1n << BigInt(at)]));
  const maskOf = cached((state: NodeState) =>
    state.reduce((mask, { text }) => mask | (bits.get(text) ?? 0n), 0n),
  );
  const shared = [
    ...new Set(known.map((states) => states.reduce((all, one) => all | maskOf(one), 0n))),
  ];

  // Long values go first, so that the example is easy to read.
  let kept = maskOf(fields);
  for (const { text } of fields.toSorted((a, b) => b.text.length - a.text.length)) {
    const rest = kept & ~bits.get(text)!;
    if (shared.every((mask) => (mask & rest) !== rest)) kept = rest;
  }
  return fields.filter(({ text }) => (kept & bits.get(text)!) !== 0n);
};

/**
 * Describes a field that no longer changes in `other`, or that never has some flag or phase there;
 * null if there is none. A number or a collection that only has fewer values does not count.
 */
export const lostValueIn = (other: Behaviour, known: Behaviour): string | null => {
  const remaining = valuesByField(other);
  for (const [field, values] of valuesByField(known)) {
    const left = remaining.get(field) ?? new Map<string, Json>();
    const lost = [...values].filter(([text]) => !left.has(text));
    const [phase] = lost.find(([, value]) => !isCompound(value) && typeof value !== "number") ?? [];
    if (lost.length > 0 && left.size === 1) return `${field} never changes`;
    if (phase !== undefined) return `${field} is never ${phase}`;
  }
  return null;
};

/** Maps `role.field` to its values, by their texts. */
const valuesByField = ({ states }: Behaviour): ReadonlyMap<string, ReadonlyMap<string, Json>> => {
  const values = new Map<string, Map<string, Json>>();
  for (const state of new Set(states.flat()))
    for (const { role, field, value } of state)
      values.getOrInsertComputed(`${role}.${field}`, () => new Map()).set(print(value), value);
  return values;
};
