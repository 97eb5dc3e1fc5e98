/** Divides a search into jobs. Their order, and so the result, does not depend on the cores. */
import { chunks, range } from "../../base/collections.ts";
import { CHOICE_GROUPS, type ChoiceGroup } from "../../results/constants.ts";
import type { WorldReport } from "../../results/world-report.ts";
import type { AfterRun, Job, WorldSearcher } from "./searcher.ts";

/** Runs per job: enough to hide a worker's latency, and few enough to waste little after a find. */
const JOB_SIZE = 25;

/** Systematic and random jobs take turns, this many at a time. */
const TURN = 4;

/** The part of the runs that may be systematic: if that is enough for all singles, and otherwise. */
const SHARE = { all: 0.8, other: 0.5 };

export interface Plan {
  readonly jobs: readonly Job[];
  /** For each bound from 1, the number of jobs after which its schedules have all been run. */
  readonly ends: readonly number[];
}

/** Plans all runs but the fault-free one. A small world gets more than one deviation by default. */
export const planOf = async (searcher: WorldSearcher, stopped: AfterRun): Promise<Plan> => {
  const { singles, skipped, branches, subject } = searcher;
  const { runs, deviations } = subject.settings;
  // One run with many cuts in a write finds most of what its single cuts do, so these have a share.
  const hasMany = (index: number) =>
    singles[index] === "cuts" && branches[index]!.value.includes(",");
  const all = range(singles.length);
  const groups = [
    ...CHOICE_GROUPS.map((group) => all.filter((at) => singles[at] === group && !hasMany(at))),
    all.filter(hasMany),
  ];
  if (deviations !== null) {
    const jobs = range(deviations).flatMap((level) => systematic(level + 1, groups));
    return planUpTo(deviations, [...jobs, ...random(runs)]);
  }
  const share = singles.length <= (runs - 1) * SHARE.all ? SHARE.all : SHARE.other;
  const samples = samplesOf(groups, Math.floor((runs - 1) * share));
  const count = samples.flat().length;
  const sizes = await searcher.countDeeper((runs - 1) * SHARE.other - singles.length, stopped);
  const firsts = [...groups, range(skipped).map((index) => singles.length + index)];
  // Fewer deviations go first, since their counterexamples are simpler.
  const levels = [systematic(1, samples), ...sizes.map((_, at) => systematic(at + 2, firsts))];
  const others = random(sizes.reduce((left, size) => left - size, runs - 1 - count));
  const jobs = interleaved([chunks(levels.flat(), TURN), chunks(others, TURN)]).flat();
  return planUpTo(count === singles.length ? levels.length : 0, jobs);
};

/** @param depth the number of deviations up to which the jobs have all schedules. */
const planUpTo = (depth: number, jobs: readonly Job[]): Plan => {
  const endOf = (bound: number): number =>
    jobs.findLastIndex((job) => job.kind === "systematic" && job.deviations <= bound) + 1;
  return { jobs, ends: range(depth).map((level) => endOf(level + 1)) };
};

/** Gives each group an equal share of the runs, so that a large one cannot crowd out the others. */
const samplesOf = (groups: readonly (readonly number[])[], runs: number): readonly number[][] => {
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

const interleaved = <T>(lists: readonly (readonly T[])[]): readonly T[] =>
  range(Math.max(...lists.map(({ length }) => length))).flatMap((at) =>
    lists.flatMap((list) => list.slice(at, at + 1)),
  );

const systematic = (deviations: number, groups: readonly (readonly number[])[]): readonly Job[] =>
  interleaved(groups.map((group) => chunks(group, deviations === 1 ? JOB_SIZE : 1))).map(
    (firsts) => ({ kind: "systematic", deviations, firsts }),
  );

const random = (runs: number): readonly Job[] =>
  range(Math.ceil(runs / JOB_SIZE)).map((job) => ({
    kind: "random",
    from: job * JOB_SIZE,
    to: Math.min(runs, (job + 1) * JOB_SIZE),
  }));

/** How far the jobs that are done cover each group of choices. */
export const choicesCovered = (
  done: readonly Job[],
  singles: readonly ChoiceGroup[],
  complete: number,
): NonNullable<WorldReport["search"]["choices"]> => {
  const firsts = done.flatMap((job) =>
    job.kind === "systematic" && job.deviations === 1 ? job.firsts : [],
  );
  return CHOICE_GROUPS.flatMap((kind) => {
    const schedules = singles.filter((group) => group === kind).length;
    const tried = firsts.filter((index) => singles[index] === kind).length;
    const depth = Math.max(complete, tried === schedules ? 1 : 0);
    return schedules === 0 ? [] : [{ kind, schedules, tried, depth }];
  });
};
