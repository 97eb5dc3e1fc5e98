/** The public types of `scenes`, which searches for indistinguishability (impossibility) proofs. */
import type { Adversary, LimitOptions, CheckOptions, Json, Read, Stop, Verdict } from "./report.ts";

export type ScenesOptions = Pick<
  CheckOptions,
  keyof LimitOptions | "parameters" | "maxStrategies" | "signal" | "onProgress"
>;

export interface ScenesReport extends Stop {
  readonly version: 1;
  readonly model: string;
  readonly parameters: Readonly<Record<string, Json>>;
  readonly adversary: Adversary | null;
  /**
   * The result of the search for an impossibility proof. `chain`: a chain of indistinguishable runs
   * proves that no decision rule works. `no-chain`: some rule works.
   */
  readonly outcome: "chain" | "no-chain" | "vacuous" | "budget-exceeded";
  /** The verdict of `check` on the model's own decision rule. */
  readonly verdict: Verdict;
  /** Properties that the model's decision rule violates, and reachability goals that it misses. */
  readonly failing: readonly string[];
  /** Properties skipped because synchronous rounds do not support them. Absent if none. */
  readonly notChecked?: readonly string[];
  /** The nodes that give the orders (the commanders, in the Byzantine generals problem). */
  readonly givers: readonly string[];
  /** The nodes that receive messages and decide (the lieutenants). */
  readonly readers: readonly string[];
  /**
   * The number of distinct runs, identified by their Byzantine nodes, the commander's order and the
   * messages that each node received.
   */
  readonly scenes: number;
  /** The number of distinct views: pairs of a correct node and the messages it received. */
  readonly views: number;
  /** The indistinguishability chain that proves impossibility; null if none was found. */
  readonly chain: readonly Scene[] | null;
  /**
   * Whether it is proved that no chain of indistinguishable runs of this length has fewer Byzantine
   * lies per run.
   */
  readonly minimal: boolean;
  /**
   * All Byzantine behaviours, grouped into cases up to symmetry. Null unless the model's decision
   * rule is correct and the model declares how its nodes vote.
   */
  readonly cases: readonly Case[] | null;
  /** Whether the list of Byzantine behaviours (`cases`) is null because there are too many. */
  readonly tooManyCases: boolean;
  /** The number of distinct global states. */
  readonly states: number;
  /** The number of states excluded by the scenario's state constraint (`within`). */
  readonly cut: number;
  readonly seconds: number;
}

/**
 * One run in a chain of indistinguishable runs, summarized by the messages that each node received.
 */
export interface Scene {
  readonly traitors: readonly string[];
  /** The order that the commander gave; null if the commander is Byzantine. */
  readonly order: string | null;
  /** The number of Byzantine lies in this run. */
  readonly lies: number;
  /** The lies that the Byzantine nodes send in this run. */
  readonly told: readonly ReportedLie[];
  /** Each loyal (non-Byzantine) node's view: all messages that it received. */
  readonly views: Readonly<Record<string, Json>>;
  /**
   * A correct node that cannot distinguish this run from the next in the chain; null for the last.
   */
  readonly shared: string | null;
}

/**
 * A representative run, and the number of runs equivalent to it under permutations of nodes or of
 * the values that the commander can order.
 */
export interface Case extends Pick<Scene, "traitors" | "order"> {
  readonly runs: number;
  /** Each loyal (non-Byzantine) node's vote tally and decision. */
  readonly votes: Readonly<Record<string, VoteTally>>;
}

/** One node's vote tally and resulting decision. */
export interface VoteTally {
  /** The votes that the node counted, by sender. */
  readonly counts: Readonly<Record<string, Json>>;
  readonly decides: Json;
}

/**
 * A lie: a Byzantine node's message, or silence, that differs from what a correct node would send.
 */
export interface ReportedLie extends Pick<Read, "from" | "message" | "truth"> {
  readonly round: number;
  readonly to: string;
}
