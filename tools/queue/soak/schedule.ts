/** Runs the jobs of the soak until a deadline, and gives each kind of job an equal share of time. */
import { range } from "../../../checks/base/collections.ts";
import { type Job, type JobRun, runJob } from "../job.ts";

export interface SoakOptions {
  readonly milliseconds: number;
  /** How many jobs run at once. */
  readonly lanes: number;
  readonly onRun: (run: JobRun) => void;
}

/** The share of the soak after which a job is stopped. On two cores, that is its kind's whole time. */
const MAX_SHARE = 1 / 2;

/**
 * Two jobs of one kind never run at once, since a large check may need most of the memory.
 * @param kinds the jobs of each kind, in their order. A kind may have endlessly many.
 */
export const soak = async (
  kinds: readonly Iterable<Job>[],
  { milliseconds, lanes, onRun }: SoakOptions,
): Promise<void> => {
  const deadline = performance.now() + milliseconds;
  const idle = kinds.map((jobs) => ({ jobs: jobs[Symbol.iterator](), seconds: 0 }));

  const runLane = async (): Promise<void> => {
    while (idle.length > 0 && performance.now() < deadline) {
      idle.sort((a, b) => a.seconds - b.seconds);
      const kind = idle.shift()!;
      const next = kind.jobs.next();
      if (next.done) continue;
      const left = deadline - performance.now();
      const run = await runJob(next.value, Math.min(left, MAX_SHARE * milliseconds));
      onRun(run);
      idle.push({ ...kind, seconds: kind.seconds + run.seconds });
    }
  };
  await Promise.all(range(lanes).map(runLane));
};
