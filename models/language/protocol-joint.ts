/**
 * The types of joint steps, which update several nodes atomically: an abstraction for models that
 * leave out the protocol's messages.
 */
import type { Schema as S } from "@effect/schema";
import type { Cited, Context, Outcome } from "./protocol-rules.ts";
import type { NodeId } from "./protocol-values.ts";

/**
 * The result of a joint step: an outcome for the initiating node, and one per partner, in order.
 */
export interface JointOutcome<State = object, Partner = object> {
  readonly node: Outcome<State>;
  readonly partners: readonly Outcome<Partner>[];
}

/** The event of a joint step: its fields, and the partners' ids in the order of their states. */
export type Together<F = unknown> = {
  readonly partners: readonly NodeId[];
} & (F extends S.Struct.Fields ? S.Struct.Type<F> : unknown);

/** Returns the next states of a node and its partners, or `null` if the joint step is disabled. */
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
  /** The role of the partners. `"*"` allows any role, and mixed roles in one step. */
  readonly with: With;
  /** The number of partners, or `"all"` other nodes of the role. Default: any non-empty set. */
  readonly partners?: number | "all";
  /** The schemas of the step's parameters. The checker tries every combination of their values. */
  readonly fields?: F;
  /**
   * A guard on the initiating node, evaluated once per local state. If it is false, no set of
   * partners is tried.
   */
  readonly when?: (node: State, context: C) => boolean;
  /** Returns the outcome, or `null` if the step is not enabled. */
  readonly rule: JointRule<State, Partner, C, F>;
}
