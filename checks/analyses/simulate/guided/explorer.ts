/** The memo tables and checkers that all guided searches of one process share. */
import { distinctStarts, type Start } from "../../../engine/states/starts.ts";
import { countingTables, tablesOf, type Tables } from "../../../engine/states/tables.ts";
import type { Instance } from "../../../model/instance.ts";
import { readsHistory, type CheckedProperty } from "../../../model/properties/checked-property.ts";
import { ClosedSearch } from "./closed-search.ts";
import { Novelty } from "./novelty.ts";
import { Run, type Position } from "./run.ts";

export class Explorer {
  readonly properties: readonly CheckedProperty[];
  readonly tables: Tables;
  readonly starts: readonly Start[];
  readonly run: Run;
  readonly novelty: Novelty;
  /** One for each `alwaysPossible` property that decides the verdict. */
  readonly closedSearches: readonly ClosedSearch[];

  constructor(instance: Instance, properties: readonly CheckedProperty[]) {
    const tables = tablesOf(instance, readsHistory(instance, properties));
    this.properties = properties;
    // Only in synchronous rounds must lies be told from truths while a path is drawn. Elsewhere
    // that is done for the counterexample alone, which saves the steps of traitors' loyal copies.
    this.tables = instance.inRounds ? countingTables(tables) : tables;
    this.starts = distinctStarts(this.tables);
    this.run = new Run(this.tables, properties);
    this.novelty = new Novelty(this.tables, this.run.observations, properties);
    this.closedSearches = properties
      .filter(({ decides, definition }) => decides && definition.kind === "alwaysPossible")
      .map((property) => new ClosedSearch(this.tables, this.run, property));
  }

  /** @param initial the index of an initial state. */
  startAt(initial: number): Position {
    return { state: this.starts[initial]!.columns, length: 0, pending: null };
  }

  /** Drops all that depends on the states visited so far, except memos of pure functions. */
  forgetStates(): void {
    this.run.forgetStates();
    for (const search of this.closedSearches) search.forgetStates();
  }
}
