/**
 * The statistics of a set of simulated runs, and the first violation, problem or limit that they
 * met. Both are plain data, so that worker processes can send them.
 */
import { increase } from "../../base/collections.ts";
import type { RefusedCaveat } from "../../results/caveats.ts";
import type { WorldProblem, WorldReport } from "../../results/world-report.ts";
import { type WorldAssumption, worldCaveatText, type WorldWarning } from "../kernel/caveats.ts";
import type { RunSchedule } from "../kernel/choices.ts";
import { tokenOf } from "../kernel/token.ts";
import { faultsOf } from "../kernel/faults.ts";
import type { Run, RunProblem } from "../kernel/interfaces.ts";
import { marksOf } from "../kernel/marks.ts";
import { assumptionsOfJudgement } from "../serial/assumptions.ts";
import { trialText } from "../serial/trials.ts";
import { placeOf } from "../kernel/places.ts";
import { placeOfUncaught, uncaughtReason } from "../trace/reason.ts";
import type { Stage } from "../world/stage.ts";
import { currentFailure, isUncaughtError, type RunFailure } from "../world/failures.ts";
import { addCutRuns, type CutRuns, noteIfCut, pendingTimersIn } from "./cut-runs.ts";
import type { RunResult } from "./play.ts";
import { hungHostsIn } from "./unfinished-hosts.ts";
import { isUnsetField, type LoggedRun, loggedRunOf } from "./unset-fields.ts";

/**
 * What ends a search early: a violated property, a problem that keeps the world from being
 * simulated, or a limit such as the timeout.
 */
export type Finding =
  | ({
      readonly kind: "violation";
      readonly schedule: RunSchedule;
      readonly property: string;
    } & FailureDetails)
  | {
      readonly kind: "problem";
      readonly schedule: RunSchedule;
      readonly problem: WorldProblem;
      readonly isEndlessStep: boolean;
    }
  | { readonly kind: "stop"; readonly stopped: NonNullable<WorldReport["stopped"]> };

export interface FailureDetails {
  /** Only a consensus test gives its reason without a trace. */
  readonly reason?: string;
  readonly isEndlessStep?: true;
}

/** One of the distinct failures that a search with the option `failures` has met. */
export interface CountedFailure extends FailureDetails {
  readonly key: string;
  readonly property: string;
  /** The earliest run among those in which the fewest other failures precede this one. */
  readonly schedule: RunSchedule;
  /** The number of that run, from 1. */
  readonly firstRun: number;
  readonly runs: number;
}

/** A warning with its source line, if that is known. */
export interface PlacedWarning {
  readonly warning: WorldWarning;
  readonly place: string | null;
}

/** The initial values of the counters that are merged by addition. */
const NO_SUMS = {
  runs: 0,
  /** The number of runs with a random schedule. */
  random: 0,
  steps: 0,
  /** The total virtual time of the runs, in ms. */
  time: 0,
  /** The number of runs in which some host took a step other than its start. */
  busy: 0,
  /** The number of runs whose client history could have revealed an inconsistency. */
  histories: 0,
  /**
   * For a world that checks its hosts' output against a model (`w.logs`): the number of runs whose
   * output the model explains, with at least one of its rules firing.
   */
  exercising: 0,
  /** For the same check (`w.logs`): the number of printed lines that the model explains. */
  lines: 0,
  /** For `w.races`: the number of runs whose requests change a table in a serial order. */
  writing: 0,
  /** For `w.races`: the number of runs whose requests are not all turned away. */
  admitted: 0,
};
const SUMS = Object.keys(NO_SUMS) as (keyof typeof NO_SUMS)[];

