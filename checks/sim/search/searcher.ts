/**
 * Runs the jobs of a search. A job is a batch of random or systematic schedules, and gives the same
 * counts in every process, so jobs can be spread over cores and machines.
 *
 * The systematic search is delay bounding (Emmi, Qadeer and Rakamarić, POPL 2011): it runs the
 * schedules with one deviation from the fault-free run, then those with two, and so on. A schedule
 * is only extended after its last deviation, so each schedule is generated once.
 */
import { Random } from "../../base/random.ts";
import type { ChoiceGroup } from "../../results/constants.ts";
import { withControlRun } from "../app/set-up.ts";
import { FAULT_FREE } from "../kernel/choices.ts";
import type { TokenVersion } from "../kernel/compatibility.ts";
import { betweenRuns } from "../kernel/driver.ts";
import type { RaceTrial } from "../kernel/trial.ts";
import { changedBuiltInCount, restoreBuiltIns } from "../modules/shared-objects.ts";
import { type Overtaking, type PairConflicts, withLateOvertakings } from "../serial/conflicts.ts";
import { sendingSite } from "../serial/sender.ts";
import { playInProjectFolders } from "../world/project-folders.ts";
import type { World } from "../world/world.ts";
import { type Branch, explore } from "./branches.ts";
import {
  addRun,
  addUnfinishedRun,
  emptyCounts,
  type Finding,
  findingOf,
  type RunCounts,
} from "./counts.ts";
import { type SharedCode, sharedCodeIn } from "./shared-code.ts";
import { play, type RunResult, RunStopped, type Subject, untilStopped } from "./play.ts";
import {
  type ChoiceCounts,
  faultBudgetsOf,
  hasLargeBudget,
  isStormRun,
  NO_CHOICES,
  randomStrategy,
  seedOfRun,
} from "./random.ts";
import { isSameRun, checkForLeakedState, diagnoseNondeterminism, rerun } from "./replay.ts";
import { menusOf, raceMenusOf, withMarks } from "./menus.ts";
import { holdLateStatement, overtakeAfter, overtakingStrategy } from "./overtaking.ts";
import { errorRuleOf, type Settings, validateNames } from "./settings.ts";
import type { StopCheck } from "./stopping.ts";
import { drawStormPlan, type StormProfile, stormProfileOf } from "./storm-plan.ts";
import { playStorm } from "./storm.ts";

export type Job = {
  /** With `w.races`, the requests that the runs send. */
  readonly trial?: RaceTrial;
} &
  /** The random runs with the indices from `from` up to, but without, `to`. */
  (
    | { readonly kind: "random"; readonly from: number; readonly to: number }
    /** A run for each overtaking. Reports count these among the random runs. */
    | { readonly kind: "directed"; readonly overtakings: readonly Overtaking[] }
    /**
     * All schedules that differ from the fault-free run in exactly `deviations` choices, the first of
     * which is in `firsts`. The items of `firsts` are indices into `WorldSearcher.branches`.
     */
    | {
        readonly kind: "systematic";
        readonly deviations: number;
        readonly firsts: readonly number[];
      }
  );

/** Called after each run. Returns why the search must stop, or null. */
export type AfterRun = StopCheck;

/**
 * One run in this many is repeated, to check that it behaves the same and uses no real timers or
 * I/O. That finds nondeterminism in code that only runs after a fault.
 */
const AUDIT_INTERVAL = 25;
/**
 * The default depth of the systematic search: the most deviations (delays, reorderings or faults)
 * in one schedule. The option `deviations` overrides it.
 */
const MAX_DEPTH = 4;

/**
 * Runs a simulated system once without delays or faults, and derives from the timers that it sets
 * which delays and fault durations to try. The seed is always 1, so that a replay derives the same
 * values as the search did.
 * @param version that of a replayed token; by default, the version of a search.
 */
