/** The JSON format of traces. Trace files and scripts rely on these fields. */
import { FAULT_ACTIONS, type FaultAction, strikes } from "./faults.ts";

/** The scenario options that enable state-space reductions: fewer states, same verdict. */
export const REDUCTIONS = ["symmetric", "countsVotes", "lossy"] as const;
export type Reduction = (typeof REDUCTIONS)[number];

/** The partial-order reductions that `reduce` enables. Traces do not depend on them. */
export const PARTIAL_ORDER = ["deadMessages", "commutingDeliveries", "eagerSends"] as const;
export type PartialOrder = (typeof PARTIAL_ORDER)[number];

/** How time passes in a trace that the scenario's own unit and limits do not allow. */
export interface TraceTiming {
  /** A finer unit than the scenario's; it may be a half, a quarter, and so on. */
  readonly resolution?: number;
  /** Set if time passes while a timer is due, once its limit is used up. */
  readonly overdue?: true;
  /** The timers that may fire more often than their limits allow. */
  readonly unlimited?: readonly string[];
}

/** A trace: initial states and a sequence of steps. Also used for witnesses and samples. */
export interface Counterexample {
  /**
   * The number of actions. In synchronous rounds: the number of messages that correct nodes
   * received, including detected omissions.
   */
  readonly length: number;
  /** The number of lies: Byzantine messages or omissions that deviate from the protocol. */
  readonly lies: number;
  /** The number of injected faults, such as crashes and message losses. */
  readonly faults: number;
  /** The traitors (Byzantine nodes) in this run. */
  readonly traitors: readonly string[];
  /** Whether the trace is proved minimal: first in the number of Byzantine lies, then in length. */
  readonly minimal: boolean;
  /**
   * The initial state of every node. For a traitor (Byzantine node) it is the baseline for counting
   * lies: a message is a lie if a correct node in this state would not send it.
   */
  readonly initial: Readonly<Record<string, Json>>;
  /**
   * The nondeterministically chosen fields of `initial`, for each correct node with several initial
   * states. Absent if there is no such node.
   */
  readonly chosen?: Readonly<Record<string, Json>>;
  /** Nodes that are down before the first step; absent if there are none. */
  readonly down?: readonly string[];
  /** Nodes that are partitioned from the rest before the first step; absent if there are none. */
  readonly apart?: readonly string[];
  /** The scenario's state-space reductions that were disabled for this trace; absent if none. */
  readonly without?: readonly Reduction[];
  /** Absent if time passes as the scenario says. */
  readonly timing?: TraceTiming;
  /** For each node, which JSON arrays in its state are lists or maps; absent in older traces. */
  readonly arrays?: Readonly<Record<string, ArrayKinds>>;
  /** Messages in flight before the first step. */
  readonly sent: readonly Message[];
  readonly steps: readonly Step[];
  /** Messages in flight after the last step; always empty in synchronous rounds. */
  readonly pending: readonly Message[];
  /** The notices of broken connections that nodes have yet to take at the end; absent if none. */
  readonly notices?: readonly Message[];
  /**
   * The argument for `replay --path`: the index of the initial state, then each action's index
   * among the enabled ones in canonical order, joined by dots. Null if the actions were not
   * numbered.
   */
  readonly path: string | null;
  /** Explains why the trace violates or meets its property; null in older traces. */
  readonly why: Why | null;
  /**
   * For a lasso, the length of the prefix: the remaining steps repeat forever. Equals the total
   * number of steps if the run ends by stuttering. Absent for other traces.
   */
  readonly loop?: number;
  /** Set if the trace ends in a state from which a goal is unreachable (`alwaysPossible`). */
  readonly trap?: UnreachableGoalReport;
}

/** Explains an `alwaysPossible` violation: a state from which the goal is unreachable. */
export interface UnreachableGoalReport {
  /** Rules that can still fire infinitely often, such as `server.Vote`; empty if all runs end. */
  readonly goesOn: readonly string[];
  /**
   * A shortest path to the goal from the trace's last state in which the goal was still reachable;
   * null if it never was.
   */
  readonly wayOut: {
    /** The number of trace steps before the last state from which the goal was reachable. */
    readonly after: number;
    readonly steps: readonly Step[];
  } | null;
  /** Whether a fault or a Byzantine lie could still lead to the goal; absent if unknown. */
  readonly escape?: "fault" | "lie" | "none";
}

/**
 * Marks JSON arrays as lists or maps, by path; `*` matches any index or key. Arrays that are not
 * listed are sets.
 */
export type ArrayKinds = Readonly<Record<string, "list" | "map">>;

