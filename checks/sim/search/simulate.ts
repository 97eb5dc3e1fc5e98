/**
 * The entry of the simulator. It searches a world (real code on simulated hosts) for a run that
 * violates a property, or replays the one run that a given token encodes. A violation is then
 * shrunk, confirmed by running it again, and reported with a trace.
 */
import { Deadline } from "../../base/deadline.ts";
import { UsageError } from "../../base/errors.ts";
import { cancellationAt } from "../../base/pacer.ts";
import type { WorldOptions, WorldReport } from "../../results/world-report.ts";
import { STEP_TIMEOUT } from "../guards/watchdog.ts";
import { SEED_TOKEN_VERSION, type TokenVersion } from "../kernel/compatibility.ts";
import { deviationToken, parseReplayToken, tokenOf } from "../kernel/token.ts";
import type { RaceTrial } from "../kernel/trial.ts";
import { stopServers } from "../servers/running.ts";
import { inSession } from "../session.ts";
import { NO_VIOLATION } from "../trace/recording.ts";
import { isWorld, type World } from "../world/world.ts";
import { confirmViolation, type ViolationListener } from "./confirm.ts";
import {
  addRun,
  addRunCounts,
  addUnfinishedRun,
  addWarning,
  emptyCounts,
  findingOf,
  type RunCounts,
} from "./counts.ts";
import { FailureList, isSearchOver } from "./failure-list.ts";
import { choicesCovered, directedRunsOf, planTrials, planWorldSearch } from "./plan.ts";
import { RunStopped, untilStopped } from "./play.ts";
import { prolongCutRuns } from "./prolong.ts";
import { raceDoubts, raceVacuity } from "./race-report.ts";
import { checkForLeakedState, diagnoseNondeterminism, rerunAndCompare, rerun } from "./replay.ts";
import { reportOf, type SearchResult } from "./report.ts";
import { type AfterRun, calibrate, type Job, WorldSearcher } from "./searcher.ts";
import { acceptedKindsOf, type Settings, settingsOf } from "./settings.ts";
import { spentBudgetsOf } from "./spent-budgets.ts";
import { type StopCheck, withGrace } from "./stopping.ts";
import { TimeBudget } from "./time-budget.ts";
import { testUnrelatedSteps } from "./unrelated-steps.ts";
import { vacuityOf } from "./vacuity.ts";

/**
 * Runs jobs (batches of simulated runs) in this process or in workers, and yields each job's
 * statistics in the order of `jobs`. The caller stops reading at the first job that has found a
 * violation or another problem.
 */
export type JobRunner = (
  jobs: readonly Job[],
  searcher: WorldSearcher,
  afterRun: AfterRun,
) => AsyncIterable<RunCounts>;

const inThisProcess: JobRunner = async function* (jobs, searcher, afterRun) {
  for (const job of jobs) yield searcher.run(job, afterRun);
};

/** @throws UsageError for an invalid option. */
export const simulate = async (
  world: World,
  options: WorldOptions = {},
  runner = inThisProcess,
): Promise<WorldReport> => {
  if (!isWorld(world)) throw new UsageError("expected a world, as returned by world((w) => ...)");
  const settings = settingsOf(world, options);
  const accepts = acceptedKindsOf(world, options);
  const { replay: token, onRuns, onViolation = () => {}, timeBudget } = options;

  const deadline = new Deadline(options.timeout);
  const seconds = (): number => deadline.elapsedSeconds;
  const report = (result: SearchResult): WorldReport => reportOf(result, seconds(), accepts);
  const stopped = cancellationAt(deadline, options.signal);
  const budget = timeBudget === undefined ? null : new TimeBudget(timeBudget, deadline);
  const onProgress = (runs: number): void => onRuns?.(runs, seconds());
  // A raised `stepTimeout` must not let one step outlast the timeout of the whole search.
  const stepLimit = Math.min(
    settings.stepTimeout,
    Math.max(options.timeout ?? Infinity, STEP_TIMEOUT),
  );

  return inSession(
    async () => {
      try {
        const result = await untilStopped(
          token === undefined
            ? search(runner, world, settings, stopped, { onProgress, onViolation }, budget)
            : replayToken(world, settings, token, stopped),
        );
        if (result instanceof RunStopped) return report(await stoppedAtStart(result, token));
        if (stepLimit < settings.stepTimeout) blameTimeoutForLoop(result.totals);

        const explained = await untilStopped(explain(result, onViolation));
        if (explained instanceof RunStopped) return report(downgradeToWarning(result, explained));
        if (explained.violation !== undefined)
          await testUnrelatedSteps(explained.subject, explained.violation.traced);
        return report(explained);
      } finally {
        await stopServers(settings);
      }
    },
    stepLimit,
    world.setup,
  );
};

interface SearchListeners {
  readonly onProgress: (runs: number) => void;
  readonly onViolation: ViolationListener;
}

