/** The types of rules and properties. */
import type { NodeId, NodesOf, Observation, Observed, Send } from "./protocol-values.ts";
import type { Schema as S } from "./schema.ts";

// ── Rules: a guard, the next state, and the messages sent ───────────────────────────────────────

/**
 * A pure function that handles one message, timer or request at one node. It returns the next state
 * and the messages to send, or `null` if its guard fails. The event is then disabled: a message
 * stays in flight, except in a `fifo` network or in synchronous rounds, where it is dropped.
 * @category Rules
 */
export type Rule<State, Event, Context> = Cited<
  [state: State, event: Event, context: Context],
  Outcome<State>
>;

/** The function for a step of one or several nodes, with an optional citation of the paper. */
export interface Cited<Given extends readonly unknown[], Result> {
  (...given: Given): Result | null;
  /** The section of the paper that the rule implements, such as "5.4.1". */
  readonly section?: string;
  /** For a timer with a deadline: the time that remains. */
  left?(this: void, ...given: Given): number | null | undefined;
}

/**
 * The type of `deadline` and `timeout`. Each argument has its own type parameter, since `left` and
 * `rule` may declare only the first.
 */
export type Timed = <State, Event, Context>(
  left: (state: State, event: Event, context: Context) => number | null | undefined,
  rule: (state: State, event: Event, context: Context) => NoInfer<Outcome<State>> | null,
) => Rule<State, Event, Context>;

/**
 * The result of a rule, as `become` creates it: the node's next state and the messages that it
 * sends.
 * @category Rules
 */
export interface Outcome<State> {
  /** The node's state after the step. */
  readonly state: State;
  /** The messages that the step sends. */
  readonly sends: readonly Send[];
}

/**
 * The constants of a run: its nodes by role, all nodes, the quorums, and the parameters.
 * @category Rules
 */
export interface Setting<R extends string = string, P = unknown> {
  /** The ids of the nodes of each role, whether they are up or not. */
  readonly nodes: { readonly [K in R]: NodesOf<K> };
  /** The ids of all nodes, including those of stores. */
  readonly everyone: readonly NodeId[];
  // A method has bivariant parameters, so a function of a set and a list is assignable to it.
  /**
   * Whether `members` are a quorum of the nodes `of`: a majority, unless the model defines its own
   * `quorum`.
   *
   * @example
   * ```ts
   * import { type Context, NodeId } from "strategos/model";
   *
   * const hasWon = (votes: ReadonlySet<NodeId>, { quorum, nodes }: Context<"server">) =>
   *   quorum(votes, nodes.server);
   * ```
   */
  quorum(this: void, members: Iterable<NodeId>, of: Iterable<NodeId>): boolean;
  /** The values of the model's parameters in this scenario. */
  readonly parameters: P;
}

/** A custom quorum predicate, instead of majorities. `members` is a subset of `of`. */
export type Quorum<P = unknown> = (
  members: ReadonlySet<NodeId>,
  of: readonly NodeId[],
  parameters: P,
) => boolean;

/**
 * The third argument of a rule: the node's own id, the other nodes and the scenario's parameters.
 * @category Rules
 */
export interface Context<R extends string = string, P = unknown> extends Setting<R, P> {
  /** The id of this node. */
  readonly self: NodeId;
  /** The other nodes of the same role. */
  readonly peers: readonly NodeId[];
}

/**
 * The rules of one role, by the name of the message, timer or request that each handles.
 * @category Rules
 */
export type RuleTable = Readonly<Record<string, Rule<object, object, Context>>>;

/** Whether a message is obsolete: it can never again affect a node that has reached this state. */
export type Obsolete<State = object, Message = object, C = Context> = (
  node: State,
  message: Message,
  context: C,
) => boolean;

/** Per role, predicates for messages that can have no more effect: one for all, or one per type. */
export type ObsoleteTable = Readonly<
  Record<string, Obsolete | Readonly<Record<string, Obsolete>> | undefined>
>;

// ── History ─────────────────────────────────────────────────────────────────────────────────────

/**
 * A function that updates the history variable (a record of the run, which only properties read)
 * after a rule has fired. Declared under the tag of that rule, or once for all steps of a role,
 * including restarts.
 *
 * The last argument is the rule's context, with the node's state before and after the step. `tag`
 * names the message, timer or request that triggered the step.
 * @category Properties
 */
export type Recorder<
  History = object,
  State = object,
  Event = object,
  Tag extends string = string,
  C = Context,
> = (
  history: History,
  event: Event,
  step: C & {
    readonly before: State;
    readonly after: State;
    readonly tag: Tag;
    /** The label of the step's outcome, if its rule has returned `oneOf`. */
    readonly outcome?: string | undefined;
  },
) => History;

/** For each role, one history-variable update for all steps, or one per event tag. */
export type RecorderTable = Readonly<Record<string, Recorder | Readonly<Record<string, Recorder>>>>;

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

/**
 * The argument of a property's predicate: for each role the observed values, in node order, and the
 * observed value of the history variable.
 */
export type Seen<O> = {
  readonly [K in keyof O]: K extends "history" ? Result<O[K]> : readonly Result<O[K]>[];
};
type Result<F> = F extends (...of: never[]) => infer R ? R : never;

