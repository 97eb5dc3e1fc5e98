/**
 * Walks through a model one action at a time, without a visited set, so it can go far deeper than a
 * search.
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
import type { Moment } from "../../engine/evaluation/state-judge.ts";
import type { Instance } from "../../model/instance.ts";
import { readsHistory, type Claim } from "../../model/properties/claims.ts";
import { movesIn } from "../../engine/states/moves.ts";
import type { Counterexample } from "../../results/report.ts";

/** An enabled action, with its number and the state it leads to. */
export interface Move extends NumberedAction, Successor {
  /** The number of lies in a turn; otherwise 1 for a fault. */
  readonly wrongs: number;
}

export interface WalkedPath extends Path {
  readonly moves: readonly Move[];
  /** Its states, the initial one first: one more than moves. */
  readonly moments: readonly Moment[];
}

export class Walker {
  readonly instance: Instance;
  readonly claims: readonly Claim[];
  readonly tables: Tables;
  readonly starts: readonly Start[];
  readonly #replayer: Replayer<Path>;

  constructor(instance: Instance, claims: readonly Claim[]) {
    this.instance = instance;
    this.claims = claims;
    const tables = tablesOf(instance, readsHistory(instance, claims));
    // Only counting tables know which messages of a traitor are lies.
    const counts = instance.inRounds || instance.traitors > 0;
    this.tables = counts ? countingTables(tables) : tables;
    this.starts = distinctStarts(this.tables);
    this.#replayer = replayerOf(this.tables, claims);
  }

  /** The enabled actions of a state, in the fixed order. */
  moves(columns: readonly number[]): readonly Move[] {
    return movesIn(this.tables, columns).map((move) => ({
      ...move,
      wrongs: move.lies + Number(isFault(move.action)),
    }));
  }

  /** @param initial the number of the initial state. */
  pathOf(initial: number, moves: readonly Move[], moments: readonly Moment[]): WalkedPath {
    return { ...pathFrom(this.starts[initial]!, initial, moves), moves, moments };
  }

  /** The first moves of a path. */
  prefixOf({ initial, moves, moments }: WalkedPath, length: number): WalkedPath {
    return this.pathOf(initial, moves.slice(0, length), moments.slice(0, length + 1));
  }

  /** Steps of the trace. Turns of traitors are none: they only compute what would be the truth. */
  lengthOf({ traitors, actions }: Path): number {
    return actions.filter(({ node }) => !traitors.includes(node)).length;
  }

  /** Reports a path, whatever it leads to. */
  traceOf(path: Path): Counterexample {
    return { ...this.#replayer.traceOf(path), minimal: false };
  }

  /** Reports a path that ends in a violation of a claim. @throws Error if it does not. */
  counterexampleOf(path: Path, claim: Claim): Counterexample {
    return counterexampleOf(this.#replayer, path, { claim, claims: this.claims, minimal: false });
  }
}
