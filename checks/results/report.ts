/**
 * The public types of `check`: options and report. Scripts rely on the fields of the JSON document.
 */

import type { StateGraph } from "./state-graph.ts";
import type { Counterexample, Json, Reduction } from "./trace.ts";

export type { Counterexample, Json, Message, Read, Sent, Step, Why } from "./trace.ts";

/** There is no bare "pass": properties hold within the bounds of a scenario. */
export type Verdict =
  | "holds-within-bounds"
  | "violated"
  | "budget-exceeded"
  | "vacuous"
  | "invalid-model";

/**
 * `search` visits every state. `composition` combines the reachable outcomes, and the fewest lies
 * for each, of the smaller instances that the model's recursion is made of.
 */
export type Method = "search" | "composition";

/** The most states for which a state graph is drawn. */
export const MAX_DRAWN = 2_000;

/** Limits at which a search gives up. */
export interface AskedLimits {
  readonly maxStates?: number;
  /** The most levels of the search; the initial states are the first. */
  readonly maxDepth?: number;
  /** The most memory for the whole process, in MiB. */
  readonly maxMemory?: number;
  /** The time limit in seconds. */
  readonly timeout?: number;
}

export interface CheckOptions extends AskedLimits {
  /** Default: the first scenario of the model. */
  readonly scenario?: string;
  readonly bug?: string;
  /** Judges only these properties. */
  readonly properties?: readonly string[];
  /** Override the parameters of the scenario. */
  readonly parameters?: Readonly<Record<string, unknown>>;
  /** Stops before the search if the traitors have more strategies than this. */
  readonly maxStrategies?: number;
  /**
   * Default: search; composition if the model declares it and there are too many strategies to
   * search.
   */
  readonly method?: Method;
  readonly signal?: AbortSignal;
  /** Whether to continue after a violation, so that every property gets a status. */
  readonly goOn?: boolean;
  /** Whether to verify `symmetric` and `countsVotes` completely, however long it takes. */
  readonly verifyReductions?: boolean;
  /** The number of counterexamples with different causal shapes to look for. Default: 1. */
  readonly counterexamples?: number;
  /** The number of sample traces to report if nothing is violated. Default: 0. */
  readonly samples?: number;
  /** Looks only for this witness; the trace that reaches it is reported as the counterexample. */
  readonly seek?: string;
  /** Starts the search where this trace ends, not in the initial states. */
  readonly from?: {
    readonly counterexample: Pick<Counterexample, "initial" | "steps" | "without">;
    /** The property that the trace violates, if any. */
    readonly property?: string;
  };
  /** Called with all states and transitions, if there are no more than `MAX_DRAWN` states. */
  readonly onGraph?: (graph: StateGraph) => void;
  readonly onProgress?: (progress: Progress) => void;
  /**
   * Called at most once, after some seconds, if messages pile up and keep the search from ending.
   */
  readonly onPile?: (pile: Pile) => void;
}

/**
 * Passed to `onProgress` about thirty times a second during a search, and at the end of each level.
 */
export interface Progress {
  readonly states: number;
  readonly generated: number;
  readonly depth: number;
  /** States that were found and not expanded yet. */
  readonly frontier: number;
  readonly seconds: number;
  /** Resident memory of the process, in bytes. */
  readonly memory: number;
}

/** The end of a search. */
export interface Stop {
  /** The limit that ended the search early; null if it was complete. */
  readonly stopped:
    | "states"
    | "depth"
    | "memory"
    | "heap"
    | "time"
    | "interrupt"
    | "strategies"
    | null;
  /** The memory limit in MiB, if it ended the search. */
  readonly memoryLimit: number | null;
}

/** The end of a search that no limit has stopped, and of one that has not begun. */
export const UNSTOPPED: Stop = { stopped: null, memoryLimit: null };

