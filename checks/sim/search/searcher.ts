/** Runs the jobs of a search. Every process that is given the same job gets the same tally. */
import type { Cancellation } from "../../base/pacer.ts";
import { Random } from "../../base/random.ts";
import { isSides } from "../kernel/budgets.ts";
import { CALM, type Deviation, following, type SiteKind } from "../kernel/choices.ts";
import { FAULTS_AT } from "../kernel/faults.ts";
import type { World } from "../world/world.ts";
import { play, type Played, type Subject } from "./play.ts";
import { type ChoiceCounts, randomStrategy, seedOfRun } from "./random.ts";
import { isSameRun, leakAfter, nondeterminismIn, replay } from "./replay.ts";
import { menusOf, type Settings, validateNames } from "./settings.ts";
import { addRun, emptyTally, type Finding, findingOf, scheduleIn, type Tally } from "./tally.ts";
import { sharedModulesIn } from "./vacuity.ts";

export type Job =
  /** The random runs with the indices from `from` up to, but without, `to`. */
  | { readonly kind: "random"; readonly from: number; readonly to: number }
  /** All schedules of `deviations` deviations whose first is one of these `singles`. */
  | {
      readonly kind: "systematic";
      readonly deviations: number;
      readonly firsts: readonly number[];
    };

/** Called after each run. Returns why the search must stop, or null. */
export type AfterRun = () => Cancellation | null;

/** A deviation that a run could have taken, and the digest of that run up to there. */
interface Branch extends Deviation {
  readonly digest: number;
}

/** One run in this many is repeated under an audit, which finds nondeterminism in faulty runs. */
const AUDIT_INTERVAL = 25;

/**
 * Runs a world without deviations, and derives the menus from its timers. The seed is fixed, so
 * that a replay needs only its token.
 */
export const calibrate = async (
  world: World,
  settings: Settings,
): Promise<{ readonly subject: Subject; readonly first: Played }> => {
  const menus = { delays: [], outages: [] };
  const first = await play({ world, settings, menus }, 1, () => CALM, "traced");
  const { run, stage } = first;
  const hosts = stage.hosts.map(({ name }) => name);
  if (run.problem === null) validateNames(settings, hosts, stage.properties.declared);
  const subject = { world, settings, menus: menusOf(settings, run.timers, run.choices.isOpen) };
  return { subject, first };
};

export class Searcher {
  readonly subject: Subject;
  /** The calm run, and what the runs before the first job have shown. */
  readonly calm: Played;
  readonly tally = emptyTally();
  /** The number of schedules with one deviation. */
  readonly singles: number;
  readonly #branches: readonly Branch[];
  readonly #counts: ChoiceCounts;
  readonly #budgets: ChoiceCounts;

  /** Calibrates, and runs the calm schedule. Must be called in a session, like `run`. */
  static async start(world: World, settings: Settings): Promise<Searcher> {
    const { subject, first } = await calibrate(world, settings);
    if (first.run.problem !== null) return new Searcher(subject, unexplored(first));
    const schedule = { seed: settings.seed, deviations: [] };
    const before = settings.seed === 1 ? first : await replay(subject, schedule, "traced");
    const searcher = new Searcher(subject, await explore(subject, []));
    const { tally, calm } = searcher;
    for (const [text, stack] of before.run.warnings) calm.run.warnings.set(text, stack);
    for (const text of sharedModulesIn(before.run, world.file)) calm.run.assumptions.add(text);
    if (before.run.problem !== null) tally.found = findingOf(before);
    else if (!isSameRun(before, calm))
      tally.found = await nondeterminismIn(subject, schedule, before);
    else if (before !== first) tally.found ??= await leakAfter(subject, first);
    addRun(tally, calm);
    return searcher;
  }

  private constructor(subject: Subject, { played, branches, counts }: Explored) {
    this.subject = subject;
    this.calm = played;
    this.singles = branches.length;
    this.#branches = branches;
    this.#counts = counts;
    this.#budgets = budgetsOf(subject.settings);
    if (played.run.problem !== null) this.tally.found = findingOf(played);
  }

