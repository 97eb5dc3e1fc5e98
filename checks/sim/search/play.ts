/**
 * Runs a world once: sets up its hosts, takes steps until the run is over, and then checks the
 * recorded history and logs. Searching, shrinking and replaying differ only in the strategy that
 * they pass for the choices.
 */
import type { Cancellation } from "../../base/pacer.ts";
import { contractOf } from "../consensus/consensus.ts";
import { ContractRun } from "../consensus/contract.ts";
import { LINEARIZABLE_READS } from "../consensus/violations.ts";
import { audit } from "../guards/audit.ts";
import { lowerStepLimit, stepLimit } from "../guards/watchdog.ts";
import { RunBudgets } from "../kernel/budgets.ts";
import {
  type ChoiceStrategy,
  FAULT_FREE,
  replayStrategy,
  type RunSchedule,
} from "../kernel/choices.ts";
import { compatibilityOf, LATEST_TOKEN_VERSION } from "../kernel/compatibility.ts";
import { enter } from "../kernel/context.ts";
import { type DistantTimerMode, distantTimersOf } from "../kernel/distant-timers.ts";
import { drive } from "../kernel/driver.ts";
import { faultsOf } from "../kernel/faults.ts";
import type { Machine, Run } from "../kernel/interfaces.ts";
import { raiseLateFailure } from "../kernel/late-failures.ts";
import { RunLog } from "../kernel/log.ts";
import { KernelRun } from "../kernel/run.ts";
import { type Monitor, type RunLimits, Scheduler } from "../kernel/scheduler.ts";
import { JITTER } from "../kernel/time.ts";
import { isSerialTrial, type RaceTrial } from "../kernel/trial.ts";
import { loadFetchImitation } from "../modules/fetch.ts";
import { restoreBuiltIns } from "../modules/shared-objects.ts";
import { endsInUnwantedTimeout } from "../net/connect-timeouts.ts";
import { type RaceJudgement, serialOracleOf } from "../serial/oracle.ts";
import type { CacheReadBack } from "../serial/sender.ts";
import { RACES_PROPERTY, SERIAL_REPEATS } from "../serial/trials.ts";
import { Recording } from "../trace/recording.ts";
import type { FailureRule } from "../world/failures.ts";
import { Stage } from "../world/stage.ts";
import type { World } from "../world/world.ts";
import type { DurationMenus } from "./menus.ts";
import type { Settings } from "./settings.ts";
import { type StopCheck, withStopSignal } from "./stopping.ts";

/** The world under test, with everything that stays the same from one run to the next. */
export interface Subject {
  readonly world: World;
  readonly settings: Settings;
  readonly menus: DurationMenus;
  /** Is polled before each step, so that a timeout or an interrupt can end a long run. */
  readonly stopped: StopCheck;
  /**
   * Which of JavaScript's built-in objects are checked after a run for changes by the hosts' code,
   * and restored. By default all are. `changed` checks only the objects that hosts have changed in
   * earlier runs, which is faster.
   */
  readonly restores?: "changed";
  /** The name of the violated property, if the run is replayed to record the violation's trace. */
  readonly explained?: string;
  /** The requests of `w.races` that a run sends, unless its schedule names others. */
  readonly trial?: RaceTrial | undefined;
  /** Whether PostgreSQL's sequences skip values before the requests of `w.races`. */
  readonly skipsIds?: boolean;
  readonly readBack?: CacheReadBack | undefined;
  /** The failures past which a run goes on. Default: as many as its schedule says. */
  readonly goesPast?: FailureRule | undefined;
  /** Replaces the option `settle`, so that shrinking spends less time on each run that stalls. */
  readonly settle?: number;
  /** Replaces the option `stepTimeout`, so that shrinking spends less time on each endless step. */
  readonly stepTimeout?: number;
  /** Replaces the option `steps`, so that an experiment that does not fail ends soon. */
  readonly steps?: number;
  readonly removed?: RunLimits["removed"];
  readonly distantTimers?: DistantTimerMode;
}

/**
 * How closely a run is observed. `plain` is fastest, `audited` watches for uses of real resources,
 * `logged` also keeps a log, and `traced` adds the stack trace of every promise, as a trace needs.
 */
export type RunMode = "plain" | "audited" | "logged" | "traced";

export interface RunResult {
  readonly run: Run;
  readonly stage: Stage;
  /**
   * The name of the violated property. Null if none is violated, or if the run is invalid
   * (`run.problem`), for example because a host used a real socket.
   */
  readonly property: string | null;
  /**
   * What replays this run: its seed, and its deviations (the choices that differ from the default,
   * such as delays and faults).
   */
  readonly schedule: RunSchedule;
  readonly recording: Recording | null;
  /** With `w.races`, how the run compares with its serial orders. */
  readonly race?: RaceJudgement;
  /** A run of one of those orders that has a violation or a problem of its own. */
  readonly failedSerial?: RunResult | undefined;
}

