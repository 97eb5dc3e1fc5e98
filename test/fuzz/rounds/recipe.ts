/**
 * A recipe describes a random synchronous model as plain data, so that it can be generated from a
 * seed, printed and shrunk. The model built from any recipe conforms to its schemas.
 */
import type { Confinable } from "../confinement.ts";
import type { Condition, PropertyRecipe as AnyPropertyRecipe } from "../recipe.ts";

export interface PropertyRecipe extends AnyPropertyRecipe {
  readonly kind: "always" | "sometimes" | "atQuiescence";
}

export interface Recipe extends Confinable {
  /** The upper bound of node counters and of numbers in messages. */
  readonly top: number;
  /** No rule fires from this round on, so that every run terminates. */
  readonly rounds: number;
  /** The payload fields of each message type, in declaration order. */
  readonly fields: Readonly<Record<string, readonly FieldRecipe[]>>;
  readonly roles: readonly RoleRecipe[];
  readonly properties: readonly PropertyRecipe[];
  readonly within: Condition | null;
  readonly outOfReach: readonly string[];
  /** The names of the properties to check; null for all. */
  readonly checked: readonly string[] | null;
}

export interface FieldRecipe {
  readonly name: "value" | "at";
  readonly kind: "flag" | "word" | "number" | "node" | "maybe";
}

/** The optional state fields of a node. `log` records the order of message delivery. */
export type Memory = "count" | "seen" | "last" | "log";

export interface RoleRecipe {
  readonly name: string;
  readonly population: number;
  readonly phases: number;
  readonly memory: readonly Memory[];
  readonly receives: readonly string[];
  /**
   * The fields, as `Type.field`, that tell apart one sender's messages of a type in a round (marked
   * with `position`); they may differ between receiving roles.
   */
  readonly positions: readonly string[];
  readonly initial: readonly StartRecipe[];
  /** A role's transitions by message type or end of round (`Round`), and then by node phase. */
  readonly rules: Readonly<Record<string, readonly Reactions[]>>;
}

export interface StartRecipe {
  readonly phase: number;
  readonly sends: readonly SendRecipe[];
}

/** Guarded alternatives: the first enabled one fires; if none is, the rule returns null. */
export type Reactions = readonly Reaction[];

export interface Reaction {
  readonly guard: Guard;
  readonly phase: number;
  readonly effects: Readonly<Partial<Record<Memory, "grow" | "shrink">>>;
  readonly sends: readonly SendRecipe[];
}

/**
 * A rule's guard. `round`: the round is `at`; `late`: it is later; `value`, `position`: the
 * message's `value` or `at` field has index `at` in its domain; `sender`: the sender is node `at`;
 * `fresh`: the sender is not in `seen`; `heard`: `count`, `seen` or `log` has reached size `at`.
 */
export interface Guard {
  readonly is: "none" | "round" | "late" | "value" | "position" | "sender" | "fresh" | "heard";
  readonly at: number;
}

export interface SendRecipe {
  readonly tag: string;
  /**
   * A message's receivers, limited to those that accept its type. A role name means all its nodes.
   */
  readonly to: "self" | "sender" | "peers" | "others" | "everyone" | "twice" | (string & {});
  /**
   * The source of the payload value: a constant index, the received message, or the node's state.
   */
  readonly value: number | "copy" | "memory";
  readonly at: number | "copy" | "round";
}