/** Explains why a trace violates a property, or meets a witness (reachability goal). */
export interface Why {
  /** The property that is violated, or the reachability goal that is met. */
  readonly property: string;
  readonly kind: string;
  /** The source location of the property's predicate: `models/commit/two-phase-commit.ts:188`. */
  readonly source: string | null;
  /** A smallest set of nodes whose states alone violate the property. */
  readonly nodes: readonly string[];
  /**
   * The values that the property observes in the last state, for each node in `nodes` and for the
   * history variable (`node` is null).
   */
  readonly seen: readonly { readonly node: string | null; readonly value: Json }[];
  /**
   * Each checked property's truth value after 0, 1, 2, ... steps. For a liveness property, false
   * means that an obligation is pending. An `alwaysPossible` is listed only if the trace violates
   * it, and it is known from which step on.
   */
  readonly truths: readonly {
    readonly property: string;
    readonly kind: string;
    readonly holds: readonly boolean[];
  }[];
  /**
   * The steps in the causal past of the violation or reached goal, as ascending one-based numbers.
   */
  readonly past: readonly number[];
  /** Vector clocks: for each node, every other node's last step in its causal past, or 0. */
  readonly heard: Readonly<Record<string, Readonly<Record<string, number>>>>;
  /** Set if the property is a refinement. */
  readonly refinement?: AbstractRun;
}

/** The run of a specification that a trace maps to. Its last step violates the refinement. */
export interface AbstractRun {
  /** The name of the specification, and its parameters. */
  readonly model: string;
  readonly parameters: Readonly<Record<string, Json>>;
  /** For each of its nodes, which JSON arrays in the state are lists or maps. */
  readonly arrays: Readonly<Record<string, ArrayKinds>>;
  /** What each step of the trace maps to. Step 0 is the initial state. */
  readonly steps: readonly (AbstractStep & { readonly step: number })[];
  /** Why the last state is outside the specification's schemas; null if it is inside. */
  readonly outside: string | null;
  /**
   * What the specification allows in place of the last step, nearest first: steps, or initial states.
   */
  readonly instead: readonly AbstractStep[];
  /** The number of further alternatives. */
  readonly unlisted: number;
}

export interface AbstractStep {
  /** Null for an initial state, for stuttering, and if no action leads to the state. */
  readonly action: {
    readonly rule: string;
    /** The nodes that take the step, the initiator first. */
    readonly nodes: readonly string[];
    readonly tag: string;
    readonly payload: Json;
  } | null;
  /** The state of each node afterwards; null if it is outside the schemas. */
  readonly state: Readonly<Record<string, Json>> | null;
}

/** A message in flight, with its sender and receiver. */
export interface Message {
  readonly from: string;
  readonly to: string;
  readonly tag: string;
  readonly payload: Json;
}

/** A message that leaves the network as a side effect of a step. */
export interface Vanished extends Message {
  /**
   * Why the message left the network: `replaced` by a newer one where only the latest is kept,
   * declared `obsolete` by the model, `reset` because its receiver is down and crashes reset links
   * (`resetsLinks`), or `disconnected` because its connection is broken.
   */
  readonly reason: "replaced" | "obsolete" | "reset" | "disconnected";
}

/**
 * A call begins with `call`, and ends with `answer`, with `fail` (no effect), with `give-up` (effect
 * by now or never), or with `abandon` (effect at any time or never) if its client calls again.
 * `read` and `write` are the operations of a session guarantee.
 */
export const CLIENT_EVENTS = [
  "call",
  "answer",
  "fail",
  "give-up",
  "abandon",
  "read",
  "write",
] as const;

export interface ClientEvent {
  readonly client: string;
  readonly event: (typeof CLIENT_EVENTS)[number];
  /** The call that begins or ends; absent in a session, and for an answer without a call. */
  readonly call?: Json;
  readonly answer?: Json;
  /** The version that a session reads or writes. */
  readonly version?: number;
  /**
   * Set at the first event that violates the guarantee: the list of answers that some order of the
   * calls explains, or the oldest version that the session allows.
   */
  readonly expected?: Json;
}

/** The order in which checkpoints number these kinds of actions. Other faults follow them. */
const NUMBERED_KINDS = [
  "deliver",
  "discard",
  "timer",
  "request",
  "turn",
  "drop",
  "duplicate",
  "suspect",
  "crash",
  "power-loss",
  "restart",
  "joint",
  "partition",
  "one-way",
  "heal",
  "disconnect",
  "elapse",
  "stabilise",
  "drift",
  "pause",
  "resume",
] as const;

export type ActionKind = (typeof NUMBERED_KINDS)[number] | FaultAction;

/** All kinds of actions that a trace can contain. */
export const ACTION_KINDS: readonly ActionKind[] = [
  ...new Set([...NUMBERED_KINDS, ...FAULT_ACTIONS]),
];

