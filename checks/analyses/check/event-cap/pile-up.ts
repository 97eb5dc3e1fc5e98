/** Ends a search without the default cap on watch events, once it turns out to need the cap. */
import { range } from "../../../base/collections.ts";
import type { CheckingSearch } from "../../../engine/search/checking-search.ts";
import { type SearchHooks, withTestAtDoubling } from "../../../engine/search/hooks.ts";
import { eventCapOf } from "../../../model/faults/store.ts";
import type { CheckQuestion } from "../options.ts";

export class EventsPileUp extends Error {
  override readonly name = "EventsPileUp";
}

/** Adds a hook that throws `EventsPileUp`, if the check has lifted the cap. */
export const withPileUpCheck = (
  { options: { maxUncappedStates } }: CheckQuestion,
  search: CheckingSearch,
  hooks: SearchHooks,
): SearchHooks => {
  if (maxUncappedStates === undefined) return hooks;

  return withTestAtDoubling(hooks, () => {
    if (search.states > maxUncappedStates && exceedsDefaultCap(search)) throw new EventsPileUp();
  });
};

const exceedsDefaultCap = ({ tables: { cells, envelopes } }: CheckingSearch): boolean => {
  const isEvent = (envelope: number): boolean => envelopes.type(envelope).isWatchEvent === true;
  return cells.some(({ inboxes }) =>
    range(inboxes.size).some(
      (inbox) => inboxes.messages(inbox).filter(isEvent).length > eventCapOf({}),
    ),
  );
};
