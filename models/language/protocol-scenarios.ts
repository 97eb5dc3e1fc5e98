/**
 * The types of scenarios and bugs: the bounds of an exploration, its faults, and the expected
 * result.
 */
import type { Joint } from "./protocol-joint.ts";
import type { Recursion } from "./protocol-recursion.ts";
import type { ObsoleteTable, Quorum, RuleTable, Within } from "./protocol-rules.ts";
import type { Schema as S } from "./schema.ts";
import type { StoreFaults } from "./store-types.ts";

/**
 * How the network delivers messages: in which order, and how often.
 *
 * - `bag`: at most once, in any order.
 * - `set`: any number of times, in any order.
 * - `fifo`: once, in order for each pair of nodes. A message that its rule declines is lost.
 * - `queue`: like `fifo`, but a declined message waits at the head and blocks those behind it.
 * - `latest`: once. A newer message replaces an older one of the same pair of nodes and tag.
 * @category Scenarios and faults
 */
export type NetworkKind = "bag" | "set" | "fifo" | "queue" | "latest";

/**
 * How often a fault may occur in one run: in total, or for each role, message or timer by name.
 * @category Scenarios and faults
 */
export type Budget<Name extends string> = number | { readonly [N in Name]?: number };

/**
 * A number given by a parameter, as in `"ttl"` or `"ttl + 1"`. Any text compiles, so that a plain
 * `Scenario` fits every model; the name is checked at run time.
 */
type Named<Parameters> = Extract<keyof Parameters, string> | (string & {});

/**
 * The network partitions that a scenario allows, and how many may occur in one run. Each group in
 * `sides` is one side of a partition, and all other nodes are the other side.
 * @category Scenarios and faults
 */
export interface Sides {
  /** The maximum number of partitions in one run. */
  readonly times: number;
  /** The groups of nodes, by name, that may be cut off from the rest. */
  readonly sides: readonly (readonly string[])[];
}

/**
 * The maximum number of times that each fault may occur in a run. A fault without a budget never
 * occurs. A budget of `Infinity` is never used up, and is not part of the state.
 * @category Scenarios and faults
 */
export interface Faults<
  RoleName extends string = string,
  Message extends string = string,
  Perfect extends string = string,
  Parameters = object,
> {
  /** A message is lost. */
  readonly drop?: Budget<Message>;
  /** A message is duplicated. */
  readonly duplicate?: Budget<Message>;
  /** A node crashes between two steps. The budget may be a parameter's name. */
  readonly crash?: Budget<RoleName> | Named<Parameters>;
  /**
   * A node crashes right after a step, having sent any subset of that step's messages. The budget
   * may be a parameter's name.
   */
  readonly crashMidStep?: Budget<RoleName> | Named<Parameters>;
  /** A node crashes, and its `unsynced` fields revert to their last synced values. */
  readonly powerLoss?: Budget<RoleName>;
  /** A crashed node restarts, keeping only its durable fields. */
  readonly restart?: Budget<RoleName>;
  /** A false suspicion: a failure detector's timer expires although its peer has not failed. */
  readonly suspect?: Budget<Perfect>;
  /**
   * A network partition into two sides, any two by default. No message crosses it until it heals.
   */
  readonly partition?: number | Sides;
  /** A one-way partition: no message passes from the given side to the others until it heals. */
  readonly oneWay?: number | Sides;
  /**
   * The connection between two nodes breaks: what is in flight on it is lost, or arrives late. Each
   * end runs its rules `Disconnected` and `Reconnected`, if it has them, at its own time.
   */
  readonly disconnect?: Budget<RoleName>;
  /** The time that clocks gain or lose in a run, as a number or a parameter's name. */
  readonly drift?: Budget<RoleName> | Named<Parameters>;
  /** A node takes no step and misses its deadlines, until it resumes. Its clock keeps running. */
  readonly pause?: Budget<RoleName>;
}

