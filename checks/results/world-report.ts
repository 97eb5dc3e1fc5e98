/**
 * The public options and report of the simulator. Its trace is that of a model, with more fields.
 * Scripts rely on them.
 */
import { Schema as S } from "@effect/schema";
import { CHOICE_GROUPS, STATUSES, WORLD_EVENTS } from "./constants.ts";
import {
  recordOf,
  count,
  type Decoded,
  described,
  JsonValue,
  optional,
  struct,
  Text,
  Texts,
} from "./fields.ts";
import type { Operation } from "./linearize-report.ts";
import { type PropertyReport, VerdictSchema } from "./report.ts";
import { type Counterexample, counterexampleFields, type Step, stepFields } from "./trace.ts";

/**
 * How often a fault may occur in a run: on all hosts together, or by the name or role of a host.
 * A host's role is its name without trailing digits.
 */
type HostBudget = number | Readonly<Record<string, number>>;

/** The partitions to try: each group of `sides` is cut off from all other hosts. */
export interface HostSides {
  readonly times: number;
  readonly sides: readonly (readonly string[])[];
}

/** A fault without a budget never occurs, except that crashed hosts restart. */
export interface WorldFaults {
  /** A process is killed. Its connections are closed, and its disk keeps all that it wrote. */
  readonly crash?: HostBudget;
  /** All hosts on a disk stop silently, and the disk may lose what was not fsynced. */
  readonly powerLoss?: HostBudget;
  /** A host starts again after a crash or a power loss. Default: always. */
  readonly restart?: HostBudget;
  /** A process stops for a while, as in a long garbage collection. */
  readonly pause?: HostBudget;
  /** No message passes between two sides until the partition heals. */
  readonly partition?: HostBudget | HostSides;
  /** No message passes in one direction until the partition heals. */
  readonly oneWay?: HostBudget | HostSides;
  /** A wall clock is set forward or back. Timers and monotonic clocks are not affected. */
  readonly clockJump?: HostBudget;
  /** All clocks and timers of a host run fast or slow from then on. */
  readonly clockDrift?: HostBudget;
  /** One disk call takes as long as an outage. */
  readonly slowDisk?: HostBudget;
  /** One disk call fails with `EIO` or `ENOSPC`. */
  readonly diskError?: HostBudget;
  /** A TCP connection from or to a host is reset, and the data that was about to arrive is lost. */
  readonly disconnect?: HostBudget;
  /** One statement of a real server takes as long as an outage, and keeps its locks meanwhile. */
  readonly slowStatement?: HostBudget;
}

/** What may happen in the runs of a world. Times are virtual, in milliseconds. */
export interface WorldBounds {
  readonly faults?: WorldFaults;
  /**
   * The time at which a run ends, unless it waits for a fault to end or for an `eventually`. No
   * fault or delay begins later. By default 10,000 ms and 200 further steps, so that a world with
   * few events also reaches its long timers.
   */
  readonly duration?: number;
  /** The time that `eventually` properties have, after the last fault has ended. Default: 30,000. */
  readonly settle?: number;
  /**
   * The network delays to try besides 1 ms. The largest also limits the delays that meet a timer or
   * another operation. Default: 5, 40, and just above the timers seen, without that limit.
   */
  readonly delays?: readonly number[];
  /** The lengths of pauses, partitions, downtimes and clock jumps. Default: from the timers seen. */
  readonly outages?: readonly number[];
  /** The relative error of a drifting clock. Default: 0.1. */
  readonly drift?: number;
  /** The number of steps at which a run counts as an infinite loop. Default: 1,000,000. */
  readonly steps?: number;
}

export interface WorldOptions extends WorldBounds {
  /** Checks only the properties with these names. An uncaught error is always a violation. */
  readonly properties?: readonly string[];
  /** The seed of the search, and of the hosts' randomness in systematic runs. Default: 1. */
  readonly seed?: number;
  /**
   * The number of runs: up to half are systematic, and the rest random. Default: 1,000. With
   * `deviations`, the number of additional random runs. Default then: 0.
   */
  readonly runs?: number;
  /** Runs every schedule with up to this many deviations from the fault-free run. */
  readonly deviations?: number;
  /** Runs only the schedule of this token, as a report has printed it. */
  readonly replay?: string;
  /** The time limit of the search, in real seconds. */
  readonly timeout?: number;
  /** The CPU seconds at which one step counts as an infinite loop. Default: 10. */
  readonly stepTimeout?: number;
  readonly signal?: AbortSignal;
  /** Progress callback, called with the number of runs so far. */
  readonly onRuns?: (done: number, seconds: number) => void;
}

