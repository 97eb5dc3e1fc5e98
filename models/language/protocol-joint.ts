/**
 * The types of joint steps, which update several nodes atomically: an abstraction for models that
 * leave out the protocol's messages.
 */
import type { Cited, Context, Outcome } from "./protocol-rules.ts";
import type { NodeId } from "./protocol-values.ts";
import type { Schema as S } from "./schema.ts";

/**
 * The result of a step that changes several nodes at once: a `become(...)` for the initiating node,
 * and one for each partner, in order.
 * @category Rules
 */
export interface JointOutcome<State = object, Partner = object> {
  /** The next state and the messages of the node that initiates the step. */
  readonly node: Outcome<State>;
  /** The next state and the messages of each partner, in the order in which the rule got them. */
  readonly partners: readonly Outcome<Partner>[];
}

/**
 * The event of a step that changes several nodes at once: the step's fields, and the partners' ids
 * in the order of their states.
 * @category Rules
 */
export type Together<F = unknown> = {
  readonly partners: readonly NodeId[];
} & (F extends S.Struct.Fields ? S.Struct.Type<F> : unknown);

/** Returns the next states of all nodes in a multi-node step, or `null` if it is disabled. */
type JointRule<State = object, Partner = object, C = Context, F = unknown> = Cited<
  [node: State, partners: readonly Partner[], together: Together<F>, context: C],
  JointOutcome<State, Partner>
>;

/**
 * A step in which a node and its partners change state atomically, without exchanging messages. The
 * checker tries every set of partners among the other nodes of role `with` that are up and not
 * partitioned from the node. Races within a real exchange of messages are therefore not checked.
 * @category Rules
 */
export interface Joint<
  RoleName extends string = string,
  With extends string = string,
  State = object,
  Partner = object,
  C = Context,
  F = unknown,
> {
  /** The role of the node that initiates the step. */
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
