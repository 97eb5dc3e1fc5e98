/** Describes how many faults of each kind a model's scenario or a simulated world allows. */
import type { Faults, StoreFaults } from "../../../models/language/protocol.ts";
import { counted, nonEmptyTexts } from "../../base/text.ts";
import { isRecord } from "../../base/values.ts";
import { DEFAULT_STALENESS, MAX_PAGE_KEYS } from "../../model/faults/store.ts";
import { type FaultKey, faultNames, FAULTS } from "../../results/faults.ts";
import { STORE_FAULTS } from "../../results/store-faults.ts";

/** How often a fault may happen. Null means unlimited, since JSON has no `Infinity`. */
export type ReportedBudget = Faults[keyof Faults] | null;
type Budgets = Readonly<Partial<Record<FaultKey<"checker" | "simulator">, ReportedBudget>>>;

const BUDGETED_FAULTS = [...new Set([...faultNames("checker"), ...faultNames("simulator")])];

/** Returns a phrase for each allowed fault, such as `at most 2 crashes`, or else `no faults`. */
export const faultBudgetsText = (faults: Budgets & StoreFaults): readonly string[] =>
  allowsFaults(faults) ? allowedFaultsText(faults) : ["no faults"];

export const allowsFaults = (faults: Budgets & StoreFaults): boolean =>
  allowedFaultsText(faults).length > 0;

const allowedFaultsText = (faults: Budgets & StoreFaults): readonly string[] => {
  const clauses = BUDGETED_FAULTS.flatMap((fault) =>
    budgetLimits(faults[FAULTS[fault].key]).map(([limit, target]) => {
      const [singular, plural] = FAULTS[fault].noun;
      if (typeof limit === "string")
        return FAULTS[fault].key === "drift"
          ? `total clock drift at most ${limit}`
          : `${plural} up to ${limit}`;
      return `${atMost(limit, singular, plural)}${target === null ? "" : ` of ${target}`}`;
    }),
  );
  return [...clauses, ...storeFaultsText(faults)];
};

const atMost = (limit: number, singular: string, plural: string): string =>
  `${limit === Infinity ? "any number of" : `at most ${limit}`} ${limit === 1 ? singular : plural}`;

const storeFaultsText = (faults: StoreFaults): readonly string[] =>
  STORE_FAULTS.flatMap(({ key, noun: [singular, plural], lag }) => {
    const given = faults[key] ?? 0;
    const parts: Readonly<Record<string, number>> = isRecord(given) ? given : { times: given };
    const { behind = DEFAULT_STALENESS, ...amounts } = parts;
    const extent = nonEmptyTexts([
      lag !== null && `, up to ${counted(behind, lag)} behind`,
      key === "pagedList" && `, within ${MAX_PAGE_KEYS} keys in ascending order`,
    ]).join("");
    return Object.entries(amounts)
      .filter(([, limit]) => limit > 0)
      .map(([store, limit]) => {
        // "A lost reply" alone could be read as a node's message, which this budget never loses.
        const anyStore = key === "lostReply" ? " of a store" : "";
        const where = store === "times" ? anyStore : ` of ${store}`;
        return `${atMost(limit, singular, plural)}${where}${extent}`;
      });
  });

/**
 * Returns the non-zero limits of a fault budget as pairs of a limit and a target. The target is the
 * message or role that the limit applies to, or null for all. A limit on drift or on crashes may be
 * the name of a parameter instead of a number.
 */
export const budgetLimits = (
  budget: ReportedBudget,
): readonly (readonly [number | string, string | null])[] => {
  if (budget === undefined) return [];
  if (budget === null) return [[Infinity, null]];
  if (typeof budget !== "object") return budget === 0 ? [] : [[budget, null]];
  if ("times" in budget) return budgetLimits(budget.times);
  return Object.entries(budget).flatMap(([target, limit = 0]) =>
    limit === 0 ? [] : [[limit ?? Infinity, target] as const],
  );
};
