/**
 * The types of two optional declarations: a protocol's recursive structure, for compositional
 * checking, and the observations that `strategos scenes` uses.
 */
import type { NodeId, Observation, Send } from "./protocol-values.ts";

/**
 * Declares a protocol as recursive, like OM(m) of the Byzantine Generals. A commander sends an
 * order to all lieutenants. Each relays it as the commander of a sub-instance among the rest,
 * `relays` levels deep. Each then votes on the order that it received and on the results of the
 * others' sub-instances. Sub-instances are independent, so their results can be computed
 * separately.
 */
export interface Recursion<
  RoleName extends string = string,
  Parameters = unknown,
  Order extends string = string,
  States extends Readonly<Record<string, object>> = Readonly<Record<string, object>>,
> {
  /** The role of the commander, and the role of all other nodes. */
  readonly commander: RoleName;
  readonly lieutenants: RoleName;
  /** All possible orders. */
  readonly orders: readonly Order[];
  readonly relays: (parameters: Parameters) => number;
  /**
   * Returns the decision of a lieutenant that received `own`. `said` holds the results of the
   * others' sub-instances, sorted as in `orders`: the vote must not depend on their senders.
   */
  readonly vote: (own: Order, said: readonly Order[]) => Order;
  /**
   * Returns the message that relays an order. `path` lists the lieutenants that relayed it, the
   * sender last.
   */
  readonly tells: (receiver: NodeId, path: readonly NodeId[], order: Order) => Send;
  /**
   * For each role, builds a node state from which properties can read the given order: the
   * commander's own order, or a lieutenant's decision.
   */
  readonly shows: { readonly [R in RoleName]?: (order: Order) => States[R] };
}

/**
 * Observations of a run's final state, for the indistinguishability arguments of `strategos
 * scenes`: the commander's order, and each node's view (the messages that it has received).
 */
export interface Scenes {
  readonly order: Observation;
  readonly views: Observation;
  /**
   * Set if the views omit part of what nodes received. Equal views then prove nothing, so
   * `strategos scenes` gives a result only if no chain of indistinguishable runs exists.
   */
  readonly viewsAreSummaries?: true;
  /** Lets `strategos scenes` explain why the votes of loyal nodes agree. */
  readonly vote?: Vote;
}

/** Observations of the votes that each node counted, and of its decision. */
interface Vote {
  /** The votes that a node counted: a record or a map from sender to vote. */
  readonly counts: Observation;
  readonly decides: Observation;
}
