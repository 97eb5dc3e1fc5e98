/**
 * Steps through a model one action at a time. It keeps no visited set, so it can go far deeper than
 * an exhaustive search.
 */
import { replayerOf } from "../../engine/states/path-replayer.ts";
import { counterexampleOf, type Replayer } from "../../semantics/traces/replayer.ts";
import { isFault } from "../../semantics/actions.ts";
import {
  pathFrom,
  type NumberedAction,
  type Path,
  type Successor,
} from "../../engine/states/path.ts";
import { distinctStarts, type Start } from "../../engine/states/starts.ts";
import { countingTables, tablesOf, type Tables } from "../../engine/states/tables.ts";
import type { RunState } from "../../engine/evaluation/state-checker.ts";
import type { Instance } from "../../model/instance.ts";
import { readsHistory, type CheckedProperty } from "../../model/properties/checked-property.ts";
import { movesIn } from "../../engine/states/moves.ts";
import type { Counterexample } from "../../results/report.ts";

/** An enabled action, with its index and its successor state. */
export interface Move extends NumberedAction, Successor {
  /** The number of Byzantine lies in this transition, plus 1 if the transition is a fault. */
  readonly faultsAndLies: number;
}

export interface WalkedPath extends Path {
  readonly moves: readonly Move[];
  /** The states of the path, starting with the initial state: one more than there are moves. */
  readonly moments: readonly RunState[];
}

export class PathWalker {
  readonly instance: Instance;
  readonly properties: readonly CheckedProperty[];
  readonly tables: Tables;
  readonly starts: readonly Start[];
  readonly #replayer: Replayer<Path>;

  constructor(instance: Instance, properties: readonly CheckedProperty[]) {
    this.instance = instance;
    this.properties = properties;
    const tables = tablesOf(instance, readsHistory(instance, properties));
    // Distinguishing a traitor's lies from its honest messages needs the transition tables that
    // track what it would send if honest.
    const counts = instance.inRounds || instance.traitors > 0;
    this.tables = counts ? countingTables(tables) : tables;
    this.starts = distinctStarts(this.tables);
    this.#replayer = replayerOf(this.tables, properties);
  }

  /** Returns the enabled actions of a state, in canonical order. */
  moves(columns: readonly number[]): readonly Move[] {
    return movesIn(this.tables, columns).map((move) => ({
      ...move,
      faultsAndLies: move.lies + Number(isFault(move.action)),
    }));
  }

  /** @param initial the index of the initial state. */
  pathOf(initial: number, moves: readonly Move[], moments: readonly RunState[]): WalkedPath {
    return { ...pathFrom(this.starts[initial]!, initial, moves), moves, moments };
  }

  /** Returns the first `length` moves of a path. */
  prefixOf({ initial, moves, moments }: WalkedPath, length: number): WalkedPath {
    return this.pathOf(initial, moves.slice(0, length), moments.slice(0, length + 1));
  }

  /**
   * Returns the number of steps in a path's trace. Excludes the steps of honest nodes simulated in
   * place of traitors, which serve only to identify lies.
   */
  lengthOf({ traitors, actions }: Path): number {
    return actions.filter(({ node }) => !traitors.includes(node)).length;
  }

  /** Returns the trace of a path, whether or not it violates a property. */
  traceOf(path: Path): Counterexample {
    return { ...this.#replayer.traceOf(path), minimal: false };
  }

  /**
   * Returns the counterexample for a path that violates the property. @throws Error if it does not.
   */
  counterexampleOf(path: Path, property: CheckedProperty): Counterexample {
    return counterexampleOf(this.#replayer, path, {
      property,
      properties: this.properties,
      minimal: false,
    });
  }
}
