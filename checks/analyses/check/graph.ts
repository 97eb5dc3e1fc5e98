/** Converts the state graph of a small search to plain values for drawing. */
import { eventOf, messageOf } from "../../semantics/traces/counterexample.ts";
import type { Action } from "../../semantics/actions.ts";
import { successors } from "../../engine/states/path.ts";
import type { CheckingSearch } from "../../engine/search/checking-search.ts";
import type { GraphState, GraphTransition, StateGraph } from "../../results/state-graph.ts";
import { toJson } from "../../model/schema/to-json.ts";

/** Returns the state graph: every state that the search found, and the transitions between them. */
export const graphOf = (search: CheckingSearch): StateGraph => {
  const { found, tables } = search;
  const states = Array.from({ length: found.size }, (_, row) => stateOf(search, row));
  const transitions = states.flatMap(({ isOutside }, from) =>
    isOutside
      ? []
      : [...successors(tables, found.columns(from))].flatMap(({ action, columns }) => {
          const to = found.rowOf(columns);
          return to < 0 ? [] : [transitionOf(search, from, to, action)];
        }),
  );
  return { states, transitions };
};

const stateOf = (search: CheckingSearch, row: number): GraphState => {
  const { instance, cells, steps, envelopes, environment } = search.tables;
  const columns = search.found.columns(row);
  const { cut } = environment.value(columns[instance.nodes.length]!);
  const ids = instance.nodes.map(({ id }) => id);
  return {
    isInitial: row < search.found.starts.length,
    isOutside: search.found.isOutside(row),
    settles: [...search.monitor.settled].flatMap(([{ name }, settled]) =>
      settled.row === row && settled.after === null ? [name] : [],
    ),
    nodes: instance.nodes.map(({ id, index }) => {
      const table = cells[index]!;
      const cell = columns[index]!;
      const inbox = [...table.envelopesIn(table.inbox(cell))].filter((it) => !envelopes.isTurn(it));
      return {
        node: id,
        state: toJson(steps.state(index, table.local(cell))),
        up: table.isUp(cell),
        inbox: inbox.map((envelope) => messageOf({ instance, envelopes }, envelope)),
      };
    }),
    cut: ids.flatMap((from, at) =>
      ids.flatMap((to, other) =>
        ((cut >> BigInt(at * ids.length + other)) & 1n) === 1n ? [[from, to] as const] : [],
      ),
    ),
  };
};

const transitionOf = (
  { tables }: CheckingSearch,
  from: number,
  to: number,
  action: Action,
): GraphTransition => {
  const { instance } = tables;
  const { kind, node, subject, leaving } = action;
  const idOf = (index: number): string => instance.nodes[index]!.id;
  const isPartition = kind === "partition" || kind === "one-way";
  const about = isPartition
    ? instance.partitions[subject]!.side.map(idOf).join(", ")
    : (eventOf(tables, action)?.tag ?? null);
  return {
    from,
    to,
    node: node < 0 ? null : idOf(node),
    action: leaving === undefined ? kind : `${kind}, crash`,
    // In the drawn state graph, a node's restart is labelled just "restart", with no detail.
    about: kind === "restart" ? null : about,
  };
};
