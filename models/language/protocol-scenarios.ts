/**
 * The types of scenarios and bugs: the bounds of an exploration, its faults, and the expected
 * result.
 */
import type { Joint } from "./protocol-joint.ts";
import type { Recursion } from "./protocol-recursion.ts";
import type { ObsoleteTable, Quorum, RuleTable, Within } from "./protocol-rules.ts";

/**
 * The delivery semantics of messages.
 *
 * - `bag`: at most once, in any order.
 * - `set`: any number of times, in any order.
 * - `fifo`: once, in order for each pair of nodes. A message that its rule declines is lost.
 * - `queue`: like `fifo`, but a declined message waits at the head and blocks those behind it.
 * - `latest`: once. A newer message replaces an older one of the same pair of nodes and tag.
 */
export type NetworkKind = "bag" | "set" | "fifo" | "queue" | "latest";

/** One number for all names together, or a number for each name. */
export type Budget<Name extends string> = number | { readonly [N in Name]?: number };

/**
 * The partitions to try, and how often one may occur. Each group in `sides` is one side, and all
 * other nodes are the other.
 */
export interface Sides {
  readonly times: number;
  readonly sides: readonly (readonly string[])[];
}

/**
 * The budget of each fault. A fault without a budget never happens. `Infinity` is never used up,
 * and is not part of the state.
 */
export interface Faults<
  RoleName extends string = string,
  Message extends string = string,
  Perfect extends string = string,
> {
  /** A message is lost. */
  readonly drop?: Budget<Message>;
  /** A message is delivered once more. */
  readonly duplicate?: Budget<Message>;
  /** A node stops between two steps. */
  readonly crash?: Budget<RoleName>;
  /** A node stops right after a step. Any subset of the messages of this step is sent. */
  readonly crashMidStep?: Budget<RoleName>;
  /** A node stops, and its `unsynced` fields fall back to what had reached the disk. */
  readonly powerLoss?: Budget<RoleName>;
  /** A node that is down restarts, with its durable fields only. */
  readonly restart?: Budget<RoleName>;
  /** A timer in `perfect` or `silence` expires without a reason: a false suspicion. */
  readonly suspect?: Budget<Perfect>;
  /**
   * The network splits into two sides, any two by default. Nothing passes between them until it
   * heals.
   */
  readonly partition?: number | Sides;
  /** A one-way partition: nothing passes from the given side to the others until it heals. */
  readonly oneWay?: number | Sides;
}

/** The bounds of one exploration, and what it must find. A fault without a budget never happens. */
export interface Scenario<
  Parameters = object,
  RoleName extends string = string,
  Message extends string = string,
  Timer extends string = string,
  Limited extends string = string,
  PropertyName extends string = string,
