/** Detects violations that `lossy` may have made spurious, on state vectors. */
import type { CheckedProperty } from "../../model/properties/checked-property.ts";
import type { Snapshot } from "../../model/properties/evaluate.ts";
import { holdsAfterLoss } from "../../semantics/traces/lost-messages.ts";
import { successors } from "../states/path.ts";
import { isSame } from "../states/quiescence.ts";
import type { Tables } from "../states/tables.ts";
import { standingOf, TRAITOR } from "./projections.ts";

/**
 * `holdsAfterLoss` for a state in which a run ends, or through which it cycles. The property must
 * have been evaluated there, which shows whether it reads `inboxEmpty`.
 */
export const seesLostMessages = (
  tables: Tables,
  columns: readonly number[],
  property: CheckedProperty,
): boolean => {
  const { cells, envelopes, observed } = tables;
  if (!envelopes.isLossy || !observed.dependsOnInbox) return false;
  const steps = Array.from(successors(tables, columns), ({ action, columns: after }) => ({
    action,
    changesState: !isSame(columns, after),
  }));
  return holdsAfterLoss(finalSnapshot(tables, columns, property), property, (node) => {
    const inbox = cells[node]!.envelopesIn(cells[node]!.inbox(columns[node]!));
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
    states: cells.map((of, node) =>
      isLoyal(node) ? steps.state(node, of.local(columns[node]!)) : {},
    ),
    history: definition.observation["history"] && history.value(columns[cells.length + 1]!),
    isUp: (node) => cells[node]!.isUp(columns[node]!),
    isLoyal,
    isInboxEmpty: (node) => (standing(node) & 1) !== 0,
    isQuiescent: () => true,
    isDeadlocked: () => true,
  };
};
