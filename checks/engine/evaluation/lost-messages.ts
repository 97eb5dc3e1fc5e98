/**
 * Detects violations that may be artefacts of the `lossy` network, which models a lost message as a
 * message that stays in its inbox. A property that reads `inboxEmpty` can see the difference. This
 * file adapts the interpreter's test, `holdsAfterLoss`, to the engine's state vectors.
 */
import { areEqual } from "../../base/collections.ts";
import type { CheckedProperty } from "../../model/properties/checked-property.ts";
import type { Snapshot } from "../../model/properties/evaluate.ts";
import { isNetworkTimely } from "../../model/standings.ts";
import { holdsAfterLoss } from "../../semantics/traces/lost-messages.ts";
import { successors } from "../states/successors.ts";
import type { Tables } from "../states/tables.ts";
import { standingOf, TRAITOR } from "./projections.ts";

/**
 * Whether a violation may be a false alarm caused by the `lossy` network. That network models a
 * lost message by leaving it in the inbox forever, so `inboxEmpty` is false where it should be
 * true. Returns true if the property might hold with the lost messages removed.
 * Evaluate the property on the state first: only that reveals whether it reads `inboxEmpty`.
 * @param columns a state in which a run ends, or which it revisits forever.
 */
export const vectorSeesLostMessages = (
  tables: Tables,
  columns: readonly number[],
  property: CheckedProperty,
): boolean => {
  const { cells, envelopes, observed } = tables;
  if (!envelopes.isLossy || !observed.dependsOnInbox) return false;

  const steps = Array.from(successors(tables, columns), ({ action, columns: after }) => ({
    action,
    changesState: !areEqual(columns, after),
  }));
  return holdsAfterLoss(finalSnapshot(tables, columns, property), property, (node) => {
    const inbox = cells[node]!.messagesOf(columns[node]!);
    return {
      tags: Array.from(inbox, (sent) => envelopes.type(sent).tag),
      steps: steps.filter(({ action }) => action.node === node),
    };
  });
};

const finalSnapshot = (
  tables: Tables,
  columns: readonly number[],
  { definition }: CheckedProperty,
): Snapshot => {
  const { instance, cells, steps, history } = tables;
  const standing = (node: number): number => standingOf(tables, node, columns[node]!);
  const isLoyal = (node: number): boolean => standing(node) !== TRAITOR;
  return {
    instance,
    states: cells.map((table, node) =>
      isLoyal(node) ? steps.state(node, table.local(columns[node]!)) : {},
    ),
    history: definition.observation["history"] && history.value(columns[cells.length + 1]!),
    isUp: (node) => cells[node]!.isUp(columns[node]!),
    isLoyal,
    isInboxEmpty: (node) => (standing(node) & 1) !== 0,
    isTimely: isNetworkTimely(
      instance,
      cells.some((table, node) => table.hasStabilised(columns[node]!)),
    ),
    isQuiescent: () => true,
    isDeadlocked: () => true,
  };
};
