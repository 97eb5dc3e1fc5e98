/**
 * Describes what a check assumes about a model's stores, and what to do about it. Each phrase names
 * a guarantee that some real store lacks, so a design that relies on it may pass here and fail
 * there.
 */
import type { Model, Scenario } from "../../../models/language/protocol.ts";
import { DEFAULT_HISTORY, storesOf } from "../../../models/language/store-names.ts";
import { distinctBy } from "../../base/collections.ts";
import { counted } from "../../base/text.ts";
import { isRecord } from "../../base/values.ts";
import {
  eventCapOf,
  isTransacted,
  lagOf,
  listedStoresOf,
  watchedStoresOf,
} from "../../model/faults/store.ts";
import { isLiveness } from "../../model/kinds.ts";
import { declaresCountdown } from "../../model/schema/countdowns.ts";
import type { Row } from "../render/summary.ts";
import { budgetLimits } from "./fault-budgets-text.ts";

interface StoreBound {
  readonly text: string;
  /** Null if the bound excludes no run. */
  readonly remedy: Row | null;
  /** The row of an ending that shows it, unless it is an assumption. */
  readonly row?: "bounds" | "notes";
}

const REMEDIES = {
  ordered: [
    "order",
    "if a client has several connections, or its old one can outlive it, remove the store's ordered",
  ],
  expiring: ["expiry", "it has no duration; if yours matters, keep a countdown in the value"],
  renewal: [
    "leases",
    "a keep-alive of etcd is no write, and fails once its lease has ended: model it as a condition",
  ],
  absent: ["conflicts", "make sure that your code takes S3's 404 for one, as it does 412"],
  recurring: [
    "versions",
    'if yours can recur, give the store compare: "value", and let your rules compare values',
  ],
  sameValue: [
    "writes",
    "if your store ignores a write of the same value, as Kubernetes does, let each write change it",
  ],
  serializable: [
    "isolation",
    "if yours is weaker, as READ COMMITTED is, read in one operation and write in the next",
  ],
  current: [
    "replicas",
    "if one answers your transactions that only read, use read or list instead",
  ],
  aged: ["conditions", "if a rewrite must fail them, change more of the value than its countdowns"],
  unpaged: [
    "listings",
    "if their pages are separate reads, as in S3, add faults: { pagedList: 1 }",
  ],
  unbroken: ["watches", "a real one can end at any time; add faults: { brokenWatch: 1 }"],
  history: ["watches", "raise the store's history, so that one can start further in the past"],
  replaced: [
    "watches",
    "make sure that your code cancels the old watch before it starts a new one",
  ],
  connection: ["watches", "if yours end with their connection, watch again after Disconnected"],
  inOrder: ["events", "if yours repeat or overtake each other, as in S3, send them as messages"],
  endless: [
    "liveness",
    "a client that retries a watch forever is never quiescent; add an eventuallyAlways property",
  ],
  capped: ["events", "raise the scenario's caps.events, so that a watch can lag further"],
} as const satisfies Readonly<Record<string, Row>>;

export const storePhrases = (
  model: Model,
  scenario: Scenario,
  wanted: "bounds" | "assumed" | "notes",
): readonly string[] =>
  storeBoundsOf(model, scenario).flatMap(({ text, row = "assumed" }) =>
    row === wanted ? [text] : [],
  );

export const storeRemedies = (model: Model, scenario: Scenario): readonly Row[] => {
  const isUnbroken = watchedStoresOf(model).length > 0 && !scenario.faults?.brokenWatch;
  const remedies = storeBoundsOf(model, scenario).flatMap(({ remedy }) => (remedy ? [remedy] : []));
  return distinctBy([...(isUnbroken ? [REMEDIES.unbroken] : []), ...remedies], ([, text]) => text);
};

const boundIf = (
  applies: boolean,
  text: string,
  remedy: Row | null,
  row?: StoreBound["row"],
): readonly StoreBound[] => (applies ? [{ text, remedy, ...(row && { row }) }] : []);