export const calibrate = async (
  world: World,
  settings: Settings,
  stopped: StopCheck,
  trial?: RaceTrial,
  version?: TokenVersion,
): Promise<{ readonly subject: Subject; readonly first: RunResult }> => {
  const menus = { delays: [], outages: [] };
  const schedule = { seed: 1, ...(version && { version }) };
  const playFirst = () =>
    play({ world, settings, menus, stopped, trial }, schedule, () => FAULT_FREE, "logged");
  const first = await withControlRun(() => playInProjectFolders(playFirst));

  const { run, stage } = first;
  const hosts = stage.hosts.map(({ name }) => name);
  if (run.problem === null) validateNames(settings, hosts, stage.properties.declared);

  const { races } = stage;
  const derived = races
    ? raceMenusOf(settings, run, races)
    : withMarks(menusOf(settings, run), run);
  const subject = { world, settings, menus: derived, stopped, trial: races?.trial };
  return { subject, first };
};

export class WorldSearcher {
  readonly subject: Subject;
  /** The hash of the fault-free run. That run is not kept, since it holds a whole application. */
  readonly digest: number;
  readonly hasApps: boolean;
  /** The names of the world's real servers. */
  readonly servers: readonly string[];
  /** Null unless the runs send a pair of `w.races`. */
  readonly conflicts: PairConflicts | null;
  /**
   * The statistics of the fault-free run, and any violation or error that it found. The caller adds
   * the results of all further runs.
   */
  readonly totals = emptyCounts();
  /**
   * For each schedule to try that differs from the fault-free run in exactly one choice, the kind
   * of that choice, such as `delays` or `faults`.
   */
  readonly singles: readonly ChoiceGroup[];
  /**
   * The number of possible delays that are not tried alone, because the run would have the same
   * events in the same order as the fault-free run, only later. They are tried only together with a
   * further delay, reordering or fault.
   */
  readonly skipped: number;
  /**
   * All choices by which a schedule can first differ from the fault-free run: those that are worth
   * trying alone, followed by the delays that are tried only in combination (see `skipped`).
   */
  readonly branches: readonly Branch[];
  /** The code that hosts run in the fault-free run without having loaded it with `host.import`. */
  sharedCode: SharedCode | undefined;
  /**
   * A variant of `subject` that runs faster: between runs it resets only those of JavaScript's
   * built-in objects that the simulated code is known to modify. `restoreAllBuiltIns` must follow
   * each batch of such runs.
   */
  readonly #jobSubject: Subject;
  readonly #counts: ChoiceCounts;
  readonly #budgets: ChoiceCounts;
  /** Null if the search has no storms. */
  readonly #storms: StormProfile | null;
  readonly #otherTrials = new Map<string, WorldSearcher>();

  /**
   * Prepares a search: runs the fault-free schedule, lists its possible deviations, and checks that
   * it is deterministic. Returns that run as `baseline`. It must be called within `inSession`.
   * @throws RunStopped if the timeout or an interrupt ends one of these runs.
   */
  static async start(
    world: World,
    settings: Settings,
    stopped: StopCheck = () => null,
    trial?: RaceTrial,
  ): Promise<{ readonly searcher: WorldSearcher; readonly baseline: RunResult }> {
    const { subject: calibrated, first } = await calibrate(world, settings, stopped, trial);
    const goesPast = settings.failures > 1 ? "all" : errorRuleOf(settings);
    let subject: Subject = { ...calibrated, goesPast };
    if (first.run.problem !== null)
      return { searcher: new WorldSearcher(subject, first), baseline: first };

    const schedule = { ...first.schedule, seed: settings.seed, deviations: [] };
    const isWhole = first.property === null || goesPast === undefined;
    const traced =
      settings.seed === 1 && isWhole ? first : await rerun(subject, schedule, "logged");
    // The first run ended at its failure, and so may lack some kinds of marks.
    if (!isWhole) subject = { ...subject, menus: withMarks(subject.menus, traced.run) };
    const explored = await explore(subject, [], Math.max(1, settings.deviations ?? 1));
    const baseline = explored.result;
    const searcher = new WorldSearcher(subject, baseline, explored);
    const { totals } = searcher;

    for (const [text, warning] of traced.run.warnings) baseline.run.warnings.set(text, warning);
    searcher.sharedCode = sharedCodeIn(world, traced);

    if (traced.run.problem !== null) totals.found = findingOf(traced);
    else if (!isSameRun(traced, baseline))
      totals.found = await diagnoseNondeterminism(subject, schedule, traced);
    else if (traced !== first) totals.found ??= await checkForLeakedState(calibrated, first);

    addRun(totals, baseline);
    return { searcher, baseline };
  }