/** Whether the subject of an action is a message in flight. */
export const actsOnMessage = (
  kind: string,
): kind is "deliver" | "discard" | FaultAction<"message"> =>
  kind === "deliver" || kind === "discard" || strikes(kind, "message");

/** A message that a node receives in a synchronous round, or the omission of an expected one. */
export interface Read {
  readonly from: string;
  /** The message received; null for an omission, where a correct node would have sent one. */
  readonly message: { readonly tag: string; readonly payload: Json } | null;
  /**
   * The name of the rule that fired, such as `server.Vote`; null if it was not enabled, or the
   * message was omitted.
   */
  readonly rule: string | null;
  /** The section of the paper that the rule cites. */
  readonly section: string | null;
  /** The rule's source location; null if unknown. */
  readonly source: string | null;
  /** Whether this differs from what a correct sender would have sent. */
  readonly lie: boolean;
  /** For a Byzantine lie, the message that a correct node would have sent; null if none. */
  readonly truth: { readonly tag: string; readonly payload: Json } | null;
}

/** One action of a trace, with its effects. */
export interface Step {
  readonly action: ActionKind;
  /** The node that acts or is affected; null for partitions, heals, time passing and stabilisation. */
  readonly node: string | null;
  /** The sender of the message that is delivered, discarded, dropped or duplicated. */
  readonly from: string | null;
  /**
   * The message, timer or request that triggers the step, with its fields; null for a crash or a
   * node's step in a synchronous round.
   */
  readonly message: { readonly tag: string; readonly payload: Json } | null;
  /** The name of the rule that fired: its role and event, such as `server.Vote`. */
  readonly rule: string | null;
  /** The section of the paper that the rule cites. */
  readonly section: string | null;
  /** The rule's source location: `models/commit/two-phase-commit.ts:88`. */
  readonly source: string | null;
  /** Whether the node receives a lie: a message that a correct sender would not have sent. */
  readonly lie: boolean;
  /** The zero-based round number in a synchronous model; otherwise null. */
  readonly round: number | null;
  /** In a synchronous round, the messages that the node receives before its `Round` rule runs. */
  readonly reads: readonly Read[];
  /** The state of the node after the step. */
  readonly state: Json;
  /** The messages that the node sends in this step. */
  readonly sends: readonly Sent[];
  /** For a delivery from a lossy FIFO queue, the earlier messages that are lost; absent if none. */
  readonly lost?: readonly { readonly tag: string; readonly payload: Json }[];
  /**
   * If a quorum of votes is delivered in one step (`countsVotes`), the senders of the identical
   * votes counted before this one; absent if none.
   */
  readonly counted?: readonly string[];
  /** Messages that the step removes from the network without delivering them; absent if none. */
  readonly vanished?: readonly Vanished[];
  /** What the step records for `linearizable` or `session`, in order; absent if nothing. */
  readonly clients?: readonly ClientEvent[];
  /** The sends that were lost because the node crashed during the step; null if it did not. */
  readonly unsent: readonly Sent[] | null;
  /** Where among the file calls of its rule the node crashed; absent if it did not. */
  readonly interrupted?: Interrupted;
  /** For a network partition, the nodes on the side that is cut off. */
  readonly side: readonly string[];
  /**
   * Other nodes that the step involves, and their resulting states: the participants of a joint
   * step, the other end of a connection that breaks, or those whose countdowns run down.
   */
  readonly partners: readonly { readonly node: string; readonly state: Json }[];
  /** The time that passes in the step; absent if none does. */
  readonly duration?: number;
  /** For a drift, the time that the node's clock gains; negative if it loses time. */
  readonly drift?: number;
  /** Under a `delay`, how long the step's message has been in flight, up to that; absent if 0. */
  readonly age?: number;
  /** Set if the node learns that its connection to `from` broke or is back: no node sent this. */
  readonly notice?: true;
  /**
   * The broken connection on which the message or notice comes: 1 is the oldest that the node has
   * not closed. Absent for the current one, and for `Disconnected` of the oldest.
   */
  readonly late?: number;
}

/** A message sent in a step; the sender is the step's node. */
export interface Sent {
  readonly to: string;
  readonly tag: string;
  readonly payload: Json;
}

/** A JSON value. Sets are sorted arrays, maps sorted arrays of pairs. */
export type Json =
  | string
  | number
  | boolean
  | null
  | readonly Json[]
  | { readonly [field: string]: Json };

/** A crash between the file calls of one rule. A call is told as `rename temp config`. */
export interface Interrupted {
  /** The fault whose budget the crash spends. */
  readonly fault: "crash" | "crashMidStep" | "powerLoss";
  /** The calls that have returned. */
  readonly done: readonly string[];
  /** The call that has not; null after the last. */
  readonly next: string | null;
}