const storeBoundsOf = (model: Model, scenario: Scenario): readonly StoreBound[] => {
  const stores = storesOf(model.vocabulary);
  const { network = "bag" } = scenario;
  const versioned = stores.filter(({ compare }) => compare !== "value");
  const isWatched = watchedStoresOf(model).length > 0;
  const hasOwnNetwork = network !== "bag" && stores.some(({ ordered }) => !ordered);
  const showsChanges = isWatched || versioned.some(({ isNamed }) => isNamed);
  return [
    ...boundIf(hasOwnNetwork, "the store's messages in a bag", null, "bounds"),
    ...stores.flatMap(({ name, ordered = false }) =>
      boundIf(
        ordered,
        `a client's requests reach ${name} in order, also across its restarts`,
        REMEDIES.ordered,
      ),
    ),
    ...stores.flatMap(({ name, expiring }) =>
      boundIf(
        expiring !== undefined,
        `${name} deletes a key with an expiry at any time`,
        REMEDIES.expiring,
      ),
    ),
    ...boundIf(
      stores.some(({ expiring }) => expiring !== undefined),
      "each write with an expiry starts a new lease",
      REMEDIES.renewal,
    ),
    ...boundIf(
      versioned.length < stores.length,
      "comparing an absent key's value is a conflict",
      REMEDIES.absent,
    ),
    // An S3 ETag can recur, as can the version of a row that is deleted and inserted again.
    ...boundIf(versioned.length > 0, "versions never recur", REMEDIES.recurring),
    ...boundIf(
      stores.some(({ isNamed }) => isNamed),
      "transactions are serializable",
      REMEDIES.serializable,
    ),
    ...boundIf(
      stores.some(
        (store) =>
          isTransacted(model, store) && lagOf(model, scenario, "staleRead", store.name) > 0,
      ),
      "a transaction that reads or writes is never stale",
      REMEDIES.current,
    ),
    ...boundIf(
      stores.some(
        ({ value, compare, isNamed }) =>
          (compare === "value" || isNamed) && declaresCountdown(value),
      ),
      "a condition on a value holds if its countdowns have only run down",
      REMEDIES.aged,
    ),
    ...boundIf(showsChanges, "a write of the same value is a change", REMEDIES.sameValue),
    ...unpagedStoresOf(model, scenario).map((name) => ({
      text: `listings of ${name} are snapshots`,
      remedy: REMEDIES.unpaged,
    })),
    ...(isWatched ? watchBoundsOf(model, scenario) : []),
  ];
};

/** The names of the stores that some role lists, and whose listings never come in pages. */
const unpagedStoresOf = (model: Model, { faults = {} }: Scenario): readonly string[] => {
  const { pagedList = 0 } = faults;
  const parts: Readonly<Record<string, number>> = isRecord(pagedList)
    ? pagedList
    : { times: pagedList };
  return listedStoresOf(model)
    .map(({ name }) => name)
    .filter((name) => (parts[name] ?? parts["times"] ?? 0) === 0);
};

const watchBoundsOf = (model: Model, scenario: Scenario): readonly StoreBound[] => {
  const { faults, connections } = scenario;
  const events = eventCapOf(scenario);
  const kinds = Object.values(model.properties).map(({ kind }) => kind);
  const mayDisconnect = budgetLimits(faults?.disconnect).length > 0 || Boolean(connections?.of);
  return [
    ...watchedStoresOf(model).flatMap(({ name, compare, history = DEFAULT_HISTORY }) =>
      boundIf(
        compare !== "value",
        `${name} keeps ${counted(history, "change")} for watches${lagOf(model, scenario, "brokenWatch", name) > 0 ? ", or fewer after a compaction" : ""}`,
        REMEDIES.history,
        "bounds",
      ),
    ),
    { text: "a store's events reach a node once and in order", remedy: REMEDIES.inOrder },
    // In etcd and Kubernetes, a watch that is not cancelled goes on beside the new one.
    { text: "a new watch ends the old one of its prefix", remedy: REMEDIES.replaced },
    ...boundIf(
      kinds.includes("atQuiescence") && !kinds.some(isLiveness),
      "atQuiescence ignores runs that never end",
      REMEDIES.endless,
      "notes",
    ),
    ...boundIf(mayDisconnect, "a watch outlives a broken connection", REMEDIES.connection),
    ...boundIf(
      events !== Infinity,
      `at most ${counted(events, "watch event")} in flight to a node`,
      REMEDIES.capped,
      "bounds",
    ),
  ];
};
