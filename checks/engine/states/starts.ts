/** Enumerates the initial states as state vectors, sorted by their canonical encoding. */
import type { Outcome } from "../../../models/language/protocol.ts";
import { compareLists, distinctBy } from "../../base/collections.ts";
import { InvalidModel } from "../../base/errors.ts";
import { withSchemaErrors } from "../../model/apply.ts";
import { allowedStarts, initialOutcomes } from "../../model/initial.ts";
import { compareBytes } from "../../model/schema/bytes.ts";
import { envelopesOf } from "../../model/sends.ts";
import type { Action } from "../../semantics/actions.ts";
import { charge, RULE_COST } from "../memos/work-meter.ts";
import type { Tables } from "./tables.ts";

/** A state from which a search starts. */
export interface Start {
  readonly columns: readonly number[];
  /**
   * Each node's initial state and first messages. The entry of a traitor is arbitrary if the search
   * does not track traitors' states.
   */
  readonly outcomes: readonly Outcome<object>[];
  /** The node indices of the traitors, ascending. */
  readonly traitors: readonly number[];
  /** If the search starts at the end of a saved trace, that trace's actions; otherwise empty. */
  readonly past: readonly Action[];
  /** Sort key: the traitors, then the canonical bytes of each node's state and inbox. */
  readonly key: readonly Uint8Array[];
}

/**
 * Yields every combination of initial node states and traitor sets, possibly with duplicates.
 * @throws InvalidModel if the model's `initially` rejects them all.
 */
export function* startsOf(tables: Tables): Generator<Start> {
  const { cells } = tables;
  const choices = initialOutcomes(tables.instance);
  let hasStart = false;
  for (const coalition of tables.coalitions.keys()) {
    // If the search does not track a traitor's state, one of its initial states is enough. The
    // exception is a model with `initially`, a filter on global initial states, which may read the
    // traitor's state too.
    const isUnconstrained = tables.instance.model.initially === undefined;
    const candidates = choices.map((nodeChoices, node) =>
      isUnconstrained && cells[node]!.isStateless(coalition)
        ? nodeChoices.slice(0, 1)
        : nodeChoices,
    );
    for (const outcomes of allowedStarts(tables.instance, candidates)) {
      hasStart = true;
      yield startFrom(tables, coalition, outcomes);
    }
  }
  if (!hasStart)
    throw new InvalidModel("no combination of initial states satisfies it", { rule: "initially" });
}

/** Builds the initial state for a set of traitors, with the nodes' first sends in the inboxes. */
export const startFrom = (
  tables: Tables,
  coalition: number,
  outcomes: readonly Outcome<object>[],
): Start => {
  const { instance, envelopes, environment, steps, cells, coalitions, turns, learning } = tables;
  const hasState = cells.map((table) => !table.isStateless(coalition));
  const locations = instance.nodes.map(({ role }) => ({ rule: `initial.${role}` }));
  const columns = instance.nodes.map(({ index }) => {
    if (!hasState[index]) return cells[index]!.intern(0, 0, false, coalition);
    const intern = () => steps.internState(index, outcomes[index]!.state);
    const local = withSchemaErrors("state", locations[index]!, intern);
    return cells[index]!.intern(local, 0, !instance.nodes[index]!.startsDown, coalition);
  });

  const sent = instance.nodes
    .filter(({ index }) => hasState[index])
    .flatMap(({ index }) =>
      envelopesOf(instance, envelopes.intern, index, outcomes[index]!, locations[index]!),
    );
  const learnt = learning.from(coalitions[coalition]!, sent);
  // In synchronous rounds, inboxes also hold two things that are not real messages: the signatures
  // that traitors know, and a token that marks the node which acts next.
  const pseudoMessages = instance.inRounds ? [...learnt, turns.firstToken(coalition)] : [];
  for (const envelope of [
    ...tables.forwarding.with(coalitions[coalition]!, sent),
    ...pseudoMessages,
  ]) {
    const to = envelopes.receiver(envelope);
    columns[to] = cells[to]!.send(columns[to]!, envelope);
  }

  const nodeKeys = columns.flatMap((cell, node) =>
    hasState[node] ? sortKeyOf(tables, node, cell) : [],
  );
  const traitors = [...coalitions[coalition]!];
  const key = [Uint8Array.from(traitors), ...nodeKeys];
  const environmentId = environment.learn(0, instance.inRounds ? [] : learnt);
  return { columns: [...columns, environmentId, 0], outcomes, traitors, past: [], key };
};

const sortKeyOf = (tables: Tables, node: number, cell: number): readonly Uint8Array[] => {
  const { envelopes, steps } = tables;
  const cells = tables.cells[node]!;
  const inbox = [...cells.messagesOf(cell)];
  const state = steps.stateBytes(node, cells.local(cell));
  const parts = [state, Uint8Array.of(inbox.length), ...inbox.map((sent) => envelopes.key(sent))];
  return parts.map((bytes) => bytes.slice());
};

export const sortStarts = (starts: Iterable<Start>): readonly Start[] =>
  [...starts].toSorted((a, b) => compareLists(a.key, b.key, compareBytes));

/**
 * Returns all distinct initial states, in canonical order.
 * @throws Interrupted if it runs within a search that reaches its time or memory limit.
 */
export const distinctStarts = (tables: Tables): readonly Start[] => {
  const identityOf = ({ columns }: Start): string => {
    charge(RULE_COST * columns.length);
    return columns.join();
  };
  return sortStarts(distinctBy(startsOf(tables), identityOf));
};
