/**
 * Builds the case analysis that `scenes` prints for a correct Byzantine Generals protocol. It
 * groups all runs into a few symmetry classes, or cases: two runs are equivalent if their traitors,
 * commander's order and votes are equal under a permutation of same-role nodes and of the orders.
 */
import type { Observed, Scenes } from "../../../models/language/protocol.ts";
import { orders } from "../../base/combinatorics.ts";
import { InvalidModel } from "../../base/errors.ts";
import { isRecord } from "../../base/values.ts";
import { ABSENT } from "../../engine/evaluation/projections.ts";
import type { Search } from "../../engine/search/search.ts";
import { traitorsInState, type Tables } from "../../engine/states/tables.ts";
import type { Instance } from "../../model/instance.ts";
import { symmetryClasses, countPermutations } from "../../model/instance/permutations.ts";
import { textOf } from "../../model/observed.ts";
import { describeValue, print } from "../../model/schema/print.ts";
import { toJson, toJsonRecord } from "../../model/schema/to-json.ts";
import type { Case } from "../../results/scenes-report.ts";
import { observedNodes, type SceneTable, observers } from "./scene-table.ts";

/** The maximum number of symmetry classes of runs to list; more would be unreadable. */
const MAX_CASES = 12;
/**
 * Byzantine Generals runs are grouped into cases by trying every way to permute the nodes and the
 * commander's orders (attack, retreat). With more permutations than this, no cases are listed.
 */
const MAX_PERMUTATIONS = 720;
/** The maximum number of runs to classify by symmetry. Each run's outcome is kept as a string. */
const MAX_RUNS = 10_000;

/**
 * Groups the runs of a Byzantine Generals protocol into cases, and returns one example of each.
 * Runs are one case if they differ only by swapping nodes of a role, or swapping attack and
 * retreat. The examples preferably have the highest-numbered nodes as traitors.
 * @param rows the final states of all runs.
 * @returns null if there are too many runs, cases or permutations.
 */
export const casesOf = (
  { tables, found }: Search,
  table: SceneTable,
  vote: Vote,
  rows: readonly number[],
): readonly Case[] | null => {
  if (rows.length > MAX_RUNS) return null;

  const outcomeOf = outcomeReader(tables, table, vote);
  const runs = Map.groupBy(
    rows.map((row) => outcomeOf(found.columns(row))),
    textOf,
  );
  const permutations = permutationsIn(tables.instance, [...runs.values()].flat());
  if (permutations === null) return null;

  const classified = new Set<string>();
  const cases: (readonly [rank: string, Case])[] = [];
  for (const [text, [outcome]] of runs) {
    if (classified.has(text)) continue;
    if (cases.length === MAX_CASES) return null;

    const orbit = imagesOf(outcome!, permutations).filter(([image]) => runs.has(image));
    for (const [image] of orbit) classified.add(image);
    const count = orbit.reduce((sum, [image]) => sum + runs.get(image)!.length, 0);

    const ranked = orbit.map(([, image]) => [rankOf(tables.instance, image), image] as const);
    const [rank, best] = ranked.toSorted(byRank)[0]!;
    cases.push([rank, caseOf(tables.instance, best, count)]);
  }
  return cases.toSorted(byRank).map(([, representative]) => representative);
};

const byRank = ([a]: readonly [string, unknown], [b]: readonly [string, unknown]): number =>
  a < b ? -1 : 1;

/**
 * Sort key for Byzantine Generals runs: first those with a loyal commander, and among them those in
 * which the last nodes are the traitors, as in textbooks.
 */
const rankOf = ({ nodes }: Instance, { traitors, order, votes }: RunOutcome): string => {
  const loyalties = nodes.map(({ id }) => (traitors.has(id) ? 1 : 0)).join("");
  return [order === null ? 1 : 0, textOf(order), loyalties, textOf(votes)].join(" ");
};

/** A permutation of node ids and of the commander's possible orders, such as attack and retreat. */
type Permutation = ReadonlyMap<Observed, Observed>;

/**
 * Returns every way to permute both the interchangeable nodes and the values that a commander of
 * Byzantine Generals can order, such as attack and retreat. Returns null if there are too many.
 */
const permutationsIn = (instance: Instance, outcomes: readonly RunOutcome[]) => {
  const givenOrders = new Set(outcomes.flatMap(({ order }) => order));
  const groups: readonly (readonly Observed[])[] = [
    ...symmetryClasses(instance).map((nodes) => nodes.map(({ id }) => id)),
    [...givenOrders].filter((order) => order !== null && typeof order !== "object"),
  ];
  if (countPermutations(groups) > MAX_PERMUTATIONS) return null;

  const extend = (known: readonly Permutation[], group: readonly Observed[]) =>
    orders(group).flatMap((others) => {
      const pairs = group.map((name, at) => [name, others[at]!] as const);
      return known.map((permutation): Permutation => new Map([...permutation, ...pairs]));
    });
  return groups.reduce(extend, [new Map()]);
};

