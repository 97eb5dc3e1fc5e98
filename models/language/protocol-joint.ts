/**
 * The types of joint steps, which update several nodes atomically: an abstraction for models that
 * leave out the protocol's messages.
 */
import type { Schema as S } from "@effect/schema";
import type { Cited, Context, Outcome } from "./protocol-rules.ts";
import type { NodeId } from "./protocol-values.ts";

/**
 * A multi-node step's result: next state and sends of the initiator, then of the others, in order.
 */
export interface JointOutcome<State = object, Partner = object> {
  readonly node: Outcome<State>;
  readonly partners: readonly Outcome<Partner>[];
}

/** A multi-node step's parameters, and the other nodes' ids in the order of their states. */
export type Together<F = unknown> = {
  readonly partners: readonly NodeId[];
} & (F extends S.Struct.Fields ? S.Struct.Type<F> : unknown);

/** Returns the next states of all nodes in a multi-node step, or `null` if it is disabled. */
type JointRule<State = object, Partner = object, C = Context, F = unknown> = Cited<
  [node: State, partners: readonly Partner[], together: Together<F>, context: C],
  JointOutcome<State, Partner>
>;

/**
 * A joint step: a node and its partners change atomically. The checker tries every set of partners
 * among the other nodes of role `with` that are up and not partitioned from the node. The header of
 * the model has to mention this abstraction.
 */
export interface Joint<
  RoleName extends string = string,
  With extends string = string,
  State = object,
  Partner = object,
  C = Context,
  F = unknown,
> {
  readonly role: RoleName;
  /** The role of the other nodes in a multi-node step. `"*"` allows any mix of roles. */
  readonly with: With;
  /** How many other nodes join the step, or `"all"` of the role. Default: any non-empty set. */
  readonly partners?: number | "all";
  /** The schemas of the step's parameters. The checker tries every combination of their values. */
  readonly fields?: F;
  /**
   * A guard on the node that initiates a multi-node step, evaluated once per local state. If it is
   * false, no set of other participants is tried.
   */
  readonly when?: (node: State, context: C) => boolean;
  /** Returns the nodes' next states and sent messages, or `null` if the step is not enabled. */
  readonly rule: JointRule<State, Partner, C, F>;
}