const search = async (
  runner: JobRunner,
  world: World,
  settings: Settings,
  stopped: AfterRun,
  { onProgress, onViolation }: SearchListeners,
  budget: TimeBudget | null,
): Promise<SearchResult> => {
  const { searcher, baseline } = await WorldSearcher.start(world, settings, stopped);
  const { totals, sharedCode } = searcher;
  const trials = baseline.stage.races?.trials ?? [];
  const started = await startTrials(searcher, trials, onProgress, budget);
  const searchers = started.filter(({ subject }) => !totals.doubts.has(subject.trial?.key ?? ""));
  const wasted = [...totals.doubts.keys()].reduce((sum, key) => sum + totals.trials.get(key)!, 0);
  const runs = Math.max(0, settings.runs - wasted);
  const { jobs, ends } =
    trials.length === 0
      ? await planWorldSearch(searcher, stopped)
      : planTrials(searchers, runs, trials.length, budget !== null);

  let jobsDone = 0;
  let runsInJob = 0;
  const afterRun: AfterRun = () => {
    onProgress(totals.runs + ++runsInJob);
    return stopped();
  };

  const subjectOf = (trial: string | undefined) =>
    (started.find(({ subject }) => subject.trial?.key === trial) ?? searcher).subject;
  const list = new FailureList(
    totals,
    settings.failures,
    ({ trial }) => subjectOf(trial?.key),
    onViolation,
  );
  const hasBaselinePassed = totals.found === null && !baseline.stage.consensus?.isIdle;
  const hasJobsLeft = (): boolean =>
    hasBaselinePassed &&
    !isSearchOver(totals, settings.failures) &&
    jobsDone < jobs.length &&
    (jobsDone === 0 || budget?.tryContinue() !== false);

  await list.confirmDue();
  while (hasJobsLeft()) {
    for await (const counts of runner(jobs.slice(jobsDone), searcher, afterRun)) {
      addRunCounts(totals, counts);
      runsInJob = 0;
      if (totals.found === null) jobsDone++;
      // The runner is closed before shrinking, since its jobs use the same servers.
      if (!hasJobsLeft() || list.hasUnconfirmed) break;
    }
    await list.confirmDue();
  }
  const failures = await list.finish();
  if (totals.found === null && failures.length === 0) await prolongCutRuns(totals, subjectOf);

  const complete = hasBaselinePassed ? ends.filter((end) => end <= jobsDone).length : null;
  const choices = choicesCovered(jobs.slice(0, jobsDone), searchers, complete ?? 0);
  const { seed } = settings;
  const singles = searchers.reduce((sum, { singles }) => sum + singles.length, 0);
  const skipped = searchers.reduce((sum, { skipped }) => sum + skipped, 0);
  const faultDepth = choices.find(({ kind }) => kind === "faults")?.depth ?? complete ?? 0;
  const budgets = spentBudgetsOf(totals, baseline, faultDepth);
  const extent = {
    seed,
    complete,
    singles,
    skipped,
    choices,
    ...(budgets.length > 0 && { budgets }),
    replayed: null,
  };
  const vacuity = [...raceVacuity(totals, baseline), ...vacuityOf(totals, baseline, settings)];
  budget?.nameCut(totals, settings.runs, vacuity);

  const { found, doubts } = totals;
  const trial =
    found !== null && "schedule" in found ? found.schedule.trial?.key : [...doubts.keys()][0];
  const subject = subjectOf(failures[0]?.traced.schedule.trial?.key ?? trial);
  const result = { subject, baseline, totals, search: extent, vacuity, sharedCode };
  if (failures.length === 0) return result;

  if (found?.kind === "problem") {
    const { message } = found.problem;
    const token = tokenOf(found.schedule);
    addWarning(totals, { kind: "problem-after-failure", message, token }, found.problem.source);
  }
  return { ...result, violation: failures[0]!, failures };
};

/**
 * Runs each pair or retry of `w.races` without faults, and then with its likeliest races: to start
 * all pairs first would take up to six runs for each. Stops at a finding, and adds the runs to the
 * totals of `first`. Returns all searchers: without `w.races`, only `first`.
 */
const startTrials = async (
  first: WorldSearcher,
  trials: readonly RaceTrial[],
  onProgress: (runs: number) => void,
  budget: TimeBudget | null,
) => {
  const { totals, subject } = first;
  const { runs, deviations, failures } = subject.settings;
  const searchers = [first];

  for (const trial of trials.slice(0, deviations === null ? runs : undefined)) {
    if (isSearchOver(totals, failures) || budget?.tryContinue() === false) break;
    onProgress(totals.runs);
    const searcher = await untilStopped(first.forTrial(trial));
    if (searcher instanceof RunStopped) {
      totals.found = { kind: "stop", stopped: searcher.reason };
      break;
    }
    if (searcher !== first) {
      addRunCounts(totals, searcher.totals);
      searchers.push(searcher);
    }

    const overtakings = directedRunsOf(searcher, trials.length);
    if (totals.found === null && !totals.doubts.has(trial.key))
      addRunCounts(totals, await searcher.run({ kind: "directed", overtakings }, subject.stopped));
  }
  return searchers;
};

/**
 * Builds the result for a timeout or an interrupt during the very first run: the fault-free run
 * that begins a search, or the only run of a replay.
 */