> {
  readonly parameters: Parameters;
  /** The network for all messages, or for each tag; `*` stands for all others. Default: `bag`. */
  readonly network?: NetworkKind | { readonly [T in Message | "*"]?: NetworkKind };
  /**
   * If `true`, any message may never arrive. No loss is an action: a message that is lost stays in
   * flight, and in a `fifo` or a `queue` a later one may be delivered, which loses those before it.
   * `faults.drop` counts losses instead.
   */
  readonly lossy?: true;
  /**
   * Limits how often a timer, request or joint step may happen in a run, over all nodes and roles
   * together. Default: whenever its guard allows.
   */
  readonly limits?: { readonly [T in Limited]?: number };
  readonly faults?: Faults<RoleName, Message, Timer>;
  /**
   * Nodes that are down at the start, by name: `["server3"]`. Such a node is in an initial state,
   * and has sent nothing. With a budget for `restart` it comes up like a node that has crashed.
   */
  readonly down?: readonly string[];
  /**
   * Nodes that are cut off from all others at the start, by name: `["server3"]`. They reach each
   * other, and the others reach each other. Only with a budget for `partition` or `oneWay` do links
   * heal, and then these do, too.
   */
  readonly apart?: readonly string[];
  /**
   * If `true`, a crash loses all messages in flight to the node, and those sent to it while it is
   * down.
   */
  readonly resetsLinks?: true;
  /**
   * Timers that act as perfect failure detectors: they expire only when the peer that they name is
   * down, and no message from it is in flight to the node. Timers not listed here may expire at any
   * time.
   */
  readonly perfect?: readonly Timer[];
  /**
   * Timers that act as real timeouts: they expire like perfect ones, and also while a partition
   * cuts the link from the peer to the node.
   */
  readonly silence?: readonly Timer[];
  /**
   * Messages, timers, requests and joint steps on which no promise can count: each may be put off
   * for ever, although it could happen. `restart` and `heal` can be listed, too. Faults always are
   * unfair, and all else is fair unless it is listed here.
   */
  readonly unfair?: readonly (Limited | Message | "restart" | "heal" | (string & {}))[];
  /**
   * Limits of messages in flight, and of copies of one message for one node. States beyond a limit
   * are not explored further, as with `within`.
   */
  readonly caps?: { readonly inFlight?: number; readonly copies?: number };
  /**
   * Counts states as one if they differ only in which of several interchangeable nodes is which.
   * That finds the same verdict and the same length with up to n! times fewer states.
   */
  readonly symmetric?: true;
  /**
   * Counts \`votes\` where they are needed: a node takes its next step as soon as enough of them
   * have been sent, and traitors vote for whatever helps. States then hold no votes on their way,
   * and none that were heard. The check verifies that nodes do nothing else with them.
   */
  readonly countsVotes?: true;
  /**
   * A bound on states. A state outside is judged by `always` and counted as cut, but not explored
   * further.
   */
  readonly within?: Within;
  /**
   * Witnesses that these bounds cannot reach: meeting one is a violation. All others must be met.
   * Also promises about whole runs that these bounds cannot decide.
   */
  readonly outOfReach?: readonly PropertyName[];
  /**
   * Faults and limits that may remain unused here. Any other that is never used makes the verdict
   * `vacuous`.
   */
  readonly unused?: readonly (keyof Faults | Limited)[];
  /**
   * For a search that takes minutes: `check --all` and `conform` leave it out unless they are given
   * `--nightly`. It changes no answer.
   */
  readonly nightly?: true;
  /**
   * The expected result. Default: all properties hold. Any figure given here has to match exactly.
   */
  readonly expect?: Holds | Violated<PropertyName>;
}
interface Holds {
  readonly verdict: "holds-within-bounds";
  /** The number of distinct global states. */
  readonly states?: number;
  /** The number of initial states, plus every enabled action of every state. */
  readonly generated?: number;
  /** The number of levels of the breadth-first search. Initial states are on the first. */
  readonly depth?: number;
}
interface Violated<PropertyName extends string> {
  readonly verdict: "violated";
  readonly property: PropertyName;
  /** The length of the shortest counterexample, in actions; in rounds, in messages read. */
  readonly length?: number;
}

/** A variant of the model that must break a property. Parts that it leaves out stay unchanged. */
export interface Bug<
  Tables = Readonly<Record<string, Partial<RuleTable>>>,
  Durable = Readonly<Record<string, readonly string[]>>,
  PropertyName extends string = string,
  ScenarioName extends string = string,
  Parameters = Readonly<Record<string, unknown>>,
> {
  readonly breaks: PropertyName;
  readonly in: ScenarioName;
  /**
   * The length of the shortest counterexample, in actions; in rounds, in messages read. Not
   * compared for a `sometimes`, which breaks by never being met and has no counterexample: write 0.
   */
  readonly length: number;
  /**
   * For a search that takes minutes: `check --all` leaves it out unless it is given `--nightly`. A
   * bug does not inherit this from its scenario.
   */
  readonly nightly?: true;
  readonly rules?: Tables;
  /** Parameters that differ from those of the scenario, such as the size of a quorum. */
  readonly parameters?: Parameters;
  /** Parts of joint steps in place of the model's own. */
  readonly joint?: Readonly<Record<string, Partial<Joint>>>;
  readonly durable?: Durable;
  readonly quorum?: Quorum;
  /** In place of the model's own claims, role by role, where they do not hold for the bug. */
  readonly obsolete?: ObsoleteTable;
  /**
   * Changes to the recursion. A bug that replaces rules needs them, or it cannot be checked by
   * composition.
   */
  readonly recursion?: Partial<Recursion>;
}
