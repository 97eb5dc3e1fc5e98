/** A breadth-first search that checks properties on every state it finds. */
import type { Host } from "../../base/host/host.ts";
import type { Observer } from "../memos/observer.ts";
import { tablesOf } from "../states/tables.ts";
import { Judge } from "../evaluation/judge.ts";
import type { Instance } from "../../model/instance.ts";
import { readsHistory, type Claim } from "../../model/properties/claims.ts";
import type { Limits } from "./budget.ts";
import { Search } from "./search.ts";

export class JudgedSearch extends Search {
  readonly judge: Judge;

  /**
   * @param others observers besides the property monitor.
   * @param isSymmetric whether to apply symmetry reduction.
   */
  constructor(
    instance: Instance,
    claims: readonly Claim[],
    limits: Limits,
    host: Host,
    others: readonly Observer[] = [],
    isSymmetric = false,
  ) {
    const tables = tablesOf(instance, readsHistory(instance, claims), isSymmetric);
    const judge = new Judge(tables, claims);
    super(tables, [judge, ...others], limits, host);
    this.judge = judge;
  }
}
