/**
 * An adversary strategy fully determines a synchronous run: the set of traitors, each node's
 * initial state, and all messages that traitors send.
 */
import type { Outcome } from "../../../models/language/protocol.ts";
import type { EnvelopeTable } from "../network/envelopes.ts";

export interface Strategy {
  /** The node indices of the traitors, ascending. */
  readonly traitors: readonly number[];
  /**
   * Each node's initial state; for a Byzantine node, that of the honest copy against which its lies
   * are measured.
   */
  readonly outcomes: readonly Outcome<object>[];
  /** All messages from traitors to loyal nodes. Among themselves, traitors follow the protocol. */
  readonly said: readonly StrategyMessage[];
  /**
   * Set if each node reads the messages in the order of `said`. Otherwise they are sorted like a
   * loyal node's. If the scenario allows any order of an inbox, `said` may then also list the
   * messages of loyal nodes, to place them among the others.
   */
  readonly isInOrder?: true;
  /** The traitors keep the run going until this round, through rounds in which no rule fires. */
  readonly waitsUntil?: number;
}

/**
 * A Byzantine adversary's strategy, and how far to run it: the number of steps of correct nodes,
 * one per node and round.
 */
export interface StrategyPrefix {
  readonly strategy: Strategy;
  readonly turns: number;
}

/** A message that a traitor sends to a loyal node in a synchronous round. */
export interface StrategyMessage {
  /** The zero-based round in which the message is received. */
  readonly round: number;
  readonly from: number;
  readonly to: number;
  /** The index of the message type in the `receives` list of the receiver's role. */
  readonly tag: number;
  readonly payload: object;
}

export const strategyMessageOf = (envelopes: EnvelopeTable, envelope: number): StrategyMessage => ({
  round: envelopes.round(envelope),
  from: envelopes.sender(envelope),
  to: envelopes.receiver(envelope),
  tag: envelopes.tag(envelope),
  payload: envelopes.payload(envelope) as object,
});