/** Thrown when the timeout or an interrupt ends a run midway. Such a run yields no verdict. */
export class RunStopped extends Error {
  readonly reason: Cancellation;
  readonly subject: Subject;
  readonly unfinished: RunResult;
  /** If the run was to confirm a violation: the simplest failing schedule that shrinking had found. */
  shrunk: RunSchedule | undefined;

  constructor(reason: Cancellation, subject: Subject, unfinished: RunResult) {
    super("the search was stopped within a run");
    this.reason = reason;
    this.subject = subject;
    this.unfinished = unfinished;
  }
}

/** Awaits some work, and returns a `RunStopped` error as a value instead of throwing it. */
export const untilStopped = <T>(work: Promise<T>): Promise<T | RunStopped> =>
  work.catch((error: unknown) => {
    if (error instanceof RunStopped) return error;
    throw error;
  });

/**
 * Runs a world once. It must be called within `inSession`.
 * @param strategyOf creates the strategy that makes the choices. Its argument returns the run, and
 * may be called from the first choice on.
 * @throws RunStopped if the timeout or an interrupt ends the run.
 */
export const play: typeof playUnjudged = async (subject, schedule, strategyOf, mode) => {
  const result = await playUnjudged(subject, schedule, strategyOf, mode);
  const { races: sender, checksRaces } = result.stage;
  if (sender === null || !checksRaces || hasFailed(result) || sender.trial.kind === "patient")
    return result;

  // A watched run goes on for minutes. If it fails on the way, what it has seen until then counts.
  const { wait } = await serialOracleOf(subject.settings).learnBackground(
    sender.trial,
    async (trial, seed) =>
      (await playUnjudged(subject, { seed, trial }, () => FAULT_FREE)).stage.races?.watched ?? null,
  );
  // The first run of a pair ends before its late work is known, and is then repeated with the wait.
  // Its strategy can be used twice, since it is fault-free or a replay.
  if (wait !== sender.lateWait) return play(subject, schedule, strategyOf, mode);
  return isSerialTrial(sender.trial) ? result : judgeRace(subject, result);
};

const hasFailed = ({ run, property }: RunResult): boolean =>
  run.problem !== null || property !== null;

/** Like `play`, but does not compare the requests of `w.races` with their serial orders. */
const playUnjudged = async (
  subject: Subject,
  {
    seed,
    version = LATEST_TOKEN_VERSION,
    trial = subject.trial,
    past = 0,
    until = 0,
  }: Pick<RunSchedule, "seed"> & Partial<RunSchedule>,
  strategyOf: (run: () => Run) => ChoiceStrategy,
  mode: RunMode = "plain",
): Promise<RunResult> => {
  const { world, settings, menus, explained, stopped, restores = "all" } = subject;
  const log = mode === "logged" || mode === "traced" ? new RunLog(mode === "logged") : null;
  if (!compatibilityOf(version).hasUndici) await loadFetchImitation();
  const strategy = strategyOf(() => run);
  const { delays, reach } = menus;
  const run: Run = new KernelRun({ seed, strategy, delays, reach, version, log, search: settings });

  const faults = faultsOf(run);
  faults.budgets = new RunBudgets(settings.faults);
  faults.menus = { outages: menus.outages, drift: settings.drift };
  faults.hasStorms = menus.marks !== undefined && settings.deviations === null;

  const stage = new Stage(world, run, settings.properties, trial);
  const { skipped } = stage.properties;
  skipped.rule = subject.goesPast ?? past;
  const recording = log && explained !== undefined ? new Recording(stage, log, explained) : null;
  run.onEnd.push(() => {
    for (const assumption of restoreBuiltIns(restores)) run.assume(assumption);
  });

  let scheduler: Scheduler | null = null;
  let cancellation = null as Cancellation | null;
  let endAudit = (): void => {};
  let abortedBy = null as Cancellation | null;
  run.runAbortably = (work) => withStopSignal(() => (abortedBy ??= stopped()), work);
  try {
    await drive(run, () => {
      if (scheduler !== null) {
        cancellation = stopped();
        return cancellation === null && scheduler.step();
      }

      // First call: set up the world instead of taking a step. The setup must wait until now, since
      // a concurrent search may have a run in progress until `drive` calls this callback.
      if (mode !== "plain") endAudit = audit(run);
      const { steps = settings.steps, settle = settings.settle, removed } = subject;
      const limits = { duration: settings.duration, steps, settle, until, removed };
      if (subject.distantTimers) distantTimersOf(run).mode = subject.distantTimers;
      scheduler = new Scheduler(run, monitorOf(stage), limits);
      enter(stage.observer);
      const contract = contractOf(world);
      const hasFullStepLimit = stepLimit() >= 1000 * settings.stepTimeout;
      const context = { file: world.file, usualMarks: menus.marks ?? [], hasFullStepLimit };
      if (subject.stepTimeout !== undefined) run.onEnd.push(lowerStepLimit(subject.stepTimeout));
      stage.setUp(contract && ((w) => new ContractRun(stage, w, contract, context)));
      if (stage.races !== null) {
        stage.races.lateWait = serialOracleOf(settings).backgroundOf(stage.races.trial)?.wait ?? 0;
        stage.races.skipsIds = subject.skipsIds === true;
        stage.races.readBack = subject.readBack;
      }
      recording?.trackRequests();
      return true;
    });
  } finally {
    for (const { incarnation } of run.machines.values())
      if (incarnation !== null) incarnation.isAlive = false;
    endAudit();
    for (const server of stage.servers) await server.end();
  }

  stage.consensus?.finish(seed === settings.seed && run.choices.taken.length === 0);
  let { violated } = stage.properties;
  const isComplete = run.problem === null && cancellation === null;
  if (isComplete && violated === null && stage.history.property !== null) {
    violated = await withStopSignal(stopped, (signal) => stage.history.check(run, signal));
    if (stage.history.result?.verdict === "unknown") cancellation = stopped();
  }
  if (isComplete && cancellation === null) violated ??= await stage.logs.check();
  const keepsAllWrites = ({ name, disk }: Machine): boolean =>
    disk?.wasWritten === true &&
    faults.budgets.covers("crash", name) &&
    !faults.budgets.covers("powerLoss", name);
  if (stage.hosts.some(keepsAllWrites)) run.assume({ kind: "no-power-loss" }, "pass");
  if (endsInUnwantedTimeout(run)) run.assume({ kind: "no-connect-timeout" }, "pass");
  if (isComplete && cancellation === null && violated === null) {
    const late = raiseLateFailure(run, (name) => skipped.has(name));
    if (late !== null) recording?.endAt(late);
    violated = late?.property ?? null;
  }

  // A failure may leave a state in which a property throws, or the hosts never come to rest.
  if (
    skipped.list.length > 0 &&
    run.problem !== null &&
    !run.problem.isEndlessStep &&
    (skipped.rule === "all" || skipped.rule === "errors")
  ) {
    run.problem = null;
    violated = null;
  }

  const sent = stage.races?.trial ?? trial;
  const schedule = {
    seed,
    deviations: run.choices.taken,
    version,
    ...(sent && { trial: sent }),
    ...(skipped.list.length > 0 && { past: skipped.list.length }),
    ...(until > 0 && { until }),
  };
  const property = run.problem === null ? violated : null;
  const result = { run, stage, schedule, property, recording };
  if (abortedBy !== null) throw new RunStopped(abortedBy, subject, result);
  if (cancellation !== null && run.problem === null)
    throw new RunStopped(cancellation, subject, result);
  return result;
};