export const emptyCounts = () => ({
  ...NO_SUMS,
  /** For each witness (a `sometimes` property), the number of runs that met it. */
  met: new Map<string, number>(),
  /** How often each fault was injected. */
  faults: new Map<string, number>(),
  /** How many marks of each kind, such as `commit`, the runs had. */
  marks: new Map<string, number>(),
  /** The most faults in any one run, keyed by a budget's name, such as `crash server`. */
  mostSpent: new Map<string, number>(),
  /**
   * For a world that checks its hosts' output against a model (`w.logs`): how often each rule of
   * that model fired.
   */
  rules: new Map<string, number>(),
  /** The hosts whose main function was called in some run. */
  started: new Set<string>(),
  /** The hosts whose main function returned in some run. */
  finished: new Set<string>(),
  /** The hosts whose main function returned in a prolonged run. */
  finishedLate: new Set<string>(),
  /** The hosts that had more than one process in some run. */
  restarted: new Set<string>(),
  /** The hosts whose main function waits for ever in some run, each with the first such token. */
  hung: new Map<string, string>(),
  /** The hosts whose main function is still at work after a prolonged run, each with its token. */
  busyForEver: new Map<string, string>(),
  cut: new Map() as CutRuns,
  /** The virtual ms of the longest run. */
  longestRun: 0,
  /** For a consensus test: the lengths of the pending timers that were longer than their runs. */
  longTimers: new Set<number>(),
  /** The hosts whose process has ended with one of the `errors`. */
  thrown: new Set<string>(),
  /** The uncaught errors that a search for other properties has met, by their hosts and places. */
  errors: new Map<string, PlacedWarning>(),
  /** For a consensus test: the `activeNodes` of all runs. */
  activeNodes: new Set<string>(),
  /** The warnings by their texts. */
  warnings: new Map<string, PlacedWarning>(),
  /** The assumptions by their texts. */
  assumptions: new Map<string, WorldAssumption>(),
  /** The first refusal of each kind from the checks of histories and logs: see `addChecks`. */
  refused: new Map<string, RefusedCaveat>(),
  /** For `w.logs`: each distinct combination of fired rules and unset fields that a run had. */
  loggedRuns: new Map<string, LoggedRun>(),
  /** For each pair or retry of `w.races`: its runs, serial statuses, and why it has no verdict. */
  trials: new Map<string, number>(),
  serialStatuses: new Map<string, readonly string[]>(),
  doubts: new Map<string, string>(),
  /** For each pair or retry, the first difference of each kind that leaves the result open. */
  differences: new Map<string, PlacedWarning>(),
  /** The columns in which `w.races` has ignored values, and those in which it has renamed ids. */
  ignored: new Set<string>(),
  renamed: new Set<string>(),
  /** The part of `ignored` that holds times and random values. */
  generated: new Set<string>(),
  /** With the option `failures`, violations are counted here by their keys, and not `found`. */
  failures: new Map<string, CountedFailure>(),
  found: null as Finding | null,
});

export type RunCounts = ReturnType<typeof emptyCounts>;

/**
 * Whether the hosts of a run took any step besides starting; if no run does, the search is vacuous.
 * The step in which a host restarts counts as such activity only if the host has a disk, since it
 * may then do its whole recovery in that step, with synchronous calls.
 */
const isBusy = ({ run, stage }: RunResult): boolean => {
  const started = stage.hosts.filter(({ hasStarted }) => hasStarted);
  const starts = started.reduce(
    (sum, { incarnations, disk }) => sum + (disk === null ? incarnations : 1),
    0,
  );
  return run.steps > starts;
};

export const addRun = (totals: RunCounts, result: RunResult): void => {
  const { run, stage } = result;
  totals.runs++;
  totals.steps += run.steps;
  totals.time += run.now;
  if (isBusy(result)) totals.busy++;

  if (stage.history.vacuity === null) totals.histories++;
  const { verdict, lines = 0, rules = [] } = stage.logs.result ?? {};
  if (verdict === "yes") totals.exercising++;
  totals.lines += lines;
  for (const { rule, times } of rules) increase(totals.rules, rule, times);

  for (const name of stage.properties.met) increase(totals.met, name);
  for (const [kind, times] of marksOf(run).counts) increase(totals.marks, kind, times);
  for (const name of stage.consensus?.activeNodes ?? []) totals.activeNodes.add(name);
  const { used, spent } = faultsOf(run).budgets;
  for (const [fault, times] of used) increase(totals.faults, fault, times);
  raiseMostSpent(totals, spent);
  for (const { name, hasStarted, hasFinished, incarnations } of stage.hosts) {
    if (hasStarted) totals.started.add(name);
    if (hasFinished) totals.finished.add(name);
    if (incarnations > 1) totals.restarted.add(name);
  }
  for (const name of hungHostsIn(result))
    if (!totals.hung.has(name)) totals.hung.set(name, tokenOf(result.schedule));
  noteIfCut(totals.cut, result);
  totals.longestRun = Math.max(totals.longestRun, run.now);
  for (const { task } of stage.consensus ? pendingTimersIn(run) : [])
    if (task._idleTimeout > run.now) totals.longTimers.add(task._idleTimeout);

  for (const [text, { warning, stack }] of run.warnings)
    if (!totals.warnings.has(text)) addWarning(totals, warning, placeOf(stack));
  for (const entry of [...run.assumptions, ...run.passAssumptions])
    totals.assumptions.set(...entry);
  addChecks(totals, result);
  addRace(totals, result);
  addErrors(totals, result);
  if (totals.found !== null) return;

  const found = findingOf(result);
  const isListing = stage.properties.skipped.rule === "all";
  if (!isListing || found?.kind !== "violation") totals.found = found;
  if (isListing)
    for (const failure of failuresIn(result))
      addFailure(totals, { ...failure, firstRun: totals.runs, runs: 1 });
};