/**
 * How the nodes of a scenario behave when a connection between them breaks. If a field is left out,
 * a check also searches the runs that its default excludes, and fails if one of them violates a
 * property.
 * @category Scenarios and faults
 */
export interface Connections<RoleName extends string = string> {
  /**
   * Roles whose nodes have a connection to every other node, which a crash of either end breaks.
   * The roles that have a budget for `disconnect` need not be listed.
   */
  readonly of?: readonly RoleName[];
  /**
   * Roles that see a broken connection close before the next one opens, as the end that dials does.
   * Default: of two roles, the one that speaks first.
   */
  readonly closesFirst?: readonly RoleName[];
  /** Roles that may never learn of a break, as without keep-alive. Default: none. */
  readonly halfOpen?: readonly RoleName[];
  /**
   * Roles that may handle a late message even after `Disconnected`, as from a work queue. Default:
   * none.
   */
  readonly readsAfterClose?: readonly RoleName[];
  /**
   * Whether the reply to a message from a broken connection goes out on the current one. Default:
   * it is lost.
   */
  readonly reroutesReplies?: boolean;
}

/**
 * One configuration in which a model is checked: its parameters, network, faults and limits, and
 * the expected result. A fault without a budget never occurs.
 * @category Scenarios and faults
 */
export interface Scenario<
  Parameters = object,
  RoleName extends string = string,
  Message extends string = string,
  Timer extends string = string,
  Limited extends string = string,
  PropertyName extends string = string,
