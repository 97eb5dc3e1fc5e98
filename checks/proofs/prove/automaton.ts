/**
 * A threshold automaton (Konnov, Veith, Widder 2014): the finite control of a node, whose steps
 * test how many votes it has received. A *vote* is a message that its receiver stores in a set, by
 * sender, in order to count it.
 *
 * A *location* is a node's state without the votes of other nodes, so the number of locations does
 * not depend on the number of nodes. A *move* leads from one location to another:
 *
 *     waiting ──(Echo arrives, and #Echo >= quorum - 1)──▶ accepted
 *
 * Here `#Echo` counts the votes of other nodes that the node held before the step.
 */
import type { MessageType } from "../../model/instance.ts";
import type { Input } from "../../model/instance/inputs.ts";
import type { Family, FamilyRole } from "./family.ts";

/**
 * A message type together with one specific payload and the receiving role, such as `Echo(a)` to a
 * replica. It has no sender. A model has finitely many, and they are compared by identity.
 */
export interface ConcreteMessage {
  /** The tag and the payload, as shown to users: `Echo(a)`. */
  readonly name: string;
  readonly receiver: FamilyRole;
  readonly type: MessageType;
  readonly payload: object;
  /**
   * The field of the receiver's state that collects this message as a vote; null if the message is
   * not a vote.
   */
  readonly field: string | null;
}

/**
 * The comparison `count + offset >= threshold`, where `count` is how many of the messages in
 * `votes` a node has stored from other nodes before the current step.
 */
export interface Atom {
  readonly votes: readonly ConcreteMessage[];
  readonly offset: number;
  /**
   * The name of one of the model's thresholds. Null stands for 0: a test against a constant, such
   * as `count >= 3`, is stored as `count - 3 >= 0`.
   */
  readonly threshold: string | null;
}

/** A comparison of a vote count with a threshold, and the result that a rule's branch requires. */
export interface ThresholdTest {
  readonly atom: Atom;
  readonly isMet: boolean;
}

/**
 * The finite part of a node's state. It includes which messages the node has sent, and leaves out
 * the votes received from other nodes, whose number grows with the system.
 */
export interface LocalControl {
  readonly role: FamilyRole;
  /** The node's state as the model defines it, but with every set of votes emptied. */
  readonly state: object;
  /**
   * The votes that the node has cast itself and stored in its own sets of votes. They are tracked
   * exactly, whereas the votes of other nodes are only counted.
   */
  readonly ownVotes: readonly ConcreteMessage[];
  /**
   * The names of the state fields in which the node has discarded its collected votes. Proofs do
   * not support storing votes in such a field again.
   */
  readonly cleared: readonly string[];
  /** The messages that the node has broadcast, each to all other nodes of the receiving role. */
  readonly sent: readonly ConcreteMessage[];
  /** The messages that the node has sent to itself and not yet received. */
  readonly unread: readonly ConcreteMessage[];
  /** In synchronous models, the round that the node is executing or executes next; otherwise 0. */
  readonly round: number;
  /**
   * In synchronous models, whether the node is `before` or `during` its turn (its part of a round),
   * or `done` for good because its rule `Round` returned null. Properties never observe a node
   * during its turn. In asynchronous models the value is always `before`.
   */
  readonly turn: "before" | "during" | "done";
}

/** A state of the threshold automaton: a node's local state, and how it reacts to each event. */
export interface Location extends LocalControl {
  readonly index: number;
  /**
   * For an initial location, its index in the list that the model's `initial` returns; else null.
   */
  readonly start: number | null;
  readonly reactions: readonly RuleReaction[];
}

/**
 * A message together with the roles from which receivers accept it, such as "`Echo(a)` from any
 * replica". Receivers treat all these senders equally, so a proof only counts how many have sent
 * the message.
 */
export interface Channel {
  readonly message: ConcreteMessage;
  readonly senders: readonly FamilyRole[];
  /**
   * True if the receiver keeps only each sender's first vote of this message type; false if it
   * counts one vote of a sender for each value.
   */
  readonly isExclusive: boolean;
  /** In synchronous models, the only round in which the message is accepted; otherwise 0. */
  readonly round: number;
}

/**
 * The event that runs a rule: a timer or request (`input`), the end of a synchronous round, a
 * message that the node sent to itself (`own`), or a message from another node.
 */
export type Trigger =
  | { readonly kind: "input"; readonly input: Input }
  | { readonly kind: "round" }
  | { readonly kind: "own"; readonly message: ConcreteMessage }
  /**
   * A `repeat` is a vote that the receiver has already stored from the same sender. Only traitors
   * send a vote twice, but the network `set` may repeat any vote.
   */
  | { readonly kind: "message" | "repeat"; readonly channel: Channel };

/** One execution path of a rule: the results of its threshold tests, and its effect on the node. */
export interface RuleBranch {
  readonly tests: readonly ThresholdTest[];
  /** The node's location after the step; null if the rule is not enabled (it returns null). */
  readonly to: Location | null;
  /** Whether the rule adds the incoming vote to the node's set of votes. */
  readonly stores: boolean;
}

/**
 * How a node in one location reacts to one event. Whatever votes the node has received, the tests
 * of exactly one branch succeed.
 */
export interface RuleReaction {
  readonly trigger: Trigger;
  readonly branches: readonly RuleBranch[];
}

/** A transition of the automaton: an execution path of a rule that changes the node's location. */
export interface Move extends RuleBranch {
  readonly from: Location;
  readonly to: Location;
  readonly trigger: Trigger;
}

export interface Automaton {
  readonly family: Family;
  readonly locations: readonly Location[];
  readonly channels: readonly Channel[];
  readonly moves: readonly Move[];
}

export const channelOf = (trigger: Trigger): Channel | null =>
  "channel" in trigger ? trigger.channel : null;

/**
 * Whether the nodes in a location (a state of the automaton) have broadcast the channel's message,
 * and have a role from which receivers accept it.
 */
export const hasSentOn = (location: Location, { message, senders }: Channel): boolean =>
  senders.includes(location.role) && location.sent.includes(message);

/** Whether a rule's branch has no effect: the node keeps its location and stores no vote. */
export const ignores = (from: Location, { to, stores }: RuleBranch): boolean =>
  to === null || (to === from && !stores);

/** Returns the length of the automaton's longest path, or `Infinity` if it has a cycle. */
export const depthOf = ({ locations, moves }: Automaton): number => {
  let layer = new Set(locations);
  for (let depth = 0; depth <= locations.length; depth++) {
    const sources = layer;
    layer = new Set(moves.flatMap(({ from, to }) => (sources.has(from) ? [to] : [])));
    if (layer.size === 0) return depth;
  }
  return Infinity;
};

export const atomText = ({ votes, offset, threshold }: Atom, relation = ">="): string => {
  const count = votes.map(({ name }) => `#${name}`).join(" + ") || "0";
  const shift = offset === 0 ? "" : ` ${offset < 0 ? "+" : "-"} ${Math.abs(offset)}`;
  return `${count} ${relation} ${threshold === null ? -offset : threshold + shift}`;
};

export const testText = ({ atom, isMet }: ThresholdTest): string =>
  atomText(atom, isMet ? ">=" : "<");