/** Counts a run that a timeout or an interrupt has cut short, if it had gone past a new failure. */
export const addUnfinishedRun = (totals: RunCounts, result: RunResult): void => {
  const { rule, list } = result.stage.properties.skipped;
  if (rule === "all" && list.some(({ key }) => !totals.failures.has(key))) addRun(totals, result);
};

/** Lists the failures of a run in their order, each with the schedule that ends in it. */
const scheduledFailuresIn = (result: RunResult) => {
  const { run, stage, schedule, property } = result.failedSerial ?? result;
  const last = property === null ? [] : [currentFailure(run, property)];
  return [...stage.properties.skipped.list, ...last].map((failure, past) => ({
    failure,
    stage,
    schedule: { ...schedule, deviations: schedule.deviations.slice(0, failure.deviations), past },
  }));
};

const isOnlyNoted = (failure: RunFailure, { properties }: Stage): boolean =>
  properties.notesErrors && isUncaughtError(failure);

/** The failures of a run that count as violations. */
const failuresIn = (result: RunResult) =>
  scheduledFailuresIn(result).flatMap(({ failure, stage, schedule }) => {
    const { key, property, uncaught } = failure;
    if (isOnlyNoted(failure, stage)) return [];
    return { key, property, ...detailsOf(uncaught, stage), schedule };
  });

/** Notes the uncaught errors of a run that are no violations, each with the first run that has it. */
export const addErrors = ({ errors, thrown }: RunCounts, result: RunResult): void => {
  for (const { failure, stage, schedule } of scheduledFailuresIn(result)) {
    if (!isOnlyNoted(failure, stage)) continue;
    const uncaught = failure.uncaught!;
    thrown.add(uncaught.host);
    errors.getOrInsertComputed(
      `${uncaught.host} ${placeOfUncaught(failure)}`,
      (): PlacedWarning => {
        const reason = uncaughtReason(uncaught);
        return {
          warning: { kind: "unrelated-error", reason, token: tokenOf(schedule) },
          place: null,
        };
      },
    );
  }
};

/** The errors of any other world than a consensus test may hold secrets, which only the report masks. */
const detailsOf = (uncaught: Run["uncaught"], { consensus }: Stage): FailureDetails => {
  if (uncaught === null || consensus === null) return {};
  const { isEndlessStep } = uncaught;
  return { reason: uncaughtReason(uncaught), ...(isEndlessStep && { isEndlessStep }) };
};

const addFailure = ({ failures }: RunCounts, failure: CountedFailure): void => {
  const known = failures.get(failure.key);
  const example = known && known.schedule.past! <= failure.schedule.past! ? known : failure;
  failures.set(failure.key, { ...example, runs: (known?.runs ?? 0) + failure.runs });
};

const raiseMostSpent = ({ mostSpent }: RunCounts, spent: ReadonlyMap<string, number>): void => {
  for (const [account, times] of spent)
    mostSpent.set(account, Math.max(times, mostSpent.get(account) ?? 0));
};

/** Adds a warning once, with the first source line that is known for it. */
export const addWarning = (
  { warnings }: RunCounts,
  warning: WorldWarning,
  place: string | null = null,
): void => {
  const text = worldCaveatText(warning);
  warnings.set(text, { warning, place: warnings.get(text)?.place ?? place });
};

/**
 * Collects the refusals from the checks of a run's history and logs. Most refuse the whole search.
 * A vacuous history or an unset field does not, since another run may test what this one has not.
 */
const addChecks = (totals: RunCounts, { stage: { history, logs } }: RunResult): void => {
  addRefusals(totals, [
    ...(history.result?.refused ?? []).filter(({ conclusion }) => conclusion !== "vacuous"),
    ...(logs.result?.refused ?? []).filter((refusal) => !isUnsetField(refusal)),
  ]);
  if (logs.result?.verdict !== "yes") return;
  const logged = loggedRunOf(logs.result);
  totals.loggedRuns.set(JSON.stringify(logged), logged);
};

