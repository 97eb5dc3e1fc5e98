/** The public option and report types of the simulator. Scripts rely on these fields. */
import { type FaultKey, faultKeys } from "./faults.ts";
import type { Problem, PropertyReport, Verdict } from "./report.ts";
import type { WorldTrace } from "./world-trace.ts";

export const WORLD_FAULTS = faultKeys("simulator");
export type WorldFault = FaultKey<"simulator">;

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
  /** The network delays to try besides 1 ms. Default: 5, 40, and just above the timers seen. */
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
  /** Runs every schedule with up to this many deviations from the calm run. */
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

/** By default faults and delays may begin for this many ms, and then for some more steps. */
export const DURATION = 10_000;
export const EXTRA_STEPS = 200;

/** The built-in property that an uncaught exception or an unhandled rejection violates. */
export const NO_UNCAUGHT_ERROR = "no uncaught error";

/** The result of searching a world. */
export interface WorldReport {
  /** The version of the JSON format. */
  readonly version: 1;
  /** The world's name. */
  readonly world: string;
  /**
   * `holds-within-bounds` if all schedules with at least one deviation were run (`search.complete`);
   * `nothing-found` if the runs were only a sample.
   */
  readonly verdict: Verdict | "nothing-found";
  /** The violated property, if any. */
  readonly property: string | null;
  /** The properties that were checked. */
  readonly properties: readonly Pick<PropertyReport, "name" | "kind" | "status">[];
  readonly hosts: readonly string[];
  readonly bounds: {
    /** An unlimited budget is `null`, since JSON has no infinity. */
    readonly faults: Readonly<Record<string, unknown>>;
    /** Null for the default, which extends to long timers. */
    readonly duration: number | null;
    readonly settle: number;
    readonly delays: readonly number[];
    readonly outages: readonly number[];
    readonly drift: number;
  };
  readonly search: {
    readonly seed: number;
    /** All runs up to the verdict, without those for shrinking and for checks of determinism. */
    readonly runs: number;
    /** The number of random runs among them. */
    readonly random: number;
    /** All schedules with up to this many deviations were run; null for a replay or an early end. */
    readonly complete: number | null;
    /** The number of schedules with one deviation. */
    readonly singles: number;
    /** The token that was replayed in place of a search, if any. */
    readonly replayed: string | null;
  };
  readonly coverage: {
    /** The steps of all runs together. */
    readonly steps: number;
    /** The virtual time of all runs together, in seconds. */
    readonly simulatedSeconds: number;
    /** For each fault with a budget, how often it occurred. */
    readonly faults: readonly { readonly fault: string; readonly times: number }[];
    /** For each `sometimes` property, the number of runs that met it. */
    readonly witnesses: readonly { readonly property: string; readonly runs: number }[];
    /** Present if the logs of hosts are checked. */
    readonly logs?: LogCoverage;
  };
  /** Elapsed wall-clock time, in seconds. */
  readonly seconds: number;
  /** `history`, `logs`: a recorded history, or the logs of a run, were too hard to check. */
  readonly stopped: "time" | "interrupt" | "history" | "logs" | null;
  /** Reasons why a result without violations is vacuous, one line each. */
  readonly vacuity: readonly string[];
  /** Probable mistakes in the world, such as a host that never finished. */
  readonly warnings: readonly string[];
  /** What was not explored; each completes "assuming that". */
  readonly assumptions: readonly string[];
  /** The shrunk schedule of the violation; null if there is none. */
  readonly schedule: {
    /** The argument for the option `replay`. */
    readonly token: string;
    /** Each deviation from the calm run, in words. */
    readonly deviations: readonly string[];
    /** The number of deviations before shrinking. */
    readonly before: number;
  } | null;
  /** What violates the property, if more can be said: an error's message, a conflict of calls. */
  readonly reason: string | null;
  readonly counterexample: WorldTrace | null;
  /** Why the world cannot be simulated, if the verdict is `invalid-model`. */
  readonly problem: WorldProblem | null;
}

export interface LogCoverage {
  /** The lines that the model explains. */
  readonly lines: number;
  /** How often each rule of the model fired. */
  readonly rules: readonly { readonly rule: string; readonly times: number }[];
}

/** Something that the simulator cannot control, or a mistake in the world's definition. */
export interface WorldProblem extends Pick<Problem, "message" | "source"> {
  /** The host in which it occurred, if any. */
  readonly host: string | null;
  /** The schedule in which it occurred, if it is known. */
  readonly token: string | null;
}
