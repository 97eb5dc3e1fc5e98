/**
 * Divides the runs of a search between systematic and random schedules, and packs them into jobs.
 * The order of the jobs, and so the result, does not depend on the number of cores.
 */
import { chunks, range } from "../../base/collections.ts";
import { CHOICE_GROUPS } from "../../results/constants.ts";
import type { WorldReport } from "../../results/world-report.ts";
import { contractOf } from "../consensus/consensus.ts";
import { likelyRaces } from "./overtaking.ts";
import { favoursStorms } from "./random.ts";
import type { AfterRun, Job, WorldSearcher } from "./searcher.ts";

/** How the runs of a search are packed into jobs. */
interface Batching {
  /** The number of runs in a job. */
  readonly size: number;
  /** The search alternates between this many systematic jobs, and this many random ones. */
  readonly inARow: number;
}

/** A job is long enough to hide a worker's latency, but wastes little once a violation is found. */
const WORLD_BATCHING: Batching = { size: 25, inARow: 4 };
/** The pairs and retries of `w.races` take turns often, since each run is slow. */
const TRIAL_BATCHING: Batching = { size: 5, inARow: 1 };

/** The most runs that a pair spends on its conflicts, before the next pair is started. */
const MAX_DIRECTED = 8;

/**
 * The share of a search's runs that may be systematic; the rest are random. It is `all` if 80% of
 * the runs suffice to try every possible delay, reordering and fault once, each in a run of its
 * own. Otherwise it is `other`, or `marked` in a world with marks and large fault budgets.
 */
const SHARE = { all: 0.8, other: 0.5, marked: 0.1 };

export interface Plan {
  readonly jobs: readonly Job[];
  /** `ends[k - 1]` is the number of jobs that cover all schedules with up to k deviations. */
  readonly ends: readonly number[];
}

/**
 * Plans the runs that follow the fault-free run. Without the option `deviations`, the systematic
 * runs try single deviations, and also combinations if the world is small enough. A consensus test
 * has only random runs, since they soon find any of its bugs that one deviation would show.
 */
export const planWorldSearch = async (
  searcher: WorldSearcher,
  stopped: AfterRun,
): Promise<Plan> => {
  const { runs, deviations } = searcher.subject.settings;
  if (deviations === null && contractOf(searcher.subject.world))
    return planUpTo(0, randomJobs(runs - 1, WORLD_BATCHING.size));

  const spare = (runs - 1) * SHARE.other - searcher.singles.length;
  const deeperSizes = deviations === null ? await searcher.countDeeper(spare, stopped) : [];
  return planRuns(searcher, groupsOf(searcher), WORLD_BATCHING, { runs, deeperSizes });
};

/**
 * The overtakings that a pair of `w.races` tries right after its fault-free run. They replace its
 * last random runs, and never a systematic one.
 * @param trials the number of pairs and retries that share the search's runs.
 */
export const directedRunsOf = ({ conflicts, subject }: WorldSearcher, trials: number) => {
  const runs = Math.max(0, Math.floor(subject.settings.runs / trials) - 1);
  const spare = runs - Math.floor(runs * SHARE.all);
  return conflicts?.overtakings.slice(0, Math.min(spare, MAX_DIRECTED)) ?? [];
};

/**
 * Plans a search for each pair or retry of `w.races`. They share the runs equally, and take turns.
 * The pairs whose statements do not conflict come last: they can still race through memory.
 * @param mayEndEarly whether the search has a budget of time, so that no pair may come last.
 */
export const planTrials = (
  searchers: readonly WorldSearcher[],
  runs: number,
  trials: number,
  mayEndEarly = false,
): Plan => {
  if (searchers.length === 0) return { jobs: [], ends: [] };

  const plans = searchers.map((searcher, at) => {
    const { branches, singles, subject, servers, conflicts } = searcher;
    const favoured = likelyRaces(branches.slice(0, singles.length), subject, servers);
    const { jobs, ends } = planRuns(searcher, groupsOf(searcher, favoured), TRIAL_BATCHING, {
      runs: Math.floor((runs + at) / searchers.length),
      directed: directedRunsOf(searcher, trials).length,
    });
    return {
      jobs: jobs.map((job) => ({ ...job, trial: subject.trial! })),
      depth: ends.length,
      isLast: !mayEndEarly && conflicts?.isIndependent === true,
    };
  });

  const jobs = [false, true].flatMap((isLast) =>
    interleave(plans.map((plan) => (plan.isLast === isLast ? plan.jobs : []))),
  );
  return planUpTo(Math.min(...plans.map(({ depth }) => depth)), jobs);
};

/** Lists of indices into `WorldSearcher.branches`. */
type Groups = readonly (readonly number[])[];

/** Groups the possible deviations by kind, since each group gets its own share of the runs. */
const groupsOf = ({ singles, branches, hasApps }: WorldSearcher, favoured: Groups = []): Groups => {
  const isFavoured = new Set(favoured.flat());
  const indices = range(singles.length).filter((at) => !isFavoured.has(at));
  // A run of an application is slow, and its races need requests that overlap. So the delays that
  // make two messages arrive together come before those of a fixed length.
  const rankOf = (index: number): number => (branches[index]!.value === "race" ? 0 : 1);
  if (hasApps) indices.sort((left, right) => rankOf(left) - rankOf(right));

  // Splits of a TCP write at many offsets at once form an extra group, so that they are likely to
  // be tried: one such run finds most of the bugs that one run per offset would find.
  const hasManyCuts = (index: number) =>
    singles[index] === "cuts" && branches[index]!.value.includes(",");
  return [
    ...favoured,
    ...CHOICE_GROUPS.map((group) =>
      indices.filter((at) => singles[at] === group && !hasManyCuts(at)),
    ),
    indices.filter(hasManyCuts),
  ];
};

