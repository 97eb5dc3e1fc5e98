/**
 * Adds the faults of a shared store, such as lost replies, to its message types. A fault is
 * not an action of its own. It is an alternative result of delivering a request to the store, and
 * spends its budget only when that result is chosen.
 */
import type { Context, Model, Scenario } from "../../../models/language/protocol.ts";
import {
  BREAK_WATCH,
  type DeclaredStore,
  DEFAULT_HISTORY,
  lateTag,
  NEXT_PAGE,
  storesOf,
} from "../../../models/language/store-names.ts";
import { lateTagsOf } from "../../../models/language/store-schemas.ts";
import { range } from "../../base/collections.ts";
import { type StoreFault, storeFaultRow } from "../../results/store-faults.ts";
import type { RuleResult } from "../apply.ts";
import type { Budgets } from "../faults/budgets.ts";
import {
  isTransacted,
  lagOf,
  MAX_PAGE_KEYS,
  storeContextOf,
  storePoolOf,
  watchedStoresOf,
} from "../faults/store.ts";
import type { MessageType } from "./node.ts";

/**
 * The rule by which the shared store handles a request, optionally with an injected fault. It
 * returns null if the fault cannot happen in the store's current state.
 */
export type StoreRule = (
  state: object,
  request: object,
  context: Context,
  fault?: StoreFault,
  restarts?: number,
) => RuleResult;

/**
 * Returns the shared store's request types, each with its possible faults (a lost reply, a stale
 * read) in `outcomes`. For each fault it also appends a copy of the request type, whose rule
 * injects the fault. No node sends these copies. They only give faulty and normal deliveries
 * different keys in the memo of rule results.
 */
export const withStoreOutcomes = (
  {
    model,
    scenario,
    budgets,
    storeRevision,
  }: { model: Model; scenario: Scenario; budgets: Budgets; storeRevision?: 1 },
  role: string,
  messages: readonly MessageType[],
): readonly MessageType[] => {
  const store = storesOf(model.vocabulary).find(({ name }) => name === role)!;
  const { staleness, listStaleness } = storeContextOf(model, scenario, role);
  const faultsByTag = new Map(
    Object.entries({
      ...faultsOfReads(staleness),
      ...(store.isNamed && faultsOfRanges(listStaleness)),
    }),
  );
  const lateTags = lateTagsOf(store);
  const faultyTypes: MessageType[] = [];

  const withFaults = (message: MessageType, faults: readonly StoreFault[]): MessageType => {
    if (message.notice !== null || lateTags.includes(message.tag)) return message;

    const rule: StoreRule = message.rule;
    const outcomes = faults.flatMap((fault) => {
      const { key, kind } = storeFaultRow(fault);
      const budget = storePoolOf(budgets, key, role);
      if (budget < 0) return [];
      const type = messages.length + faultyTypes.length;
      faultyTypes.push({
        ...message,
        outcomes: [],
        rule: (state, request, context) => rule(state, request, context, fault),
      });
      return [{ fault, kind, budget, type }];
    });
    const isFaultOnly = store.isNamed && message.tag === BREAK_WATCH;
    return {
      ...message,
      outcomes: [...message.outcomes, ...outcomes],
      ...(isFaultOnly && { isFaultOnly }),
    };
  };

  // Checkpoints hold the indices of types, so the faults of revision 2 come after all others.
  const usualTypes = messages
    .map((message) => withFaults(message, faultsByTag.get(message.tag) ?? FAULTS_OF_WRITES))
    .map((message) =>
      storeRevision === 1
        ? message
        : withFaults(message, faultsOfClusters(model, scenario, store, message.tag)),
    );
  return [...usualTypes, ...faultyTypes];
};

/** A compaction leaves fewer changes than this. */
const MAX_COMPACTIONS = 8;

/** The faults of a request that come from a compaction, or from a member that lags. */
const faultsOfClusters = (
  model: Model,
  scenario: Scenario,
  store: DeclaredStore,
  tag: string,
): readonly StoreFault[] => {
  const { name, compare, history = DEFAULT_HISTORY } = store;
  const isWatched = watchedStoresOf(model).some((watched) => watched.name === name);
  const lags = (key: "staleRead" | "staleList"): readonly StoreFault[] =>
    range(lagOf(model, scenario, key, name)).map((at) => ({ [key]: at + 1 }));
  const kept = isWatched && compare !== "value" ? Math.min(history, MAX_COMPACTIONS) : 0;
  const compactions = range(kept).map((compaction) => ({ compaction }));

  if (tag === BREAK_WATCH && kept > 0 && store.expiring !== undefined)
    return [{ brokenWatch: true, compaction: 0 }];
  if (tag === "Watch" && isWatched)
    return [...lags("staleRead"), ...lags("staleList"), ...compactions];
  return [
    ...(tag === "Transact" && isTransacted(model, store) ? lags("staleRead") : []),
    ...(lateTagsOf(store).includes(lateTag(tag)) ? compactions.slice(0, 1) : []),
  ];
};

/** When the reply to a write is lost, the write may take effect now, later or never. */
const FAULTS_OF_WRITES: readonly StoreFault[] = [
  { lostReply: "now" },
  { lostReply: "later" },
  { lostReply: "never" },
];

/**
 * A lost reply to an operation that changes no key. Unlike a write, such an operation needs no
 * separate cases for when it takes effect.
 */
const NO_REPLY: StoreFault = { lostReply: "never" };

type FaultsByTag = Readonly<Record<string, readonly StoreFault[]>>;

/** @param behind the maximum number of writes by which a stale read may lag. */
const faultsOfReads = (behind: number): FaultsByTag => ({
  Read: [NO_REPLY, ...range(behind).map((at) => ({ staleRead: at + 1 }))],
});

/** @param behind the maximum number of changes by which a stale listing may lag. */
const faultsOfRanges = (behind: number): FaultsByTag => {
  const ofListing = [
    NO_REPLY,
    ...range(behind).map((at) => ({ staleList: at + 1 })),
    ...range(2 * MAX_PAGE_KEYS).map((at) => ({ pagedList: at + 1 })),
  ];
  return {
    List: ofListing,
    [NEXT_PAGE]: ofListing,
    Watch: [NO_REPLY],
    Unwatch: [],
    [BREAK_WATCH]: [{ brokenWatch: true }],
  };
};