  constructor(subject: Subject, result: RunResult, { branches, skipped, counts } = UNEXPLORED) {
    this.subject = subject;
    this.#jobSubject = { ...subject, restores: "changed" };
    this.digest = result.run.digest;
    this.hasApps = result.run.hasApps;
    this.servers = result.stage.servers.map(({ name }) => name);
    const conflicts = result.race?.orders?.conflicts ?? null;
    this.conflicts =
      conflicts && withLateOvertakings(conflicts, result.stage.races!.lateStatements);
    this.singles = branches.map(({ group }) => group);
    this.skipped = skipped.length;
    this.branches = [...branches, ...skipped];
    this.#counts = counts;
    this.#budgets = faultBudgetsOf(subject.settings);
    const isCluster =
      result.stage.hosts.length > 2 && !this.hasApps && hasLargeBudget(this.#budgets);
    this.#storms = subject.menus.marks || isCluster ? stormProfileOf(subject, result) : null;
    if (result.run.problem !== null) this.totals.found = findingOf(result);
  }

  /**
   * Returns the searcher for a pair or retry of `w.races`, each of which has its own schedules.
   * @throws RunStopped as `start` does.
   */
  async forTrial(trial: RaceTrial | undefined): Promise<WorldSearcher> {
    const { world, settings, stopped } = this.subject;
    if (trial === undefined || trial.key === this.subject.trial?.key) return this;

    const searcher =
      this.#otherTrials.get(trial.key) ??
      (await WorldSearcher.start(world, settings, stopped, trial)).searcher;
    this.#otherTrials.set(trial.key, searcher);
    return searcher;
  }

  /**
   * Counts the schedules with two deviations (delays, reorderings or faults), with three, and so
   * on, while their total is at most `runs`. Counting those with k + 1 deviations takes one run for
   * each schedule with k, so counting stops early in a large system.
   */
  async countDeeper(runs: number, stopped: AfterRun): Promise<readonly number[]> {
    const sizes = await this.#countLevels(runs, stopped);
    await restoreAllBuiltIns();
    return sizes;
  }

  async #countLevels(runs: number, stopped: AfterRun): Promise<readonly number[]> {
    const sizes: number[] = [];
    if (this.totals.found !== null) return sizes;

    let prefixes = this.branches.map((branch) => [branch]);
    // `prefixes` are the schedules with k deviations. Counting those with k + 1 costs one run for
    // each prefix, so go on only while the prefixes number at most half of the remaining runs.
    for (let left = runs; sizes.length + 1 < MAX_DEPTH && 2 * prefixes.length <= left;) {
      const longer: Branch[][] = [];
      let size = 0;
      for (const prefix of prefixes) {
        const explored = await untilStopped(explore(this.#jobSubject, prefix, 1));
        if (explored instanceof RunStopped) {
          addUnfinishedRun(this.totals, explored.unfinished);
          return sizes;
        }

        const { result, branches, skipped } = explored;
        size += branches.length;
        if (size > left || findingOf(result) !== null || stopped() !== null) return sizes;
        for (const branch of [...branches, ...skipped]) longer.push([...prefix, branch]);
      }

      if (size === 0) break;
      sizes.push(size);
      prefixes = longer;
      left -= size;
    }
    return sizes;
  }

  /**
   * Runs a batch of schedules up to the first violation or error. For speed, only the built-in
   * objects that the simulated code is known to modify are reset between runs. If a further
   * built-in turns out to be modified, the change may have leaked into later runs, so the batch is
   * repeated.
   */
  async run(job: Job, afterRun: AfterRun): Promise<RunCounts> {
    const searcher = await this.forTrial(job.trial);
    if (searcher !== this) return searcher.run(job, afterRun);

    const totals = emptyCounts();
    const known = changedBuiltInCount();

    const stop = await untilStopped(this.#addRuns(totals, job, afterRun));
    if (stop instanceof RunStopped) {
      addUnfinishedRun(totals, stop.unfinished);
      totals.found ??= { kind: "stop", stopped: stop.reason };
    }

    await restoreAllBuiltIns();
    const isValid = changedBuiltInCount() === known || totals.found?.kind === "stop";
    return isValid ? totals : this.run(job, afterRun);
  }

  async #addRuns(totals: RunCounts, job: Job, afterRun: AfterRun): Promise<void> {
    for await (const result of this.#runsOf(job, totals)) {
      addRun(totals, result);
      if (job.kind !== "systematic") totals.random++;

      const position = job.kind === "random" ? job.from + totals.runs - 1 : totals.runs;
      const isSampled = position % AUDIT_INTERVAL === 0;
      if (totals.found === null && isSampled) totals.found = await this.#audit(result);

      const stopped = afterRun();
      if (stopped !== null) totals.found ??= { kind: "stop", stopped };
      if (totals.found !== null) break;
    }
  }

  async #audit(result: RunResult): Promise<Finding | null> {
    const again = await rerun(this.#jobSubject, result.schedule, "audited");
    if (again.run.problem !== null) return findingOf(again);
    return isSameRun(result, again) ? null : diagnoseNondeterminism(this.subject, result.schedule);
  }

  async *#runsOf(job: Job, totals: RunCounts): AsyncGenerator<RunResult> {
    if (job.kind === "systematic") {
      for (const first of job.firsts)
        yield* this.#extensions([this.branches[first]!], job.deviations - 1, totals);
      return;
    }

    const { seed } = this.subject.settings;
    if (job.kind === "directed") {
      const { subject, servers } = this;
      for (const overtaking of job.overtakings) {
        const strategyOf =
          "from" in overtaking
            ? holdLateStatement(overtaking, subject, servers)
            : overtakeAfter(
                { site: sendingSite(overtaking.late), value: `${overtaking.delay}` },
                subject,
                servers,
                overtaking.holdsReply,
              );
        yield play(this.#jobSubject, { seed }, strategyOf);
      }
      return;
    }

    for (let index = job.from; index < job.to; index++) {
      if (this.#storms !== null && isStormRun(index, this.subject)) {
        const plan = drawStormPlan(this.#storms, seed, index);
        yield playStorm(this.#jobSubject, { seed: seedOfRun(seed, index) }, plan);
        continue;
      }

      const overtaking = overtakingStrategy(index, this.branches, this.subject, this.servers);
      const strategy = randomStrategy(new Random(seed, index), index, this.#counts, this.#budgets);
      yield play(
        this.#jobSubject,
        { seed: seedOfRun(seed, index) },
        overtaking ?? (() => strategy),
      );
    }
  }

  /** Yields a run for each way to add `remaining` deviations after those of `path`, depth first. */
  async *#extensions(
    path: readonly Branch[],
    remaining: number,
    totals: RunCounts,
  ): AsyncGenerator<RunResult> {
    const { result, branches, isReached } = await explore(this.#jobSubject, path, remaining);
    if (!isReached && result.run.problem === null) {
      const schedule = { ...result.schedule, deviations: path.slice(0, -1) };
      totals.found ??= await diagnoseNondeterminism(this.subject, schedule);
    }

    if (remaining === 0 || totals.found !== null) return yield result;
    for (const branch of branches)
      yield* this.#extensions([...path, branch], remaining - 1, totals);
  }
}

const restoreAllBuiltIns = (): Promise<unknown> => betweenRuns(() => restoreBuiltIns("all"));

const UNEXPLORED = { branches: [] as Branch[], skipped: [] as Branch[], counts: NO_CHOICES };