const worldStepFields = {
  ...stepFields,
  event: described(S.Literal(...WORLD_EVENTS), "What happens; `action` is the nearest in a model."),
  /** Virtual time, in milliseconds. */
  time: described(S.NonNegative, "Virtual time, in ms."),
  /** The step in words: `a: mkdir /f.lock`. */
  text: S.String,
  /** What the host printed or noted, and its synchronous disk calls. */
  notes: Texts,
  /** The deviations that take effect in this step, in words. A fault is a step of its own. */
  deviations: described(Texts, "The deviations that take effect in this step, other than faults."),
  /** The number of the step that has scheduled or sent this event; null if none in the trace has. */
  cause: described(S.NullOr(count), "The step that has scheduled or sent this event, from 1."),
  /** The variables of the violated property after this step; absent if they did not change. */
  observed: optional(JsonValue).annotations({
    description: "The variables of the violated property after this step, if they have changed.",
  }),
  /** In a very long run, the number of steps that are left out before this one; absent if none. */
  skipped: optional(count).annotations({
    description: "In a run of over 2,000 steps, the number that is left out before this one.",
  }),
};
/**
 * An event of a run, with the callbacks that follow from it at once. Its `action` is the nearest one
 * that models have, and its `state` is null: the memory of hosts is not recorded.
 */
export interface WorldStep extends Step, Decoded<typeof worldStepFields> {}

const Call = S.Struct({
  client: S.String,
  key: Text,
  call: JsonValue as S.Schema.Any as S.Schema<Operation["call"]>,
  answer: JsonValue,
  /** The positions of invocation and response in the history; `end` is null without a response. */
  start: count,
  end: S.NullOr(count),
});

const worldConflictFields = { guarantee: S.String, isFewest: S.Boolean, calls: S.Array(Call) };
export interface WorldConflict extends Decoded<typeof worldConflictFields> {}

const worldTraceFields = {
  steps: S.Array(struct<WorldStep>(worldStepFields, "WorldStep")),
  /** For each message of `pending`, the number of the step that has sent it. */
  pendingSince: described(S.Array(count), "For each pending message, the step that has sent it."),
  /** The variables that the violated property reads, by name; null if none could be read. */
  observed: described(
    S.NullOr(S.Struct({ initial: JsonValue, arrays: recordOf(S.Literal("list", "map")) })),
    "The variables that the violated property reads, before the first step.",
  ),
  /** For a history that violates its guarantee, the calls that cannot be ordered. */
  conflict: described(
    S.NullOr(struct<WorldConflict>(worldConflictFields)),
    "The calls of a history that cannot be ordered.",
  ),
};
/** In `why.seen`, each `node` is the name of a variable. */
export interface WorldTrace
  extends Omit<Counterexample, "steps">, Decoded<typeof worldTraceFields> {}
const WorldTraceSchema = struct<WorldTrace>({
  ...S.Struct(counterexampleFields).omit(
    "chosen",
    "down",
    "apart",
    "without",
    "timing",
    "arrays",
    "loop",
    "trap",
  ).fields,
  ...worldTraceFields,
}).annotations({ identifier: "WorldTrace" });

const logCoverageFields = {
  /** The lines that the model explains. */
  lines: count,
  /** How often each rule of the model fired. */
  rules: S.Array(S.Struct({ rule: S.String, times: count })),
};
export interface LogCoverage extends Decoded<typeof logCoverageFields> {}

const worldProblemFields = {
  message: S.String,
  /** The source location of the defect; null if unknown. */
  source: Text,
  /** The host in which it occurred, if any. */
  host: Text,
  /** The schedule in which it occurred, if it is known. */
  token: Text,
};
/** Something that the simulator cannot control, or a mistake in the world's definition. */
export interface WorldProblem extends Decoded<typeof worldProblemFields> {}

