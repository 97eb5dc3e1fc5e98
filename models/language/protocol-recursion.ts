/**
 * The types of two optional declarations: a protocol's recursive structure, for compositional
 * checking, and the projections of final states that indistinguishability proofs use.
 */
import type { NodeId, Observation, Send } from "./protocol-values.ts";

/**
 * Declares a protocol as recursive, like OM(m) of the Byzantine Generals. A commander sends an
 * order to all lieutenants. Each relays it as the commander of a recursive call among the rest,
 * `relays` levels deep. Each then votes on the order that it received and on the results of the
 * others' recursive calls. The calls are independent, so their results can be computed
 * separately.
 * @category Analyses
 */
export interface Recursion<
  RoleName extends string = string,
  Parameters = unknown,
  Order extends string = string,
  States extends Readonly<Record<string, object>> = Readonly<Record<string, object>>,
> {
  /** The role of the node that gives the order. */
  readonly commander: RoleName;
  /** The role of the nodes that relay the order and vote on it. */
  readonly lieutenants: RoleName;
  /** All values that the commander can order, as in the Byzantine Generals problem. */
  readonly orders: readonly Order[];
  /** Returns how many levels deep an order is relayed: the m of OM(m). */
  readonly relays: (parameters: Parameters) => number;
  /**
   * A lieutenant's decision in Byzantine Generals, given the order `own`. `said` holds the results
   * of the others' recursive calls, sorted as in `orders`: the vote must not depend on senders.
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
  /**
   * The number of adversary strategies above which `bounds` checks recursive calls separately, even
   * if a full search would finish. Composition sees only orders and decisions, so set it only if
   * no property reads anything else.
   */
  readonly composedAbove?: number;
}

/**
 * Tells `strategos scenes` what to read from a run's final state, in order to find runs that a node
 * cannot tell apart.
 * @category Analyses
 */
export interface Scenes {
  /** Reads the order that the commander gave. */
  readonly order: Observation;
  /** Reads each node's view: the messages that it has received. */
  readonly views: Observation;
  /**
   * Set if the nodes' views omit part of what they received. Equal views then do not make runs
   * indistinguishable, so `strategos scenes` gives a result only if no chain of such runs exists.
   */
  readonly viewsAreSummaries?: true;
  /** How to read nodes' votes, so that `strategos scenes` can explain why correct nodes agree. */
  readonly vote?: Vote;
}

/** Projections of a node's state to the votes that it counted, and to its decision. */
interface Vote {
  /** The votes that a node counted: a record or a map from sender to vote. */
  readonly counts: Observation;
  readonly decides: Observation;
}
