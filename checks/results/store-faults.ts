/**
 * The faults of a model's shared stores, such as lost replies and stale reads. Such a fault is not
 * a separate step, but an alternative outcome of delivering an operation to the store. The HTML
 * pages load this file, so it imports only types.
 */
import type { StoreFault } from "../../models/language/store-replies.ts";

export type { StoreFault };

/**
 * The faults of a model's shared stores. `key` is the fault's name in a scenario, `kind` its name
 * in coverage statistics, and `noun` its name in the bounds. A fault with a `lag` returns old data,
 * and `lag` is the unit in which the age of that data is counted. A fault marked `ofNamed` applies
 * only to the named stores that the vocabulary declares in `stores`.
 */
export const STORE_FAULTS = [
  {
    key: "lostReply",
    kind: "lost-reply",
    noun: ["lost reply", "lost replies"],
    lag: null,
    ofNamed: false,
  },
  {
    key: "staleRead",
    kind: "stale-read",
    noun: ["stale read", "stale reads"],
    lag: "write",
    ofNamed: false,
  },
  {
    key: "staleList",
    kind: "stale-list",
    noun: ["stale listing", "stale listings"],
    lag: "change",
    ofNamed: true,
  },
  {
    key: "pagedList",
    kind: "paged-list",
    noun: ["page break", "page breaks"],
    lag: null,
    ofNamed: true,
  },
  {
    key: "brokenWatch",
    kind: "broken-watch",
    noun: ["broken watch", "broken watches"],
    lag: null,
    ofNamed: true,
  },
] as const;

/** The row of the fault whose budget an outcome spends. */
export const storeFaultRow = (fault: StoreFault): (typeof STORE_FAULTS)[number] =>
  STORE_FAULTS.find(({ key }) => ("compaction" in fault ? key === "brokenWatch" : key in fault))!;

/** Says where the fault `pagedList` ends a page, such as `after key 2`. */
export const pageEndText = (pagedList: number): string =>
  `${pagedList % 2 === 0 ? "after" : "before"} key ${Math.ceil(pagedList / 2)}`;

/**
 * Describes a store fault, for a move in the playground or an edge of a state graph. Playground
 * links contain this text, so its wording must not change.
 */
export const storeFaultName = (fault: StoreFault): string => {
  const { lostReply, staleRead, staleList, pagedList, brokenWatch, compaction } = fault;
  if (compaction !== undefined) return `compaction leaves ${compaction}`;
  if (lostReply !== undefined) return `reply lost, effect ${lostReply}`;
  if (pagedList !== undefined) return `page ends ${pageEndText(pagedList)}`;
  return brokenWatch ? "watch breaks" : `stale by ${staleRead ?? staleList}`;
};

/**
 * Earlier releases modelled store faults as separate request steps with these names. Stored traces
 * and logs may still contain them.
 */
export const FAULT_REQUESTS: readonly string[] = ["LoseReply", "StaleRead", "EndFaults"];
