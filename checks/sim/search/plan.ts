/** Divides a search into jobs. Their order, and so the result, does not depend on the cores. */
import type { Job } from "./searcher.ts";
import type { Settings } from "./settings.ts";

/** Runs per job: enough to hide a worker's latency, and few enough to waste little after a find. */
const JOB_SIZE = 25;

export interface Plan {
  readonly jobs: readonly Job[];
  /** For each bound from 1, the number of jobs after which its schedules have all been run. */
  readonly ends: readonly number[];
}

/** @param singles the number of schedules with one deviation. The calm run is already done. */
export const planOf = ({ runs, deviations }: Settings, singles: number): Plan => {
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