> {
  /**
   * The values of the model's parameters, such as `{ nodes: 3 }`. A call of `model` may leave it out
   * if no parameter needs a value.
   */
  readonly parameters: Parameters;
  /** Delivery semantics, for all messages or per tag; `*` covers the other tags. Default: `bag`. */
  readonly network?: NetworkKind | { readonly [T in Message | "*"]?: NetworkKind };
  /**
   * If `true`, any message may be lost. Loss is not a separate action: a lost message stays in
   * flight forever. In a `fifo` or a `queue`, delivering a later message drops the earlier ones.
   * Use `faults.drop` to bound the number of losses instead.
   */
  readonly lossy?: true;
  /**
   * The longest time that a message takes, as a number or a parameter's name. Default: any time.
   */
  readonly delay?: number | Named<Parameters>;
  /**
   * Partial synchrony: `delay` holds only from some time on, which every fair run reaches. An
   * observation sees in its context's `timely` whether that time has come.
   */
  readonly timely?: "eventually";
  /**
   * The unit in which the search lets time pass, 1 by default. Countdowns and `delay` must be
   * multiples of it. If a rule reads the instants in between, `check` searches those too.
   */
  readonly resolution?: number;
  /** If `true`, the design counts ticks: nothing happens between two multiples of `resolution`. */
  readonly discrete?: true;
  /**
   * Limits how often a timer, request or multi-node step may happen in a run, over all nodes and
   * roles together. Default: whenever its guard allows.
   */
  readonly limits?: { readonly [T in Limited]?: number };
  /**
   * How often each fault may occur in one run, such as `{ crash: 1, drop: 2 }`. Default: no faults.
   */
  readonly faults?: Faults<RoleName, Message, Timer, Parameters> & StoreFaults;
  /**
   * Nodes that are initially down, by name: `["server3"]`. Such a node is in an initial state, and
   * has sent nothing. With a budget for `restart`, it restarts like a crashed node.
   */
  readonly down?: readonly string[];
  /**
   * One side of an initial network partition, by node name: `["server3"]`. The partition can heal
   * only if `partition` or `oneWay` has a budget.
   */
  readonly apart?: readonly string[];
  /**
   * If `true`, a crash loses all messages in flight to the node, and those sent to it while it is
   * down.
   */
  readonly resetsLinks?: true;
  /**
   * In synchronous rounds, the order in which a node reads its messages of a round. `"any"` tries
   * every order. `"fixed"` states that a node reads sender by sender, in the order of the roles.
   * By default that order is searched first, and a violation in another order fails the check.
   */
  readonly inboxOrder?: "fixed" | "any";
  /** How nodes use connections that break. */
  readonly connections?: Connections<RoleName | (string & {})>;
  /**
   * Timers that act as perfect failure detectors: they expire only when the peer that they name is
   * down, and no message from it is in flight to the node. Timers not listed here may expire at any
   * time.
   */
  readonly perfect?: readonly Timer[];
  /**
   * Timers that act as real timeouts: they expire when their peer is down, like `perfect` timers,
   * and also while a partition blocks the link from the peer to the node.
   */
  readonly silence?: readonly Timer[];
  /**
   * Messages, timers, requests and joint steps that are exempt from weak fairness: liveness
   * properties must hold even if they stay enabled forever and never occur. `restart` and `heal`
   * can be listed too. Faults are always unfair, and everything else is fair unless listed here.
   */
  readonly unfair?: readonly (Limited | Message | "restart" | "heal" | (string & {}))[];
  /**
   * Messages, timers, requests and joint steps under strong fairness: one that is enabled infinitely
   * often occurs infinitely often, even if it is disabled in between. So a message that is resent
   * forever eventually arrives, in spite of `drop: Infinity`. `"Charge:charged"` names one
   * outcome of a rule that returns `oneOf`, and so assumes that a retry succeeds in the end.
   */
  readonly stronglyFair?: readonly (Limited | Message | (string & {}))[];
  /**
   * Limits on the number of messages in flight, and on the copies of one message to one node.
   * States beyond a limit are not expanded, as with `within`.
   */
  readonly caps?: {
    readonly inFlight?: number;
    readonly copies?: number;
    /** How many events of watches may be in flight to one node. Default: 6. */
    readonly events?: number;
  };
  /**
   * Enables symmetry reduction: states that differ only by a permutation of interchangeable nodes
   * count as one. It gives the same verdict and counterexample length with up to n! times fewer
   * states.
   */
  readonly symmetric?: true;
  /**
   * Enables the vote-counting reduction for the messages in `votes`: a node proceeds as soon as
   * enough votes have been sent, and traitors may supply any vote. States then contain neither
   * in-flight nor received votes. The checker verifies that nodes only count these messages.
   */
  readonly countsVotes?: true;
  /**
   * Enables partial-order reduction: messages that can have no effect are dropped, and steps whose
   * order cannot matter are taken at once. Its counts are reproducible, so `expect` can state them.
   * It gives the same verdict with fewer states, or says why it is not used. A counterexample may
   * not be minimal.
   */
  readonly reduce?: true;
  /**
   * How `check` treats a scenario that is too large to search. `"lemmas"` proves the invariants by
   * local lemmas, as for a quorum protocol with five nodes. `"simulation"` tries random runs, so its
   * pass is only a sample. `conform` skips such a scenario, except with random runs.
   */
  readonly method?: "lemmas" | "simulation";
  /** With `method: "simulation"`, the seed that determines all runs. Default: 1. */
  readonly seed?: number;
  /** With `method: "simulation"`, the number of runs that a pass needs. Default: as in `simulate`. */
  readonly runs?: number;
  /** With `method: "simulation"`, the most steps of one run. Default: as in `simulate`. */
  readonly steps?: number;
  /** With `method`, the properties that `check` leaves to other scenarios, such as liveness. */
  readonly skip?: readonly PropertyName[];
  /**
   * A condition, made by `within`, that limits the search. A state that fails it is checked against
   * `always` invariants and counted as cut off, but the search does not continue from it.
   */
  readonly within?: Within;
  /**
   * Witnesses (`sometimes` properties) that must be unreachable within these bounds; all others
   * must be reached. Also lists liveness properties that these bounds cannot decide.
   */
  readonly outOfReach?: readonly PropertyName[];
  /**
   * Fault budgets and limits that may stay unused in this scenario. Any other that is never used
   * makes the verdict `vacuous`.
   */
  readonly unused?: readonly (keyof Faults | keyof StoreFaults | Limited)[];
  /**
   * The open questions on which a pass may rest, by the names that a refused pass prints, such as
   * `"symmetry"`. The report still lists them, and no verdict changes.
   */
  readonly accepts?: readonly string[];
  /**
   * Marks a scenario that takes minutes: `check --all` and `conform` skip it without `--nightly`.
   * It does not affect any result.
   */
  readonly nightly?: true;
  /** The expected result. Default: all properties hold. Any count given here must match exactly. */
  readonly expect?: Holds | Violated<PropertyName>;
}
interface Pinned {
  /** Ignored: every pinned count is enforced. */
  readonly storeVersion?: number;
  /** Ignored: every pinned count is enforced. */
  readonly roundsVersion?: number;
}
interface Holds extends Pinned {
  readonly verdict: "holds-within-bounds";
  /** The number of distinct global states. */
  readonly states?: number;
  /** TLC's "states generated": the initial states, plus every enabled action of every state. */
  readonly generated?: number;
  /** The number of levels of the breadth-first search. Initial states are on the first. */
  readonly depth?: number;
}
interface Violated<PropertyName extends string> extends Pinned {
  readonly verdict: "violated";
  /** The name of the property that must be violated. */
  readonly property: PropertyName;
  /** The shortest counterexample's length in steps or, if synchronous, in messages received. */
  readonly length?: number;
}

