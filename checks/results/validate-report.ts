/** The public option and report types of trace validation (`validate`). Scripts rely on them. */
import type { LogMapping, LogOptions } from "./log.ts";
import type { LogExcerpt } from "./log-excerpt.ts";
import type { Json, Problem, Stop } from "./report.ts";

export interface ValidateOptions extends LogOptions {
  /** Translates a log that is not in the standard format. */
  readonly mapping?: LogMapping | undefined;
  /** The name of a bug to inject, from the model's `bugs`. */
  readonly bug?: string | undefined;
  /** Checks only the invariants with these names. */
  readonly properties?: readonly string[] | undefined;
  /**
   * How far back the check looks: the lines whose explanation it may revise or that a restart may
   * undo, and for which it keeps a send that was received or overtaken. Default: 10,000.
   */
  readonly window?: number | undefined;
  /** The maximum number of rule calls in search of one more explained line. Default: 1,000,000. */
  readonly maxStates?: number | undefined;
  /** The memory limit for the whole process, in MiB. */
  readonly maxMemory?: number | undefined;
  /** The time limit in seconds. */
  readonly timeout?: number | undefined;
  /** Interrupts the check when aborted. */
  readonly signal?: AbortSignal | undefined;
  /**
   * Says that the logs grow until this is aborted. If the sources end after that, a line that a later
   * one might have explained makes the verdict `budget-exceeded`.
   */
  readonly follow?: AbortSignal | undefined;
  /** Called about 30 times a second. */
  readonly onLines?: ((lines: LineCounts, seconds: number) => void) | undefined;
}

export type ValidateVerdict =
  /** A run of the model explains every line, and satisfies the invariants. */
  | "explained"
  /** No run within the bounds explains the log. */
  | "not-explained"
  /** The run that explains the log violates an invariant. */
  | "violated"
  /** No line made a rule of the model fire. */
  | "vacuous"
  | "budget-exceeded"
  | "invalid-model";

export interface ValidateReport extends Stop {
  /** The version of the JSON format. */
  readonly version: 1;
  readonly model: string;
  readonly digest: string;
  readonly scenario: string;
  readonly bug: string | null;
  readonly parameters: Readonly<Record<string, Json>>;
  readonly verdict: ValidateVerdict;
  readonly bounds: {
    readonly window: number;
    readonly unlogged: readonly string[];
    readonly maxUnlogged: number;
  };
  /** What the verdict takes for granted, such as `any message may be lost`. */
  readonly assumptions: readonly string[];
  readonly lines: LineCounts;
  /** The nodes that have a log. */
  readonly nodes: readonly {
    readonly node: string;
    /** The log's name for it. */
    readonly name: string;
    readonly lines: number;
    /** The fields of its state that any line gives. */
    readonly compared: readonly string[];
  }[];
  readonly rules: readonly RuleUse[];
  readonly properties: readonly InvariantReport[];
  /** The violated invariant, and the line at which it first fails. */
  readonly violation: { readonly property: string; readonly at: LogPlace | null } | null;
  /** The first line that no state survives. Over budget, the line at which the best run ended. */
  readonly rejection: Rejection | null;
  /** What was left out while reading, such as a last line that is cut off. */
  readonly warnings: readonly string[];
  /** The steps that matter to the violation or the rejection, which is at the last of them. */
  readonly excerpt: LogExcerpt | null;
  readonly problem: Problem | null;
  readonly seconds: number;
}

export interface LineCounts {
  /** The lines of nodes that were read. */
  readonly read: number;
  /** Those that the run explains, including the undone ones. */
  readonly explained: number;
  /** Those whose effect a restart undid. */
  readonly undone: number;
  /** The lines of other loggers. */
  readonly skipped: number;
}

/** How often the run that explains the log used a rule. */
export interface RuleUse {
  /** The role and the event, such as `server.Vote`. */
  readonly name: string;
  readonly logged: number;
  readonly unlogged: number;
  /** The messages that were received while the rule was not enabled. */
  readonly ignored: number;
}

export interface InvariantReport {
  readonly name: string;
  readonly kind: string;
  /**
   * Only `always`, `alwaysStep` and `refines` are checked; not if they read `inboxEmpty`, nor a
   * refinement under which the whole log stutters.
   */
  readonly status: "holds" | "violated" | "not-judged";
}

export interface LogPlace {
  readonly node: string;
  readonly file: string;
  readonly line: number;
}

export interface Rejection extends LogPlace {
  /** The line's value as JSON; a long one is cut. */
  readonly logged: string;
  /** Why the line fails, for the possible state that explains most of it. */
  readonly reasons: readonly Reason[];
  /** The rules of which one unlogged step would explain the line, such as `server.Tick`. */
  readonly unlogged: readonly string[];
}

export interface Reason {
  /**
   * `guard`: the rule is not enabled. `state`, `sends`: its result differs from the log. `unsent`:
   * no node has sent the message. `undone`: the restart loses a step whose message was received.
   */
  readonly kind: "guard" | "state" | "sends" | "unsent" | "undone";
  /** The rule of the step that fails, such as `server.Vote`; null if the line has none. */
  readonly rule: string | null;
  /** The rule's source location, and the section of the paper that it cites. */
  readonly source: string | null;
  readonly section: string | null;
  /** For a rule that is not enabled, the source location of its last read. */
  readonly guard: string | null;
  readonly text: string;
}