export interface CheckReport extends Stop {
  readonly version: 1;
  readonly model: string;
  /** The path of a model that is not in the catalogue, relative to the folder of the document. */
  readonly module?: string;
  /**
   * Digest of the model's compiled source. A trace with another digest was recorded with other
   * source.
   */
  readonly digest: string;
  readonly scenario: string;
  readonly bug: string | null;
  readonly parameters: Readonly<Record<string, Json>>;
  readonly method: Method;
  /** The traitors, and how much of what they may say was covered; null without traitors. */
  readonly adversary: Adversary | null;
  readonly verdict: Verdict;
  /** The violated property: the one with the least depth, then the first declared. */
  readonly property: string | null;
  readonly properties: readonly PropertyReport[];
  /** Distinct global states within the bounds; with `composition`, outcome vectors examined. */
  readonly states: number;
  readonly initial: number;
  /** Initial states, and every enabled action of every expanded state. */
  readonly generated: number;
  /** Distinct states outside the scenario's `within`, which were not expanded. */
  readonly cut: number;
  /** Levels of the breadth-first search, that of the initial states included. */
  readonly depth: number;
  readonly seconds: number;
  /** Coverage of every rule of the model. */
  readonly rules: readonly RuleReport[];
  /** Probably misspelt names that functions of the model have read. */
  readonly misread: readonly string[];
  /** Probable mistakes in the model, each with its place; those of `misread` are among them. */
  readonly warnings: readonly string[];
  /** Reasons why a result without violations says little, one line each. */
  readonly vacuity: readonly string[];
  /** Unverified premises of the verdict; each completes "assuming that". Absent if nothing. */
  readonly assumptions?: readonly string[];
  /** Reductions that the scenario asks for, and that were not used. Absent if there are none. */
  readonly fallbacks?: readonly Fallback[];
  /** Checks of the model itself that were made on a sample only. Absent if there are none. */
  readonly sampled?: readonly string[];
  /** Null if nothing was searched. */
  readonly coverage: Coverage | null;
  readonly counterexample: Counterexample | null;
  /**
   * Why the counterexample is not proved to be the least of the shortest in canonical order: there
   * were too many (`size`), or time or memory ran out (`limit`). Null: it is the least, or was
   * found in another way.
   */
  readonly notLeast: "size" | "limit" | null;
  /** Further counterexamples to the same property with other causal shapes, if requested. */
  readonly others: readonly Counterexample[];
  /** Sample traces, if they were requested and nothing is violated. */
  readonly samples: readonly Counterexample[];
  /** Set with the verdict `invalid-model`. */
  readonly problem: Problem | null;
}

/** A reduction that could have changed the verdict, so that the search ran without it. */
export interface Fallback {
  readonly reduction: Reduction;
  /** The liveness property for which a second search ran; null: the whole check ran without it. */
  readonly property: string | null;
  readonly reason: string;
}

export interface RuleReport {
  /** `role.Tag` or `joint.Name` */
  readonly rule: string;
  readonly fired: boolean;
  /** Transitions in which it fired. */
  readonly times: number;
  /** The first level with a state in which it fired. */
  readonly depth: number | null;
  /** Distinct pairs of a state and an event for which it was not enabled. */
  readonly declined: number;
}

/** The coverage of a search. Counts only states that were expanded completely. */
export interface Coverage {
  /**
   * Transitions by role and kind of action; `role` is null for partitions and heals. A step that is
   * interrupted by a crash counts as `crash-mid-step`.
   */
  readonly actions: readonly {
    readonly role: string | null;
    readonly action: string;
    readonly times: number;
  }[];
  /** The number of states in each level. */
  readonly levels: readonly number[];
  /**
   * Distinct values of each state field, largest number first, in a sample of some thousand states.
   */
  readonly fields: readonly {
    readonly role: string;
    readonly field: string;
    readonly values: number;
  }[];
  readonly pile: Pile | null;
  /** If a limit has ended the search, the event with the most values to try in one state. */
  readonly widest?: {
    /** Its rule, as `role.Tag` or `joint.Name`. */
    readonly rule: string;
    readonly values: number;
    /** Whether it is a message of a traitor; otherwise a timer, a request or a joint step. */
    readonly isForged: boolean;
  };
}

/** A kind of message that accumulates from level to level. */
export interface Pile {
  readonly tag: string;
  /** The most such messages in one state. */
  readonly most: number;
  /** The rule that sends them, as `role.Tag`. */
  readonly rule: string | null;
  /** The timer or request that sends them endlessly for lack of a limit. */
  readonly limits: string | null;
}

export interface Adversary {
  /** The number of traitors; every coalition of this size is tried. */
  readonly traitors: number;
  /** The number of coalitions. */
  readonly coalitions: number;
  /**
   * The most messages that a traitor can choose from for one reader; with `composition`, the most
   * orders that one message can give. Null where messages are signed: then it depends on what they
   * have read.
   */
  readonly menu: number | null;
  /**
   * The number of strategies, over all coalitions and initial states: for each, the product of the
   * possible contents of all messages that are expected from traitors. Null if the loyal nodes
   * never stop by themselves.
   */
  readonly strategies: number | null;
}

export const STATUSES = [
  ...(["holds", "violated", "met", "not-met", "out-of-reach", "unknown"] as const),
  /** Runs leave the scenario's bounds, or end at a limit, before a promise is kept or broken. */
  "undecided",
  /** The checker does not support this kind of property here. */
  "not-judged",
] as const;

export interface PropertyReport {
  readonly name: string;
  readonly kind: string;
  readonly status: (typeof STATUSES)[number];
  /** The first level on which it was violated or met; for a lasso, that of its loop's start. */
  readonly depth: number | null;
  /**
   * For a violated liveness property, the number of actions of its counterexample, and the number
   * of those before its loop. Actions of a trace that the search continues do not count.
   */
  readonly lasso?: { readonly length: number; readonly loop: number };
}

/**
 * A fault of the model: a function that mutates its input, throws, is not deterministic, or returns
 * values outside the schema.
 */
export interface Problem {
  readonly message: string;
  /** The function at fault: `participant.Prepare`, `initial.participant`. */
  readonly rule: string;
  /** The event that the rule was called with. */
  readonly event: string | null;
  /** The path of the field that is wrong. */
  readonly field: string | null;
  readonly source: string | null;
}