/**
 * Applies each permutation, such as swapping two nodes or swapping attack and retreat, to a run's
 * outcome. Returns the distinct results as pairs of a string key and an outcome. Not every result
 * occurs in a real run: if ties are decided as retreat, a swap gives a tie that is decided as
 * attack.
 */
const imagesOf = (outcome: RunOutcome, permutations: readonly Permutation[]) => {
  const images = permutations.map((permutation) => permute(outcome, permutation) as RunOutcome);
  return [...new Map(images.map((image) => [textOf(image), image]))];
};

/** Applies a permutation to all names in a value, including field names. */
const permute = (value: Observed, names: Permutation): Observed => {
  const rename = (part: Observed): Observed => permute(part, names);
  if (Array.isArray(value)) return value.map(rename);
  if (value instanceof Set) return new Set([...value].map(rename));
  if (value instanceof Map)
    return new Map([...value].map(([key, item]) => [rename(key), rename(item)]));
  if (typeof value !== "object" || value === null) return names.get(value) ?? value;
  const fields = Object.entries(value).map(([name, field]) => [rename(name), rename(field)]);
  return Object.fromEntries(fields) as Observed;
};

const caseOf = ({ nodes }: Instance, outcome: RunOutcome, runs: number): Case => {
  const { traitors, order, votes } = outcome;
  const ids: readonly string[] = nodes.map(({ id }) => id);
  /** Returns a record's entries, sorted by node index. */
  const inOrder = <T>(record: Readonly<Record<string, T>>): readonly (readonly [string, T])[] =>
    Object.entries(record).toSorted(([a], [b]) => ids.indexOf(a) - ids.indexOf(b));
  const tallies = inOrder(votes).map(([id, { counts, decides }]) => {
    const counted = toJsonRecord(Object.fromEntries(inOrder(counts)));
    return [id, { counts: counted, decides: toJson(decides) }] as const;
  });
  return {
    runs,
    traitors: ids.filter((id) => traitors.has(id)),
    order: orderText(order),
    votes: Object.fromEntries(tallies),
  };
};

export const orderText = (order: Observed): string | null =>
  order === null || typeof order === "string" ? order : print(order);

type Vote = Required<Scenes>["vote"];

/**
 * A summary of a finished Byzantine Generals run: the ids of the traitors, what the commander
 * ordered, and by node id the votes that each node counted and its decision.
 */
type RunOutcome = {
  readonly traitors: ReadonlySet<string>;
  /**
   * What the commander of the Byzantine Generals ordered, such as attack; null if a commander is a
   * traitor.
   */
  readonly order: Observed;
  readonly votes: Readonly<Record<string, ObservedBallot>>;
};

type ObservedBallot = {
  readonly counts: Readonly<Record<string, Observed>>;
  readonly decides: Observed;
};

/** Returns a function that reads the traitors, commander's order and votes from a final state. */
const outcomeReader = (tables: Tables, table: SceneTable, vote: Vote) => {
  const { instance } = tables;
  const observersOf = (part: keyof Vote) =>
    observers(tables, observedNodes(instance, vote[part], `vote.${part}`), vote[part]);
  const counts = observersOf("counts");
  const decisions = observersOf("decides");
  const orderIn = table.orderReader(tables);
  return (columns: readonly number[]): RunOutcome => {
    const order = orderIn(columns);
    const votes = counts.flatMap(({ id, see }) => {
      const seen = see(columns);
      if (seen === ABSENT) return [];
      const decides = decisions.find((observer) => observer.id === id)?.see(columns) ?? null;
      return [[id, { counts: votesBySender(seen), decides }] as const];
    });
    return {
      traitors: new Set([...traitorsInState(tables, columns)].map((at) => instance.nodes[at]!.id)),
      order,
      votes: Object.fromEntries(votes),
    };
  };
};

/**
 * Converts the result of a model's `scenes.vote.counts` to a plain object from sender to vote.
 * @throws InvalidModel if the result is neither a record nor a map.
 */
export const votesBySender = (counts: Observed): ObservedBallot["counts"] => {
  if (counts instanceof Map) return Object.fromEntries(counts) as ObservedBallot["counts"];
  if (isRecord(counts)) return counts;
  throw new InvalidModel(
    `it returns ${describeValue(counts)}: expected a record, or a map, from nodes to their votes`,
    { rule: "scenes.vote.counts" },
  );
};