  /** Runs a job up to its first finding. */
  async run(job: Job, afterRun: AfterRun): Promise<Tally> {
    const tally = emptyTally();
    const runs = job.kind === "random" ? this.#random(job) : this.#systematic(job, tally);
    for await (const played of runs) {
      addRun(tally, played);
      if (job.kind === "random") tally.random++;
      const isSampled = tally.runs % AUDIT_INTERVAL === (job.kind === "random" ? 1 : 0);
      if (tally.found === null && isSampled) tally.found = await this.#audit(played);
      const stopped = afterRun();
      if (stopped !== null) tally.found ??= { kind: "stop", stopped };
      if (tally.found !== null) break;
    }
    return tally;
  }

  async #audit(played: Played): Promise<Finding | null> {
    const again = await replay(this.subject, scheduleIn(played), "audited");
    if (again.run.problem !== null) return findingOf(again);
    return isSameRun(played, again) ? null : nondeterminismIn(this.subject, scheduleIn(played));
  }

  async *#random({ from, to }: Job & { kind: "random" }): AsyncGenerator<Played> {
    const { seed } = this.subject.settings;
    for (let index = from; index < to; index++) {
      const strategy = randomStrategy(new Random(seed, index), index, this.#counts, this.#budgets);
      yield play(this.subject, seedOfRun(seed, index), () => strategy);
    }
  }

  async *#systematic(job: Job & { kind: "systematic" }, tally: Tally): AsyncGenerator<Played> {
    for (const first of job.firsts)
      yield* this.#extensions([this.#branches[first]!], job.deviations - 1, tally);
  }

  /** Delay bounding by re-execution: all ways to add `more` deviations after the given ones. */
  async *#extensions(path: readonly Branch[], more: number, tally: Tally): AsyncGenerator<Played> {
    const { played, branches, isReached } = await explore(this.subject, path, more > 0);
    if (!isReached && played.run.problem === null) {
      const schedule = { seed: played.run.seed, deviations: path.slice(0, -1) };
      tally.found ??= await nondeterminismIn(this.subject, schedule);
    }
    if (more === 0 || tally.found !== null) return yield played;
    for (const branch of branches) yield* this.#extensions([...path, branch], more - 1, tally);
  }
}

interface Explored {
  readonly played: Played;
  /** The deviations that could follow the last one. */
  readonly branches: readonly Branch[];
  readonly counts: ChoiceCounts;
  /** Whether the run was the same as its parent up to its last deviation. */
  readonly isReached: boolean;
}

const noCounts = (): Record<SiteKind, number> => ({
  timing: 0,
  outcome: 0,
  before: 0,
  after: 0,
  io: 0,
});

const unexplored = (played: Played): Explored => ({
  played,
  branches: [],
  counts: noCounts(),
  isReached: true,
});

const explore = async (
  subject: Subject,
  path: readonly Branch[],
  listsBranches = true,
): Promise<Explored> => {
  const [branches, counts, follow] = [[] as Branch[], noCounts(), following(path)];
  let taken = 0;
  let isOnPath = true;
  const played = await play(subject, subject.settings.seed, (run) => (site) => {
    if (taken < path.length) {
      const value = follow(site);
      if (value !== null) isOnPath &&= run().digest === path[taken++]!.digest;
      return value;
    }
    counts[site.kind]++;
    if (!listsBranches) return null;
    const place = { site: site.name, index: site.count, digest: run().digest };
    for (const value of site.menu().flat()) branches.push({ ...place, value });
    return null;
  });
  return { played, branches, counts, isReached: isOnPath && taken === path.length };
};

/** The sum of the budgets of the faults at each kind of site. */
const budgetsOf = ({ faults }: Settings): ChoiceCounts => {
  const totals = noCounts();
  for (const kind of ["before", "after", "io"] as const)
    for (const fault of FAULTS_AT[kind]) {
      const budget = faults[fault] ?? 0;
      const counts = isSides(budget) ? [budget.times] : Object.values(budget);
      for (const count of typeof budget === "number" ? [budget] : counts) totals[kind] += count;
    }
  return totals;
};