/**
 * What nodes hold to be true, such as their decisions, as `facts` declares it.
 * @category Properties
 */
export interface Facts<Fact = Observed> {
  /** The schema of one fact. */
  readonly schema: S.Schema.AnyNoContext & { readonly Type: Fact };
  /** For each role, the function that lists the facts of a node's state. */
  readonly observation: Observation;
  /** A fact counts once this many nodes have held it: a number, or a parameter's name. */
  readonly holders: number | string;
}

/**
 * What `consistent` forbids of the facts that count in one run.
 * @category Properties
 */
export interface FactRules<Fact> {
  /** Whether two different facts exclude each other. It is tried in both orders. */
  readonly conflict?: (one: Fact, other: Fact) => boolean;
  /** Selects the facts that at most one node may ever hold; `true` selects all. */
  readonly unique?: true | ((fact: Fact) => boolean);
  /** Selects the facts that must never count. */
  readonly never?: (fact: Fact) => boolean;
}

/**
 * A property over facts, as data. An invariant is violated, and a witness is met, by a run that
 * breaks one of its rules.
 * @category Used by the checker
 */
export interface Claim extends FactRules<Observed> {
  /** The facts to which the rules apply. */
  readonly facts: Facts;
  /** Selects the facts that at most one node may ever hold. */
  readonly unique?: (fact: Observed) => boolean;
  /** The field of the history variable that records the facts. The checker adds it. */
  readonly field?: string;
}

/** A property's predicate, over the values that it reads from nodes and the history variable. */
interface Condition {
  readonly observation: Observation;
  /** The roles for each of whose nodes the property is checked separately. */
  readonly forEach?: readonly string[];
  /** Set by `consistent` and `sometimesHeld`. The checker derives the predicate from it. */
  readonly claim?: Claim;
  holds(...seen: readonly object[]): boolean;
  /** Says why the property is false. It is called only for a reported violation. */
  message?(...seen: readonly object[]): string;
}
/**
 * A property with one condition on states, as `always` or `eventually` creates it. `kind` names
 * that function.
 * @category Properties
 */
export interface StateProperty extends Condition {
  readonly kind:
    | ("always" | "sometimes" | "atQuiescence" | "noDeadlock")
    | ("alwaysPossible" | "eventually" | "infinitelyOften" | "eventuallyAlways");
}
/**
 * A property that compares the states before and after a step, as `alwaysStep` creates it.
 * @category Properties
 */
export interface StepProperty extends Condition {
  readonly kind: "alwaysStep";
}
/**
 * A property with a premise and a goal, as `leadsTo` or `alwaysPossible` creates it. Every state
 * that satisfies `due` leads, or can lead, to one that satisfies `holds`.
 * @category Properties
 */
export interface Response extends Condition {
  readonly kind: "leadsTo" | "alwaysPossible";
  due(...seen: readonly object[]): boolean;
}
/**
 * The property that a model does only what a simpler model allows, as `refines` creates it.
 * @category Properties
 */
export interface Refinement extends Condition {
  readonly kind: "refines";
  readonly specification: { readonly name?: string };
  readonly mapping: (seen: never, abstract: never) => unknown;
  readonly parameters?: (own: never) => unknown;
}
/**
 * A property given by a formula of temporal logic, as `temporal` creates it. No single state
 * satisfies it, so `holds` is true only where `forEach` exempts a run from it.
 * @category Properties
 */
export interface Temporal extends Condition {
  readonly kind: "temporal";
  readonly formula: string;
  readonly predicates: Readonly<Record<string, (seen: never) => boolean>>;
}
/**
 * A requirement that the checker verifies, as `always`, `sometimes`, `eventually` and similar
 * functions create it.
 * @category Properties
 */
export type Property = StateProperty | StepProperty | Refinement | Response | Temporal;

/**
 * A condition that limits a search, as `within` creates it (a state constraint in TLC). A state
 * that fails it is checked, but the search does not continue from it.
 * @category Scenarios and faults
 */
export type Within = Omit<StateProperty, "kind" | "forEach" | "message" | "claim">;

/**
 * The optional last argument of `always` and similar functions, which adds your own explanation to
 * a reported violation.
 * @category Properties
 */
export interface PropertyOptions<Given extends readonly unknown[]> {
  /**
   * Says why the property is false. A function gets the same arguments as the predicate, and is
   * called only for a reported violation, so it cannot change a verdict.
   */
  readonly message?: string | ((...seen: Given) => string);
}

export type OfWitness = <O extends Observation>(
  of: O,
  holds: (seen: Seen<O>) => boolean,
) => Property;
export type OfState = <O extends Observation>(
  of: O,
  holds: (seen: Seen<O>) => boolean,
  options?: PropertyOptions<[seen: Seen<O>]>,
) => Property;
export type OfStep = <O extends Observation>(
  of: O,
  holds: (before: Seen<O>, after: Seen<O>) => boolean,
  options?: PropertyOptions<[before: Seen<O>, after: Seen<O>]>,
) => Property;
export type OfResponse = <O extends Observation>(
  of: O,
  due: (seen: Seen<O>) => boolean,
  holds: (seen: Seen<O>) => boolean,
  options?: PropertyOptions<[seen: Seen<O>]>,
) => Property;
