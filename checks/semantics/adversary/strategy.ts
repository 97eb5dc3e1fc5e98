/**
 * A strategy determines a synchronous run: it names the traitors, how all nodes start, and what the
 * traitors say. The rules decide the rest.
 */
import type { Outcome } from "../../../models/language/protocol.ts";

export interface Strategy {
  /** Node indices, ascending. */
  readonly traitors: readonly number[];
  /** The start of each node; for a traitor, the start of its shadow, a loyal node in its place. */
  readonly outcomes: readonly Outcome<object>[];
  /** Everything that traitors say to loyal nodes. To each other they say what loyal nodes would. */
  readonly said: readonly Said[];
}

/** A strategy, and the number of turns of loyal nodes to run. */
export interface StrategyPrefix {
  readonly strategy: Strategy;
  readonly turns: number;
}

export interface Said {
  /** The round in which it is read, from 0 on. */
  readonly round: number;
  readonly from: number;
  readonly to: number;
  /** The index of the message among those that the receiver's role receives. */
  readonly tag: number;
  readonly payload: object;
}