export const worldReportFields = {
  /** The version of the JSON format. */
  version: S.Literal(1),
  /** The world's name. */
  world: S.String,
  /**
   * `holds-within-bounds` if all schedules with at least one deviation were run (`search.complete`);
   * `nothing-found` if the runs were only a sample.
   */
  verdict: S.Literal(...VerdictSchema.literals, "nothing-found"),
  /** The violated property, if any. */
  property: Text,
  /** The properties that were checked. */
  properties: S.Array(
    struct<Pick<PropertyReport, "name" | "kind" | "status">>({
      name: S.String,
      kind: S.String,
      status: S.Literal(...STATUSES),
    }),
  ),
  hosts: Texts,
  bounds: S.Struct({
    /** An unlimited budget is `null`, since JSON has no infinity. */
    faults: described(recordOf(JsonValue as S.Schema<unknown>), "Budgets; null is unlimited."),
    /** Null for the default, which extends to long timers. */
    duration: described(S.NullOr(S.NonNegative), "In virtual ms; null for the default."),
    settle: S.NonNegative,
    delays: S.Array(S.NonNegative),
    longest: optional(
      S.NonNegative,
      "The longest delay that meets a timer or another operation, in ms.",
    ),
    outages: S.Array(S.NonNegative),
    drift: S.NonNegative,
  }),
  search: S.Struct({
    seed: count,
    /** All runs up to the verdict, without those for shrinking and for checks of determinism. */
    runs: count,
    /** The number of random runs among them. */
    random: count,
    /** All schedules with up to this many deviations were run; null for a replay or an early end. */
    complete: described(S.NullOr(count), "All schedules with up to this many deviations were run."),
    /** The number of schedules with one deviation. */
    singles: count,
    skipped: optional(count, "Further single delays that were left out, since they cannot matter."),
    choices: optional(
      S.Array(
        S.Struct({
          kind: S.Literal(...CHOICE_GROUPS),
          schedules: described(count, "The schedules with one deviation, of this kind."),
          tried: described(count, "How many of them were run."),
          depth: described(count, "Exhausted up to this many deviations; 0 if only sampled."),
        }),
      ),
      "How far each kind of choice was searched. Absent in a replay.",
    ),
    /** The token that was replayed in place of a search, if any. */
    replayed: described(Text, "The token that was replayed in place of a search."),
  }),
  coverage: S.Struct({
    /** The steps of all runs together. */
    steps: count,
    /** The virtual time of all runs together, in seconds. */
    simulatedSeconds: S.NonNegative,
    /** For each fault with a budget, how often it occurred. */
    faults: S.Array(S.Struct({ fault: S.String, times: count })),
    /** For each `sometimes` property, the number of runs that met it. */
    witnesses: S.Array(S.Struct({ property: S.String, runs: count })),
    /** Present if the logs of hosts are checked. */
    logs: optional(
      struct<LogCoverage>(logCoverageFields),
      "With `w.logs`: the lines that the model explains, and how often each rule fired.",
    ),
  }),
  /** Elapsed wall-clock time, in seconds. */
  seconds: S.NonNegative,
  /** `history`, `logs`: a recorded history, or the logs of a run, were too hard to check. */
  stopped: S.NullOr(S.Literal("time", "interrupt", "history", "logs")),
  /** Reasons why a result without violations is vacuous, one line each. */
  vacuity: Texts,
  /** Probable mistakes in the world, such as a host that never finished. */
  warnings: Texts,
  /** What was not explored; each completes "assuming that". */
  assumptions: described(Texts, 'What was not explored; each completes "assuming that".'),
  /** The shrunk schedule of the violation; null if there is none. */
  schedule: described(
    S.NullOr(
      S.Struct({
        /** The argument for the option `replay`. */
        token: S.String,
        /** Each deviation from the fault-free run, in words. */
        deviations: Texts,
        /** The number of deviations before shrinking. */
        before: count,
      }),
    ),
    "The replay token of the violation, its deviations, and their number before shrinking.",
  ),
  /** What violates the property, if more can be said: an error's message, a conflict of calls. */
  reason: described(
    Text,
    "What violates the property: an error, a conflict of calls, or a line of a log.",
  ),
  counterexample: S.NullOr(WorldTraceSchema),
  /** Why the world cannot be simulated, if the verdict is `invalid-model`. */
  problem: S.NullOr(struct<WorldProblem>(worldProblemFields)),
};
/** The result of searching a world. */
export interface WorldReport extends Decoded<typeof worldReportFields> {}
