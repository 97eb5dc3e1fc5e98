/**
 * Extracts the outcome of a finished run: the traitors, the commander's order, and the votes of
 * loyal nodes.
 */
import type { Observation, Observed, Scenes } from "../../../models/language/protocol.ts";
import { InvalidModel } from "../../base/errors.ts";
import { isRecord } from "../../base/values.ts";
import { ABSENT, nodeProjection } from "../../engine/evaluation/projections.ts";
import { traitorsOf, type Tables } from "../../engine/states/tables.ts";
import type { Node } from "../../model/instance.ts";
import type { ObserveFunction } from "../../model/observed.ts";
import { described } from "../../model/schema/print.ts";
import { observed, type SceneTable } from "./scene-table.ts";

export type Vote = Required<Scenes>["vote"];

/** The traitors, commander's order and votes of a finished run, with nodes identified by id. */
export type RunOutcome = {
  readonly traitors: ReadonlySet<string>;
  /** The commander's order; null if a commander is a traitor. */
  readonly order: Observed;
  readonly votes: Readonly<Record<string, ObservedBallot>>;
};

type ObservedBallot = {
  readonly counts: Readonly<Record<string, Observed>>;
  readonly decides: Observed;
};

/** Returns a function that reads the traitors, commander's order and votes from a final state. */
export const outcomeReader = (tables: Tables, { givers, scenes }: SceneTable, vote: Vote) => {
  const { instance } = tables;
  const orders = lookAt(tables, givers, scenes.order);
  const counts = lookAt(tables, observed(instance, vote.counts, "vote.counts"), vote.counts);
  const decisions = lookAt(tables, observed(instance, vote.decides, "vote.decides"), vote.decides);
  return (columns: readonly number[]): RunOutcome => {
    const given = orders.map(({ see }) => see(columns));
    const votes = counts.flatMap(({ id, see }) => {
      const seen = see(columns);
      if (seen === ABSENT) return [];
      const decides = decisions.find((one) => one.id === id)?.see(columns) ?? null;
      return [[id, { counts: recordOf(seen), decides }] as const];
    });
    return {
      traitors: new Set([...traitorsOf(tables, columns)].map((at) => instance.nodes[at]!.id)),
      order: given.includes(ABSENT) ? null : given.length === 1 ? given[0]! : given,
      votes: Object.fromEntries(votes),
    };
  };
};

const lookAt = (tables: Tables, nodes: readonly Node[], of: Observation) =>
  nodes.map(({ index, id, role }) => {
    const projection = nodeProjection(tables, index, of[role] as ObserveFunction);
    const see = (columns: readonly number[]): Observed =>
      projection.values[projection.idOf(columns[projection.column]!)]!;
    return { id, see };
  });

/** @throws InvalidModel if the votes are neither a record nor a map. */
const recordOf = (counts: Observed): ObservedBallot["counts"] => {
  if (counts instanceof Map) return Object.fromEntries(counts) as ObservedBallot["counts"];
  if (isRecord(counts)) return counts;
  throw new InvalidModel(
    `it returns ${described(counts)}: expected a record, or a map, from nodes to their votes`,
    { rule: "scenes.vote.counts" },
  );
};
