/**
 * Decides whether a run can end in a state. A state is quiescent if no action changes it, and a
 * deadlock if no action is enabled at all. Both ignore the actions that need never happen: faults,
 * deliveries in a lossy network, and the steps of traitors.
 */
import { areEqual } from "../../base/collections.ts";
import {
  type Action,
  isOptional,
  isOptionalAction,
  type EncodedKind,
  kindOf,
  subjectOf,
} from "../../semantics/actions.ts";
import { retransmits } from "../../semantics/fairness.ts";
import { ENTRIES_END, listEntries, NEXT_LIST } from "../store/entries.ts";
import { isEnabled, sendsOf, type Successor, successors } from "./successors.ts";
import { type Tables, traitorsInState } from "./tables.ts";

/**
 * Whether no action changes a state, apart from faults, lossy deliveries and traitors' steps.
 * @param next all successors of the state.
 */
export const isQuiescent = (
  tables: Tables,
  columns: readonly number[],
  next: readonly Successor[],
): boolean => {
  const isTraitorAction = traitorActionTest(tables, columns);
  return next.every(
    ({ action, columns: after }) =>
      isOptionalAction(action, tables.envelopes) ||
      isTraitorAction(action) ||
      areEqual(columns, after),
  );
};

/**
 * Whether a node is still resending a message, although no step changes the state. The reduction
 * `lossy` leaves lost messages in flight, so a resent copy adds nothing, and the state would
 * wrongly look like the end of a run.
 */
export const isRetransmitting = (tables: Tables, from: readonly number[]): boolean => {
  if (!tables.envelopes.isLossy) return false;

  const isTraitorAction = traitorActionTest(tables, from);
  return retransmits(
    Array.from(successors(tables, from), ({ action, columns, entry }) => ({
      action,
      changesState: !areEqual(from, columns),
      sends: sendsOf(tables, from, entry),
    })).filter(({ action }) => !isTraitorAction(action)),
  );
};

/** Whether a run may end in a state: it is quiescent, or the last synchronous round is over. */
export const mayEndIn = (
  tables: Tables,
  columns: readonly number[],
  next: readonly Successor[],
): boolean => (tables.instance.inRounds ? next.length === 0 : isQuiescent(tables, columns, next));

/**
 * Returns a predicate for traitors' own steps, and for deliveries or discards of their messages.
 */
export const traitorActionTest = (
  tables: Tables,
  columns: readonly number[],
): ((action: Pick<Action, "node" | "subject"> & { readonly kind: EncodedKind }) => boolean) => {
  const traitors = traitorsInState(tables, columns);
  return ({ kind, node, subject }) =>
    traitors.has(node) ||
    ((kind === "deliver" || kind === "discard") && traitors.has(tables.envelopes.sender(subject)));
};

/**
 * Whether no action is enabled in a state, apart from faults, lossy deliveries and traitors' steps.
 */
export const isDeadlock = (tables: Tables, columns: readonly number[]): boolean => {
  // In rounds, the turn of a traitor's shadow passes the token on, so the run has not ended.
  if (tables.instance.inRounds) return [...successors(tables, columns)].length === 0;

  const { lists, envelopes } = tables;
  const isTraitorAction = traitorActionTest(tables, columns);
  for (let place = 0; place < lists.pool.firsts.length; place++) {
    const node = lists.columnOf(place);
    const preventsDeadlock = (action: number): boolean => {
      const kind = kindOf(action);
      const subject = subjectOf(action);
      return !isOptional(kind, subject, envelopes) && !isTraitorAction({ kind, node, subject });
    };

    const start = lists.listAt(place, columns);
    const { words } = lists.pool;
    for (const entry of listEntries(words, start))
      if (preventsDeadlock(entry.action) && isEnabled(tables, columns, entry)) return false;

    // The memoised transition list ends with the actions that change nothing. They are enabled too,
    // and so can rule out a deadlock.
    for (let at = words[start + ENTRIES_END]!; at < words[start + NEXT_LIST]!; at += 2)
      if (words[at]! >= 0 && preventsDeadlock(words[at]!)) return false;
  }
  return true;
};
