/** Tells a quiescent state of a lossy network from one in which a node retransmits for ever. */
import { isLeftToChance } from "./actions.ts";
import type { Transition } from "./fairness.ts";

/**
 * Whether a node repeats a message whose delivery would change the state. Lost messages stay in
 * flight, so that repeating one only seems to change nothing.
 * @param transitions all of a state in which only deliveries and faults change anything.
 */
export const retransmits = (transitions: readonly Transition[]): boolean => {
  const own = transitions.filter(({ action }) => !isLeftToChance(action, true));
  const repeated = new Set(own.flatMap(({ sends }) => sends));
  for (const envelope of repeated)
    for (const { action, changesState, sends } of transitions) {
      if (action.kind !== "deliver" || action.subject !== envelope || action.leaving !== undefined)
        continue;
      if (changesState) return true;
      for (const answer of sends) repeated.add(answer);
    }
  return false;
};
