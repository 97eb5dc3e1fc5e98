/**
 * A recipe describes a random model as plain data, so that it can be generated from a seed, printed
 * and shrunk. The model built from any recipe conforms to its schemas.
 */

import type { Choices } from "./choices.ts";
import type { Connections, Faults, NetworkKind } from "../../models/language/protocol.ts";
import type { Confinable } from "./confinement.ts";

/** The type of the `value` field of a message, timer or request; `none` means no field. */
export type FieldKind = "none" | "int" | "bounded" | "node" | "flag" | "word" | "maybe";

/**
 * The optional state fields of a node besides its phase. `saved` is the on-disk copy of `count`.
 * `left` is a countdown, and `leases` has one for each of some nodes.
 */
export type Memory = "count" | "saved" | "seen" | "last" | "log" | "votes" | "left" | "leases";
/** A field update: `grow` increments, adds or sets, up to a bound; `shrink` does the reverse. */
type Effect = "grow" | "shrink";

export interface RoleRecipe {
  readonly name: string;
  readonly population: number;
  readonly phases: number;
  readonly memory: readonly Memory[];
  readonly receives: readonly string[];
  readonly timers: readonly string[];
  readonly requests: readonly string[];
  /** The fields that survive a crash; null if nodes of this role never restart. */
  readonly durable: readonly ("phase" | Memory)[] | null;
  /**
   * Whether `count` is written without fsync, so that it can be ahead of its on-disk copy `saved`.
   */
  readonly isUnsynced: boolean;
  readonly initial: readonly StartRecipe[];
  /** A role's transitions by event type and then by node phase; may include a `Restart` handler. */
  readonly rules: Readonly<Record<string, readonly (Reaction | null)[]>>;
  readonly deadlines?: Readonly<Record<string, Deadline>>;
}

/** A timer expires with the countdown `left`, one unit before it, or with its payload's lease. */
export interface Deadline {
  readonly kind: "timeout" | "deadline";
  readonly of: "left" | "warning" | "lease";
}

export interface TimeRecipe {
  /** The resolution. The other durations are given in such units. */
  readonly unit: number;
  /** The value at which the countdown `left` starts; at least 2. A lease is one unit shorter. */
  readonly span: number;
  readonly delay: number | null;
  /** Whether the delay holds only from some time on. */
  readonly isEventual: boolean;
}

export interface StartRecipe {
  readonly phase: number;
  /** The initial value of the node's counter `count`, if its role has that field. */
  readonly count: number;
  readonly sends: readonly SendRecipe[];
}

export interface Reaction {
  readonly guard: Guard;
  readonly phase: number;
  readonly effects: Readonly<Partial<Record<Memory, Effect>>>;
  readonly sends: readonly SendRecipe[];
}

/**
 * A rule's guard. `count`: the counter is positive, and is decremented; `fresh`: the sender is not
 * in `seen`; `quorum`: `seen` plus the sender is a quorum of the first role; `value`: the event's
 * field is not zero, false, null or the node itself; `expired`, `running` and `late`: the countdown is
 * 0, above 0, or one unit; `leased`: the sender's lease is running.
 */
export type Guard =
  | "none"
  | "count"
  | "fresh"
  | "quorum"
  | "value"
  | "expired"
  | "running"
  | "late"
  | "leased";

export interface SendRecipe {
  readonly tag: string;
  /**
   * A message's receivers, limited to those that accept its type. A role name means all its nodes.
   */
  readonly to: "self" | "sender" | "peers" | "everyone" | "twice" | (string & {});
  /** The payload, as an index into its domain; `copy` forwards the triggering event's value. */
  readonly value: number | "copy";
}

/**
 * Whether all of a role's rules update the history variable, so one update function can serve all.
 */
export const isRecordedWhole = (
  { name, rules }: RoleRecipe,
  recorded: Recipe["recorded"],
): boolean => {
  const tags = Object.keys(rules);
  return tags.length > 0 && tags.every((tag) => recorded.includes(`${name}.${tag}`));
};

/** A field of a node's state or of the history variable that a property can read. */
export type View =
  | "phase"
  | "up"
  | "inboxEmpty"
  | "timely"
  | Memory
  | "expired"
  | "late"
  | "fired"
  | "who";
export interface Clause {
  /** A role name, or `history` for the history variable. */
  readonly role: string;
  readonly view: View;
  readonly is: string | number | boolean | null | readonly number[];
  readonly how: "some" | "every" | "at most one";
}
export interface Condition {
  readonly clauses: readonly Clause[];
  readonly join: "and" | "or";
  readonly negated: boolean;
}
export interface PropertyRecipe extends Condition {
  readonly name: string;
  readonly kind: "always" | "alwaysStep" | "sometimes" | "atQuiescence" | "noDeadlock";
}

/** An atomic step of several nodes: the transitions of the initiator and its partners, by phase. */
export interface JointRecipe {
  readonly name: string;
  readonly role: string;
  readonly with: string;
  readonly partners: number | "all" | null;
  /**
   * The multi-node step is disabled while its initiator is in this phase; null if it has no guard.
   */
  readonly barred: number | null;
  readonly node: readonly (Reaction | null)[];
  readonly partner: readonly (Reaction | null)[];
}

export interface Recipe extends Confinable {
  /** The rules that choose among outcomes; none by default. */
  readonly choices?: Choices;
  /** The value of the parameter `top`, the upper bound of counters and `bounded` fields. */
  readonly top: number;
  readonly fields: Readonly<Record<string, FieldKind>>;
  readonly roles: readonly RoleRecipe[];
  /** The rules that update the history variable, named by role and event, as in `server.Vote`. */
  readonly recorded: readonly string[];
  /** A fixed quorum size; null for majority quorums. */
  readonly quorum: number | null;
  readonly properties: readonly PropertyRecipe[];
  readonly joint: readonly JointRecipe[];
  readonly initially: Condition | null;
  readonly network: NetworkKind | Readonly<Record<string, NetworkKind>> | null;
  readonly limits: Readonly<Record<string, number>>;
  /**
   * Tests that action limits are enforced: adds a role whose timer has this limit, and whose
   * counter overflows if the timer fires more often. Null adds no such role.
   */
  readonly meter: number | null;
  readonly faults: Faults;
  /** Nodes that are down at the start. */
  readonly down: readonly string[];
  /** Nodes that are initially partitioned from all others. */
  readonly apart: readonly string[];
  readonly resetsLinks: boolean;
  readonly connections?: Connections;
  readonly lossy: boolean;
  readonly perfect: readonly string[];
  /**
   * The timers that fire when their peer is down or partitioned away. The other failure detector
   * timers fire only when it is down.
   */
  readonly silence: readonly string[];
  readonly caps: { readonly inFlight?: number; readonly copies?: number };
  readonly within: Condition | null;
  readonly outOfReach: readonly string[];
  readonly unused: readonly string[];
  /** The names of the properties to check; null for all. */
  readonly checked: readonly string[] | null;
  /** Whether the search continues after a violation. */
  readonly continues: boolean;
  readonly time?: TimeRecipe;
  readonly unfair?: readonly string[];
}
