/** The JSON form of traces. Trace files and scripts rely on it. */

/** The fields of a scenario that make a search visit fewer states for the same verdict. */
export const REDUCTIONS = ["symmetric", "countsVotes", "lossy"] as const;
export type Reduction = (typeof REDUCTIONS)[number];

export interface Counterexample {
  /**
   * The number of actions; in rounds, of messages that loyal nodes read, noticed silences included.
   */
  readonly length: number;
  readonly lies: number;
  readonly faults: number;
  readonly traitors: readonly string[];
  /** Whether it is proved that no trace has fewer lies, and none with as few lies is shorter. */
  readonly minimal: boolean;
  /**
   * The initial state of every node. For a traitor, it is the state against which its lies are
   * measured: a message is a lie if a loyal node in this state would not send it.
   */
  readonly initial: Readonly<Record<string, Json>>;
  /**
   * For each loyal node with several initial states, the fields of its `initial` that could have
   * been otherwise; absent if there is no such node.
   */
  readonly chosen?: Readonly<Record<string, Json>>;
  /** Nodes that are down before the first step; absent if there are none. */
  readonly down?: readonly string[];
  /** Nodes that are cut off from all others before the first step; absent if there are none. */
  readonly apart?: readonly string[];
  /** Reductions of the scenario that this trace is run without; absent if there are none. */
  readonly without?: readonly Reduction[];
  /** For each node, which arrays in its states are lists and maps; absent in older traces. */
  readonly arrays?: Readonly<Record<string, ArrayKinds>>;
  /** Messages in flight before the first step. */
  readonly sent: readonly Message[];
  readonly steps: readonly Step[];
  /** Messages in flight after the last step; always empty in rounds. */
  readonly pending: readonly Message[];
  /**
   * The path for `replay --path`: the index of the initial state, then that of each action among
   * the enabled ones in canonical order, joined by dots. Null if the actions were not numbered.
   */
  readonly path: string | null;
  /** The explanation of the end; null in older traces. */
  readonly why: Why | null;
  /**
   * For a run without end, the number of steps before its loop: the steps after them repeat for
   * ever. It is the number of all steps if nothing more happens. Absent if the run is no loop.
   */
  readonly loop?: number;
  /** For a state from which a goal is out of reach for ever; otherwise absent. */
  readonly trap?: Trap;
}

/** A state from which a goal cannot be reached any more. */
export interface Trap {
  /** Rules that can fire there again and again, as `role.Tag`; none if all comes to an end. */
  readonly goesOn: readonly string[];
  /** The shortest way to the goal from the last state that had one; null if there is no such. */
  readonly wayOut: {
    /** The number of steps of the trace before that state. */
    readonly after: number;
    readonly steps: readonly Step[];
  } | null;
  /** The kind of step that could still lead to the goal; absent if that is unknown. */
  readonly escape?: "fault" | "lie" | "none";
}

/**
 * Kinds of arrays by path, where `*` stands for any index or key. Arrays that are not listed are
 * sets.
 */
export type ArrayKinds = Readonly<Record<string, "list" | "map">>;

/** Explains why a trace ends in a violation, or with a witness that is met. */
export interface Why {
  /** The property that is violated, or the witness that is met. */
  readonly property: string;
  readonly kind: string;
  /** The place of its predicate: `models/commit/two-phase-commit.ts:188`. */
  readonly source: string | null;
  /** The fewest nodes that violate it by themselves, as if there were no others. */
  readonly nodes: readonly string[];
  /**
   * The values that the property observes of these nodes at the end, and of the history (`node` is
   * null).
   */
  readonly seen: readonly { readonly node: string | null; readonly value: Json }[];
  /**
   * For each judged property, whether it holds, or is met, after 0, 1, 2, ... steps. For a liveness
   * property, false means pending. An `alwaysPossible` is listed only if the trace violates it.
   */
  readonly truths: readonly {
    readonly property: string;
    readonly kind: string;
    readonly holds: readonly boolean[];
  }[];
  /** The causal past of the end: step numbers from 1 on, ascending. */
  readonly past: readonly number[];
  /** For each node, the last step of every other node in its causal past; 0: none. */
  readonly heard: Readonly<Record<string, Readonly<Record<string, number>>>>;
}

export interface Message {
  readonly from: string;
  readonly to: string;
  readonly tag: string;
  readonly payload: Json;
}

/** A message that leaves the network as a side effect of a step. */
export interface Vanished extends Message {
  /**
   * `replaced`: by a newer one, in a `latest` network. `obsolete`: as the model claims. `reset`:
   * its receiver is down, in a scenario with `resetsLinks`.
   */
  readonly reason: "replaced" | "obsolete" | "reset";
}

/** All kinds of actions. */
export const ACTION_KINDS = [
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
] as const;
export type ActionKind = (typeof ACTION_KINDS)[number];

/** One message that a node reads in its turn, or a silence that it notices instead. */
export interface Read {
  readonly from: string;
  /** Null for a silence: a loyal node would have sent something. */
  readonly message: { readonly tag: string; readonly payload: Json } | null;
  /** The rule that fired, as `role.Tag`; null if it was not enabled, and for a silence. */
  readonly rule: string | null;
  readonly section: string | null;
  readonly source: string | null;
  readonly lie: boolean;
  /** For a lie, the message that a loyal node would have sent instead; null if none. */
  readonly truth: { readonly tag: string; readonly payload: Json } | null;
}

export interface Step {
  readonly action: ActionKind;
  /** The node that acts or is affected; null for partitions and heals. */
  readonly node: string | null;
  /** The sender of the message that is delivered, discarded, dropped or duplicated. */
  readonly from: string | null;
  /** The message, timer or request with its fields; null for crashes and turns. */
  readonly message: { readonly tag: string; readonly payload: Json } | null;
  /** The rule that fired, as `role.Tag`. */
  readonly rule: string | null;
  /** The section of the paper that the rule cites. */
  readonly section: string | null;
  /** The place of the rule: `models/commit/two-phase-commit.ts:88`. */
  readonly source: string | null;
  /** Whether the node reads a lie. */
  readonly lie: boolean;
  /** For a turn, its round from 0 on, and the messages read before the node's `Round` rule. */
  readonly round: number | null;
  readonly reads: readonly Read[];
  /** The state of the node after the step. */
  readonly state: Json;
  readonly sends: readonly Sent[];
  /**
   * For a delivery in a lossy queue, the earlier messages that never arrive; absent if there are
   * none.
   */
  readonly lost?: readonly { readonly tag: string; readonly payload: Json }[];
  /**
   * Where votes are counted, the senders of equal votes that count before this one; absent if there
   * are none.
   */
  readonly counted?: readonly string[];
  /** Undelivered messages that are no longer in flight after the step; absent if there are none. */
  readonly vanished?: readonly Vanished[];
  /** The sends that were lost because the node crashed during the step; null if it did not. */
  readonly unsent: readonly Sent[] | null;
  /** For a partition, the nodes on the side that is cut off. */
  readonly side: readonly string[];
  /** For a joint step, the other participants with their states after it. */
  readonly partners: readonly { readonly node: string; readonly state: Json }[];
}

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
