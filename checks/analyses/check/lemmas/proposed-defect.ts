/**
 * Names the error of the model to which a proposed run leads. Goals do not keep their errors, so
 * this calls the model again along each node's path. The result is only shown, and decides nothing.
 */
import { range } from "../../../base/collections.ts";
import { attempt, InvalidModel } from "../../../base/errors.ts";
import { locateRules } from "../../../base/host/host.ts";
import { type Tables, tablesOf } from "../../../engine/states/tables.ts";
import { writtenRecordersOf } from "../../../model/facts/fact-records.ts";
import { type CheckedProperty, readsHistory } from "../../../model/properties/checked-property.ts";
import { observedValues, type Snapshot } from "../../../model/properties/evaluate.ts";
import { isNetworkTimely } from "../../../model/standings.ts";
import { messageEvent } from "../../../semantics/network/events.ts";
import { thrownAtOf } from "../../../semantics/traces/failure.ts";
import { satisfiesWithin } from "../../../semantics/traces/state-bounds.ts";
import type { ProposedPath } from "./proposal.ts";

/** A proposal does not say how often a step is recorded, so its steps are recorded repeatedly. */
const MAX_RECORDINGS = 10_000;

/** @param ofGraphs the tables of the local graphs, in which the paths' events are interned. */
export const describeProposedDefect = (
  ofGraphs: Tables,
  properties: readonly CheckedProperty[],
  paths: readonly ProposedPath[],
): string => {
  const calls = callModelAlong(ofGraphs, properties, paths);
  for (let callee: object | null = null; ;) {
    const next = attempt(() => calls.next());
    if (next instanceof InvalidModel) return defectText(next, callee);
    if (next.done === true) return "a recorder, an observation or within may fail";
    callee = next.value;
  }
};

const defectText = (error: InvalidModel, callee: object | null): string => {
  const { rule, field, message } = error;
  const source = thrownAtOf(error).thrownAt ?? (callee && locateRules([callee])[0]);
  return `${rule}${source ? ` (${source})` : ""} may fail${field ? ` at ${field}` : ""} (${message})`;
};

/**
 * Calls the model's functions along the paths. Before each call it yields the function, or null if
 * that is not known, so that the caller can name the function that has thrown.
 * @throws InvalidModel
 */
function* callModelAlong(
  ofGraphs: Tables,
  properties: readonly CheckedProperty[],
  paths: readonly ProposedPath[],
): Generator<object | null, void> {
  const { instance } = ofGraphs;
  const tables = tablesOf(instance, readsHistory(instance, properties));
  const messages = range(ofGraphs.envelopes.size).map((message) =>
    tables.envelopes.internKey(ofGraphs.envelopes.key(message)),
  );

  const taken: { step: number; recorder: object | null }[] = [];
  for (const { node, steps } of paths)
    for (const { state, event, choice } of steps) {
      const { rule, written, tag } = ofGraphs.steps.handler(node, event);
      yield written ?? rule;
      const local = tables.steps.internState(node.index, state);
      const step = tables.steps
        .outcomes(
          node.index,
          local,
          (event & 1) === 0 ? messageEvent(messages[event >> 1]!) : event,
        )
        .find((outcome) => tables.steps.choice(outcome) === choice);
      const recorders = writtenRecordersOf(instance.model)[node.role];
      const recorder = (typeof recorders === "object" ? recorders[tag] : recorders) ?? null;
      if (step !== undefined && tables.history.hasRecorder(step)) taken.push({ step, recorder });
    }

  yield null;
  const snapshot = lastSnapshotOf(tables, paths);
  satisfiesWithin(snapshot);
  for (const { definition } of properties) observedValues(snapshot, definition.observation);

  for (let count = 0, history = 0; taken.length > 0 && count < MAX_RECORDINGS; count++) {
    const { step, recorder } = taken[count % taken.length]!;
    yield recorder;
    history = tables.history.after(history, step);
  }

  yield null;
  tables.obsolete.verify(null);
}

const lastSnapshotOf = (
  { instance, history }: Tables,
  paths: readonly ProposedPath[],
): Snapshot => {
  const states: object[] = [];
  for (const { node, last } of paths) if (last !== null) states[node.index] = last;
  return {
    instance,
    states,
    history: history.isKept ? history.value(0) : undefined,
    isUp: () => true,
    isLoyal: (node) => node in states,
    isInboxEmpty: () => true,
    isTimely: isNetworkTimely(instance),
    isQuiescent: () => false,
    isDeadlocked: () => false,
  };
};