/**
 * A flaw in the verification of signatures, made by `passesFor`.
 * @category Byzantine faults
 */
export interface SignatureFlaw {
  readonly from: S.Schema.AnyNoContext;
  readonly to: S.Schema.AnyNoContext;
  readonly uncovered: readonly string[];
}

/**
 * A deliberately faulty variant of a model, which shows that a property catches the mistake.
 * Omitted parts stay unchanged.
 * @category Scenarios and faults
 */
export interface Bug<
  Tables = Readonly<Record<string, Partial<RuleTable>>>,
  Durable = Readonly<Record<string, readonly string[]>>,
  PropertyName extends string = string,
  ScenarioName extends string = string,
  Parameters = Readonly<Record<string, unknown>>,
> {
  /** The name of the property that the bug must violate. */
  readonly breaks: PropertyName;
  /** The name of the scenario in which the bug is checked. */
  readonly in: ScenarioName;
  /**
   * The shortest counterexample's length in steps or, if synchronous, in messages received.
   * Without it, any length is as expected. It is ignored for a reachability goal (`sometimes`),
   * which has no counterexample.
   */
  readonly length?: number;
  /** Ignored: a pinned `length` is always enforced. */
  readonly storeVersion?: number;
  /** Ignored: a pinned `length` is always enforced. */
  readonly roundsVersion?: number;
  /**
   * Marks a bug whose search takes minutes: `check --all` skips it without `--nightly`. A bug does
   * not inherit this from its scenario.
   */
  readonly nightly?: true;
  /** For each role, the faulty rules that replace the model's rules of the same names. */
  readonly rules?: Tables;
  /** Parameters that differ from those of the scenario, such as the size of a quorum. */
  readonly parameters?: Parameters;
  /** The bug's overrides for parts of the model's atomic multi-node steps, by step name. */
  readonly joint?: Readonly<Record<string, Partial<Joint>>>;
  /** For each role, the fields that survive a restart with this bug. */
  readonly durable?: Durable;
  /** Decides which sets of nodes are quorums with this bug. */
  readonly quorum?: Quorum;
  /** What a signature passes for with this bug, besides what was signed: `[passesFor(...)]`. */
  readonly signatures?: readonly SignatureFlaw[];
  /**
   * Overrides the model's obsolete-message predicates, per role, where the bug invalidates them.
   */
  readonly obsolete?: ObsoleteTable;
  /**
   * The bug's overrides for the model's declared recursive structure. A bug that replaces rules
   * needs them in order to be checked compositionally.
   */
  readonly recursion?: Partial<Recursion>;
}