const monitorOf = (stage: Stage): Monitor => ({
  check: () => {
    if (stage.hasStoppedAtTimeout) return false;
    stage.consensus?.observe();
    stage.logs.logStates();
    if (!stage.properties.check()) return false;
    if (stage.consensus?.isOver) stage.properties.skipped.trySkip(LINEARIZABLE_READS);
    return !stage.isOver;
  },
  checkUntil: (time) => stage.properties.checkUntil(time),
  checkLiveness: (isFinal) => stage.properties.checkLiveness(isFinal),
  isBusy: () => stage.races?.isDone === false,
  waitingSince: () => stage.consensus?.waitingSince ?? 0,
});

/**
 * Later repeats of a serial order have a slower network, so that a duration that the application
 * stores differs between repeats, and is left out of the comparison.
 */
const serialStrategy = (seed: number): ChoiceStrategy =>
  seed <= SERIAL_REPEATS[0]
    ? FAULT_FREE
    : ({ name }) => (name.startsWith("net ") ? `${JITTER[0]}` : null);

/** Compares a finished run with the serial orders of its requests. */
const judgeRace = async (subject: Subject, result: RunResult): Promise<RunResult> => {
  const { stage, schedule } = result;
  let failedSerial: RunResult | undefined;
  const race = await serialOracleOf(subject.settings).judge({
    sender: stage.races!,
    seed: schedule.seed,
    runSerial: async (trial, seed) => {
      const serial = await play(subject, { seed, trial }, () => serialStrategy(seed));
      if (!hasFailed(serial)) return serial.stage.races!.outcome;
      failedSerial = serial;
      return null;
    },
    runWithLargeIds: async (trial) => {
      const skipping = { ...subject, skipsIds: true };
      return (await playUnjudged(skipping, { seed: 1, trial }, () => FAULT_FREE)).stage.races!
        .outcome;
    },
    repeat: async (seed, readBack) => {
      const strategyOf = () => replayStrategy(schedule.deviations);
      return (await playUnjudged({ ...subject, readBack }, { ...schedule, seed }, strategyOf)).stage
        .races!.outcome;
    },
  });
  return { ...result, race, failedSerial, property: race.violation && RACES_PROPERTY };
};