const addRefusals = ({ refused }: RunCounts, refusals: Iterable<RefusedCaveat>): void => {
  for (const refusal of refusals)
    if (!refused.has(refusal.kind)) refused.set(refusal.kind, refusal);
};

const addRace = (totals: RunCounts, { schedule, race, run }: RunResult): void => {
  const { trial } = schedule;
  if (trial === undefined) return;
  increase(totals.trials, trial.key);
  if (race?.doubt) totals.doubts.set(trial.key, race.doubt);
  if (!race?.orders) return;

  totals.serialStatuses.set(trial.key, race.orders.statuses);
  for (const { kind, difference } of race.open ?? []) {
    const warning = { kind, difference, requests: trialText(trial), token: tokenOf(schedule) };
    const key = `${kind} ${kind === "repeated-call" ? difference : trial.key}`;
    totals.differences.getOrInsertComputed(key, () => ({ warning, place: null }));
  }
  if (race.orders.hasEffect) totals.writing++;
  if (!race.orders.isTurnedAway) totals.admitted++;
  for (const assumption of assumptionsOfJudgement(race, run))
    totals.assumptions.set(worldCaveatText(assumption), assumption);
  for (const [part, omission] of race.ignored) {
    totals.ignored.add(part);
    if (omission === "generated") totals.generated.add(part);
  }
  for (const column of race.orders.renamed) totals.renamed.add(column);
};

export const addRunCounts = (totals: RunCounts, counts: RunCounts): void => {
  for (const failure of counts.failures.values())
    addFailure(totals, { ...failure, firstRun: totals.runs + failure.firstRun });
  for (const key of SUMS) totals[key] += counts[key];
  for (const key of ["met", "faults", "marks", "rules", "trials"] as const)
    for (const [name, count] of counts[key]) increase(totals[key], name, count);
  for (const key of [
    "started",
    "finished",
    "restarted",
    "thrown",
    "activeNodes",
    "ignored",
    "generated",
    "renamed",
  ] as const)
    for (const name of counts[key]) totals[key].add(name);
  for (const ms of counts.longTimers) totals.longTimers.add(ms);
  totals.longestRun = Math.max(totals.longestRun, counts.longestRun);
  raiseMostSpent(totals, counts.mostSpent);
  addRefusals(totals, counts.refused.values());
  for (const entry of counts.loggedRuns) totals.loggedRuns.set(...entry);
  for (const entry of counts.assumptions) totals.assumptions.set(...entry);
  for (const { warning, place } of counts.warnings.values()) addWarning(totals, warning, place);
  for (const [host, token] of counts.hung) if (!totals.hung.has(host)) totals.hung.set(host, token);
  for (const field of ["errors", "differences"] as const)
    for (const [key, first] of counts[field]) totals[field].getOrInsertComputed(key, () => first);
  for (const [key, runs] of counts.cut) addCutRuns(totals.cut, key, runs);
  for (const [trial, doubt] of counts.doubts) totals.doubts.set(trial, doubt);
  for (const [trial, statuses] of counts.serialStatuses) totals.serialStatuses.set(trial, statuses);
  totals.found ??= counts.found;
};

export const findingOf = (result: RunResult): Finding | null => {
  const { run, stage, schedule, property } = result.failedSerial ?? result;
  if (run.problem !== null) return problemIn(schedule, run.problem);
  if (property !== null && !isOnlyNoted(currentFailure(run, property), stage)) {
    const reason = stage.consensus?.reason;
    const details = { ...(reason && { reason }), ...detailsOf(run.uncaught, stage) };
    return { kind: "violation", schedule, property, ...details };
  }

  // A run that has gone on past a failure is no pass, even if nothing else fails.
  const skipped = failuresIn(result).at(-1);
  if (skipped) return { kind: "violation", schedule: skipped.schedule, property: skipped.property };
  if (stage.logs.result?.verdict === "unknown") return { kind: "stop", stopped: "logs" };
  return stage.history.result?.verdict === "unknown" ? { kind: "stop", stopped: "history" } : null;
};

export const problemIn = (
  schedule: RunSchedule,
  { message, host, stack, isEndlessStep = false }: RunProblem,
): Finding => {
  const problem = { message, host, source: placeOf(stack), token: tokenOf(schedule) };
  return { kind: "problem", schedule, problem, isEndlessStep };
};
