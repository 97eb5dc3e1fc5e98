/**
 * Global steps are the actions that change several nodes but run no rule: time passing, clock
 * drift, the network stabilising, and a connection breaking. These functions work on unpacked state
 * vectors, and leave it to the caller to check and charge the action's budget.
 */
import { kindOf, subjectOf } from "../../semantics/actions.ts";
import { canBreak } from "../../semantics/network/connections.ts";
import type { Tables } from "./tables.ts";

export const isGlobalStepEnabled = (
  { instance, cells, time, envelopes }: Tables,
  columns: readonly number[],
  action: number,
): boolean => {
  const kind = kindOf(action);
  const subject = subjectOf(action);
  if (kind === "elapse") return time.mayElapse(columns, subject / instance.time!.scale);
  if (kind === "drift") return time.mayDrift(columns, subject);
  if (kind === "stabilise") return true;

  const inboxAt = (end: number) => cells[end]!.messagesOf(columns[end]!);
  return canBreak(instance.connections[subject]!.ends, inboxAt, envelopes);
};

/**
 * Takes a global step, by updating the state vector `columns` in place. The action must be enabled.
 */
export const takeGlobalStep = (
  { instance, cells, time }: Tables,
  columns: number[],
  action: number,
): void => {
  const kind = kindOf(action);
  const subject = subjectOf(action);
  if (kind === "elapse") return time.elapse(columns, subject / instance.time!.scale);
  if (kind === "drift") return time.drift(columns, subject);
  if (kind === "stabilise") {
    for (const [node, table] of cells.entries())
      columns[node] = table.afterStabilising(columns[node]!);
    return;
  }

  const { ends } = instance.connections[subject]!;
  for (const [at, end] of ends.entries())
    columns[end] = cells[end]!.afterDisconnect(columns[end]!, end, ends[1 - at]!);
};