const stoppedAtStart = async (
  stop: RunStopped,
  token: string | undefined,
): Promise<SearchResult> => {
  const { subject, unfinished, reason } = stop;
  const totals = emptyCounts();
  addUnfinishedRun(totals, unfinished);
  totals.found = { kind: "stop", stopped: reason };
  const seed = token === undefined ? subject.settings.seed : parseReplayToken(token).seed;
  const search = { seed, complete: null, singles: 0, replayed: token ?? null };
  // An aborted migrator leaves an error that names it. The world is not at fault, so this only warns.
  if (unfinished.run.problem !== null)
    addWarning(totals, { kind: "aborted-start", message: unfinished.run.problem.message });

  const result = { subject, baseline: unfinished, totals, search, vacuity: [] };
  const failures = await new FailureList(totals, subject.settings.failures, () => subject).finish();
  return failures.length === 0 ? result : { ...result, violation: failures[0]!, failures };
};

/**
 * Reports a suspected infinite loop as a timeout of the search instead. Use it if the search's time
 * limit cut a step off before its own `stepTimeout`: that step may only be slow, so the user's code
 * must not be reported as invalid.
 */
const blameTimeoutForLoop = (totals: RunCounts): void => {
  const { found } = totals;
  if (found?.kind !== "problem" || !found.isEndlessStep) return;

  addWarning(totals, { kind: "slow-step" }, found.problem.source);
  totals.found = { kind: "stop", stopped: "time" };
};

/** Turns a violation that could not be confirmed in time into a warning with its replay token. */
const downgradeToWarning = (result: SearchResult, { reason, shrunk }: RunStopped): SearchResult => {
  const { totals } = result;
  const { found } = totals;
  if (found?.kind !== "violation") return result;

  const token = tokenOf(shrunk ?? found.schedule);
  addWarning(totals, { kind: "unconfirmed-violation", property: found.property, token });
  totals.found = { kind: "stop", stopped: reason };
  return result;
};

const replayToken = async (
  world: World,
  settings: Settings,
  token: string,
  stopped: StopCheck,
): Promise<SearchResult> => {
  const schedule = parseReplayToken(token);
  const version = Math.max(schedule.version, SEED_TOKEN_VERSION) as TokenVersion;
  const { subject, first } = await calibrate(world, settings, stopped, schedule.trial, version);
  const totals = emptyCounts();
  if (first.run.problem === null) totals.found = await checkForLeakedState(subject, first);

  const recorded = { ...subject, explained: NO_VIOLATION };
  const baseline = first.run.problem === null ? await rerun(recorded, schedule, "traced") : first;
  addRun(totals, baseline);
  if (baseline.run.problem === null && !(await rerunAndCompare(subject, schedule, baseline)))
    totals.found = await diagnoseNondeterminism(subject, schedule);

  if (totals.found?.kind === "violation" && schedule.version === 1) {
    const phased = await rerun(subject, { ...schedule, version: 2 });
    if (phased.property !== baseline.property) addWarning(totals, { kind: "token-without-phases" });
  }

  const taken = new Set(baseline.schedule.deviations.map(deviationToken));
  const vacuity = schedule.deviations
    .map(deviationToken)
    .filter((deviation) => !taken.has(deviation))
    .map((deviation) => `the deviation "${deviation}" does not occur in this world`)
    .concat(raceDoubts(totals, subject.trial ? [subject.trial] : []));
  if (baseline.stage.consensus?.isIdle) vacuity.push(...vacuityOf(totals, baseline, settings));
  const search = { seed: schedule.seed, complete: null, singles: 0, replayed: token };
  return { subject, baseline, totals, search, vacuity, shown: baseline };
};

/**
 * Shrinks a violating run and records its trace. If the search found a problem that makes the world
 * invalid, finds its source line instead.
 * @throws RunStopped after a timeout or an interrupt, once the extra time for reruns is over too.
 */
const explain = async (
  result: SearchResult,
  onViolation: ViolationListener,
): Promise<SearchResult> => {
  if (result.violation !== undefined) return result;

  const { totals } = result;
  const subject = { ...result.subject, stopped: withGrace(result.subject.stopped) };
  const isReplay = result.search.replayed !== null;
  const { found } = totals;

  if (found?.kind === "problem" && found.problem.source === null && !found.isEndlessStep) {
    const located = findingOf(await rerun(subject, found.schedule, "traced"));
    if (located?.kind === "problem" && located.problem.source !== null) totals.found = located;
  }
  if (found?.kind === "problem" && result.baseline.run.problem !== null)
    return { ...result, shown: result.baseline };
  if (found === null && !isReplay && result.vacuity.length > 0) {
    const recorded = { ...subject, explained: NO_VIOLATION };
    const schedule = {
      ...result.baseline.schedule,
      ...(subject.trial && { trial: subject.trial }),
    };
    return { ...result, shown: await rerun(recorded, schedule, "traced") };
  }
  if (found?.kind !== "violation") return result;

  const outcome = await confirmViolation(result.subject, found, isReplay ? null : onViolation);
  if ("traced" in outcome) return { ...result, violation: outcome };
  totals.found = outcome;
  return result;
};