interface RunAllowance {
  readonly runs: number;
  /** How many of them were already spent on `directedRunsOf`. */
  readonly directed?: number;
  /** The numbers of schedules with two deviations, with three, and so on, which are all run. */
  readonly deeperSizes?: readonly number[];
}

const planRuns = (
  { singles, skipped, subject }: WorldSearcher,
  groups: Groups,
  { size, inARow }: Batching,
  { runs, directed = 0, deeperSizes = [] }: RunAllowance,
): Plan => {
  const { deviations } = subject.settings;
  if (deviations !== null) {
    const jobs = range(deviations).flatMap((level) => systematicJobs(level + 1, groups, size));
    return planUpTo(deviations, [...jobs, ...randomJobs(runs - directed, size)]);
  }

  const coversSingles = singles.length <= (runs - 1) * SHARE.all;
  const isStormy = favoursStorms(subject) && !coversSingles;
  const share = coversSingles ? SHARE.all : isStormy ? SHARE.marked : SHARE.other;
  const samples = samplesOf(groups, Math.floor((runs - 1) * share));
  const sampled = samples.flat().length;

  const firsts = [...groups, range(skipped).map((index) => singles.length + index)];
  // Schedules with fewer deviations run first, since their counterexamples are simpler.
  const levels = [
    systematicJobs(1, samples, size),
    ...deeperSizes.map((_, at) => systematicJobs(at + 2, firsts, size)),
  ];

  const spent = deeperSizes.reduce((sum, count) => sum + count, 1 + directed + sampled);
  const systematic = levels.flat();
  const random = chunks(randomJobs(runs - spent, size), inARow);
  const batches = isStormy ? [random, chunks(systematic, 1)] : [chunks(systematic, inARow), random];
  return planUpTo(sampled === singles.length ? levels.length : 0, interleave(batches).flat());
};

/** Makes a plan of jobs that together cover all schedules with up to `depth` deviations. */
const planUpTo = (depth: number, jobs: readonly Job[]): Plan => {
  const endOf = (bound: number): number =>
    jobs.findLastIndex((job) => job.kind === "systematic" && job.deviations <= bound) + 1;
  return { jobs, ends: range(depth).map((level) => endOf(level + 1)) };
};

/**
 * Samples at most `runs` of the possible deviations (delays, reorderings and faults), evenly spaced
 * within each group. The groups get equal shares, so that a large group cannot crowd out the rest.
 * The share that a small group cannot use goes to the larger groups.
 */
const samplesOf = (groups: Groups, runs: number): readonly number[][] => {
  const shares = new Map<readonly number[], number>();
  let left = runs;
  for (const [at, group] of groups.toSorted((a, b) => a.length - b.length).entries()) {
    shares.set(group, Math.min(group.length, Math.floor(left / (groups.length - at))));
    left -= shares.get(group)!;
  }

  return groups.map((group) => {
    const share = shares.get(group)!;
    return range(share).map((at) => group[Math.floor((at * group.length) / share)]!);
  });
};

const interleave = <T>(lists: readonly (readonly T[])[]): readonly T[] =>
  range(Math.max(...lists.map(({ length }) => length))).flatMap((at) =>
    lists.flatMap((list) => list.slice(at, at + 1)),
  );

const systematicJobs = (deviations: number, groups: Groups, size: number): readonly Job[] =>
  interleave(groups.map((group) => chunks(group, deviations === 1 ? size : 1))).map((firsts) => ({
    kind: "systematic",
    deviations,
    firsts,
  }));

const randomJobs = (runs: number, size: number): readonly Job[] =>
  range(Math.ceil(runs / size)).map((job) => ({
    kind: "random",
    from: job * size,
    to: Math.min(runs, (job + 1) * size),
  }));

/**
 * For the report, counts for each kind of deviation how many schedules with exactly one deviation
 * exist, and how many of them the finished jobs have run.
 * @param complete the largest k such that all schedules with up to k deviations were run.
 */
export const choicesCovered = (
  done: readonly Job[],
  searchers: readonly WorldSearcher[],
  complete: number,
): NonNullable<WorldReport["search"]["choices"]> => {
  const singles = searchers.flatMap((searcher) => searcher.singles);
  const firsts = done.flatMap((job) => {
    if (job.kind !== "systematic" || job.deviations !== 1) return [];
    const searcher = searchers.find(({ subject }) => subject.trial?.key === job.trial?.key)!;
    return job.firsts.map((index) => searcher.singles[index]);
  });

  return CHOICE_GROUPS.flatMap((kind) => {
    const schedules = singles.filter((group) => group === kind).length;
    const tried = firsts.filter((group) => group === kind).length;
    const depth = Math.max(complete, tried === schedules ? 1 : 0);
    return schedules === 0 ? [] : [{ kind, schedules, tried, depth }];
  });
};
