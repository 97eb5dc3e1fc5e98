/**
 * Sets up the engine for guided searches. Most of a search's cost is in filling the engine's memo
 * tables, so the searches of one process share them.
 */
import { distinctStarts, type Starts } from "../../../engine/states/start-table.ts";
import { countingTables, tablesOf, type Tables } from "../../../engine/states/tables.ts";
import type { Instance } from "../../../model/instance.ts";
import { readsHistory, type CheckedProperty } from "../../../model/properties/checked-property.ts";
import type { StoredPath } from "./archive.ts";
import { GoalSearch } from "./goal-search.ts";
import { Novelty } from "./novelty.ts";
import { GuidedRun } from "./run.ts";

/** The memo tables and checkers that all guided searches of one process share. */
export class Explorer {
  readonly properties: readonly CheckedProperty[];
  readonly tables: Tables;
  readonly starts: Starts;
  readonly run: GuidedRun;
  readonly novelty: Novelty;
  /** A search for the goal of each `alwaysPossible` property that affects the verdict. */
  readonly goalSearches: readonly GoalSearch[];

  constructor(instance: Instance, properties: readonly CheckedProperty[]) {
    const tables = tablesOf(instance, readsHistory(instance, properties));
    this.properties = properties;
    // `countingTables` also computes what each traitor would send if it were loyal, to tell which
    // messages are lies. That is slow, and only synchronous models need it during the search. Other
    // models identify lies later, in the counterexample alone.
    this.tables = instance.inRounds ? countingTables(tables) : tables;
    this.starts = distinctStarts(this.tables);
    this.run = new GuidedRun(this.tables, properties);
    this.novelty = new Novelty(this.tables, this.run.observations, properties);
    // In rounds, these tables do not tell which turns need the traitors' help.
    this.goalSearches = (instance.inRounds ? [] : properties)
      .filter(({ decides, definition }) => decides && definition.kind === "alwaysPossible")
      .map((property) => new GoalSearch(this.tables, this.run, property));
  }

  /** Returns the path without steps that begins in the initial state with the given index. */
  startAt(initial: number): StoredPath {
    const state = this.starts.at(initial)!.columns;
    return { state, length: 0, pending: null, monitors: null, before: null, number: initial };
  }

  /** Forgets the visited states before a new search. The memos of pure functions are kept. */
  forgetStates(): void {
    this.run.forgetStates();
    for (const search of this.goalSearches) search.forgetStates();
  }
}
