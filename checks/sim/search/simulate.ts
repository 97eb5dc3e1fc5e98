/** Searches a world for a run that violates a property: search, shrink, trace, report. */
import { UsageError } from "../../base/errors.ts";
import { host } from "../../base/host/host.ts";
import { cancellationBy } from "../../base/pacer.ts";
import type { WorldOptions, WorldReport } from "../../results/world-report.ts";
import { isLoop } from "../guards/watchdog.ts";
import { deviationToken, type Schedule, scheduleOf } from "../kernel/choices.ts";
import { inSession } from "../session.ts";
import { isWorld, type World } from "../world/world.ts";
import type { Subject } from "./play.ts";
import { isSameRun, leakAfter, nondeterminismIn, replay, shrink } from "./replay.ts";
import { reportOf, type Searched } from "./report.ts";
import { type AfterRun, calibrate, type Job, Searcher } from "./searcher.ts";
import { type Settings, settingsOf } from "./settings.ts";
import { addRun, addTally, emptyTally, findingOf, type Tally } from "./tally.ts";
import { vacuityOf } from "./vacuity.ts";

/** Yields the tallies of the jobs, in their order. The caller stops at the first finding. */
export type JobRunner = (
  jobs: readonly Job[],
  searcher: Searcher,
  afterRun: AfterRun,
) => AsyncIterable<Tally>;

const inThisProcess: JobRunner = async function* (jobs, searcher, afterRun) {
  for (const job of jobs) yield searcher.run(job, afterRun);
};

/**
 * Searches a world in this process.
 * @throws UsageError for an invalid option.
 */
export const simulate = (world: World, options: WorldOptions = {}): Promise<WorldReport> =>
  simulateWith(inThisProcess, world, options);

export const simulateWith = async (
  runner: JobRunner,
  world: World,
  options: WorldOptions,
): Promise<WorldReport> => {
  if (!isWorld(world)) throw new UsageError("expected a world, as returned by world((w) => ...)");
  const settings = settingsOf(world, options);
  const { replay: token, onRuns } = options;
  const start = host.now();
  const seconds = (): number => host.now() - start;
  const stopped = cancellationBy(options);
  const onProgress = (runs: number): void => onRuns?.(runs, seconds());
  return inSession(async () => {
    const searched = await (token === undefined
      ? search(runner, world, settings, stopped, onProgress)
      : replayed(world, settings, token));
    // A replay shows its schedule as it was given.
    const explained = await explain(searched, () => token !== undefined || stopped() !== null);
    return reportOf(explained, seconds());
  }, settings.stepTimeout);
};

const search = async (
  runner: JobRunner,
  world: World,
  settings: Settings,
  stopped: AfterRun,
  onProgress: (runs: number) => void,
): Promise<Searched> => {
  const searcher = await Searcher.start(world, settings);
  const { subject, calm, tally, singles } = searcher;
  const { jobs, ends } = planOf(settings, singles);
  let [done, pending] = [0, 0];
  const afterRun: AfterRun = () => {
    onProgress(tally.runs + ++pending);
    return stopped();
  };
  const isCalmSound = tally.found === null;
  if (isCalmSound)
    for await (const more of runner(jobs, searcher, afterRun)) {
      addTally(tally, more);
      pending = 0;
      if (tally.found !== null) break;
      done++;
    }
  const complete = isCalmSound ? ends.filter((end) => end <= done).length : null;
  return {
    subject,
    calm,
    tally,
    search: { seed: settings.seed, complete, singles, replayed: null },
    vacuity: vacuityOf(tally, calm, settings),
    violation: null,
  };
};

const replayed = async (world: World, settings: Settings, token: string): Promise<Searched> => {
  const schedule = scheduleOf(token);
  const { subject, first } = await calibrate(world, settings);
  const tally = emptyTally();
  if (first.run.problem === null) tally.found = await leakAfter(subject, first);
  const calm = first.run.problem === null ? await replay(subject, schedule, "traced") : first;
  addRun(tally, calm);
  if (calm.run.problem === null && !(await recurs(subject, schedule, calm)))
    tally.found = await nondeterminismIn(subject, schedule);
  const taken = new Set(calm.run.choices.taken.map(deviationToken));
  const vacuity = schedule.deviations
    .map(deviationToken)
    .filter((deviation) => !taken.has(deviation))
    .map((deviation) => `the deviation "${deviation}" does not occur in this world`);
  const search = { seed: schedule.seed, complete: null, singles: 0, replayed: token };
  return { subject, calm, tally, search, vacuity, violation: null };
};

/**
 * Shrinks and traces a violation, or finds the place of a problem. A violation counts only if it
 * recurs under an audit: otherwise it may come from something that the simulator does not control.
 */
const explain = async (searched: Searched, isStopped: () => boolean): Promise<Searched> => {
  const { subject, tally } = searched;
  const { found } = tally;
  if (found?.kind === "problem" && found.problem.source === null && !isLoop(found.problem)) {
    const located = findingOf(await replay(subject, found.schedule, "traced"));
    if (located?.kind === "problem" && located.problem.source !== null) tally.found = located;
  }
  if (found?.kind !== "violation") return searched;
  const least = await shrink(subject, found.schedule, found.property, isStopped);
  const traced = await replay({ ...subject, explained: found.property }, least, "traced");
  if (traced.run.problem !== null) tally.found = findingOf(traced);
  else if (traced.property !== found.property || !(await recurs(subject, least, traced)))
    tally.found = await nondeterminismIn(subject, least, traced);
  else return { ...searched, violation: { traced, found: found.schedule } };
  return searched;
};

const recurs = async (
  subject: Subject,
  schedule: Schedule,
  played: Searched["calm"],
): Promise<boolean> => isSameRun(played, await replay(subject, schedule));

// Divides a search into jobs. Their order, and so the result, does not depend on the cores.

/** Runs per job: enough to hide a worker's latency, and few enough to waste little after a find. */
const JOB_SIZE = 25;

export interface Plan {
  readonly jobs: readonly Job[];
  /** For each bound from 1, the number of jobs after which its schedules have all been run. */
  readonly ends: readonly number[];
}

/** @param singles the number of schedules with one deviation. The calm run is already done. */
const planOf = ({ runs, deviations }: Settings, singles: number): Plan => {
  if (deviations !== null) {
    const all = range(singles);
    const levels = range(deviations).map((level) => systematic(level + 1, all));
    const ends = levels.map((_, level) => levels.slice(0, level + 1).flat().length);
    return { jobs: [...levels.flat(), ...random(runs)], ends };
  }
  const count = Math.min(singles, Math.floor((runs - 1) / 2));
  const sample = range(count).map((index) => Math.floor((index * singles) / count));
  const [ones, others] = [systematic(1, sample), random(runs - 1 - count)];
  const jobs = others.flatMap((job, at) => [...ones.slice(at, at + 1), job]);
  return { jobs, ends: count === singles ? [Math.max(0, 2 * ones.length - 1)] : [] };
};

const range = (length: number): readonly number[] => Array.from({ length }, (_, index) => index);

const systematic = (deviations: number, firsts: readonly number[]): readonly Job[] => {
  const size = deviations === 1 ? JOB_SIZE : 1;
  return range(Math.ceil(firsts.length / size)).map((job) => ({
    kind: "systematic",
    deviations,
    firsts: firsts.slice(job * size, (job + 1) * size),
  }));
};

const random = (runs: number): readonly Job[] =>
  range(Math.ceil(runs / JOB_SIZE)).map((job) => ({
    kind: "random",
    from: job * JOB_SIZE,
    to: Math.min(runs, (job + 1) * JOB_SIZE),
  }));
