/** Runs the jobs of a world's search in parallel. */
import { host } from "../base/host/host.ts";
import { shownFiles } from "../base/host/paths.ts";
import type { LoadedWorld } from "../io/loaders/load-world.ts";
import type { JobRunner } from "../sim/search/simulate.ts";
import type { Tally } from "../sim/search/tally.ts";
import { OrderedPool, type TaskStatus } from "./ordered-pool.ts";
import { jobsOf, startWorker, type Worker } from "./start-worker.ts";
import { fingerprintOf, stampsOf } from "./world-fingerprint.ts";

/** The seconds after which workers are forked. A shorter search would end before they start. */
const WORKER_DELAY = 1;

/** @param requested the number of processes; by default, the number of cores. */
export const worldRunnerFor = (
  requested: number | undefined,
  { module, exported }: LoadedWorld,
): JobRunner => {
  const [forkAt, stamps] = [host.now() + WORKER_DELAY, stampsOf(module)];
  return (jobs, searcher, afterRun) => {
    const { settings } = searcher.subject;
    const expected = fingerprintOf(searcher);
    const prepare = async (worker: Worker): Promise<boolean> => {
      if ((await worker.started).kind !== "ready") return false;
      const reply = await worker.run({ kind: "prepare", settings });
      return reply.kind === "prepared" && reply.fingerprint === expected && reply.stamps === stamps;
    };
    const pool = new OrderedPool<Tally>({
      count: jobs.length,
      runHere: (index, _, signal) =>
        searcher.run(jobs[index]!, () => (signal.aborted ? "interrupt" : afterRun())),
      fork: () => {
        const worker = startWorker("world-worker", module, exported);
        return { worker, isReady: prepare(worker) };
      },
      runIn: async (worker, index) => {
        const reply = await worker.run({ kind: "job", job: jobs[index]! });
        if (reply.kind !== "tallied") return null;
        for (const [path, file] of reply.files) shownFiles.set(path, file);
        return reply.tally;
      },
      statusOf,
    });
    return pool.results(jobsOf(requested), () => host.now() >= forkAt);
  };
};

const statusOf = ({ found }: Tally): TaskStatus => {
  if (found === null) return "complete";
  return found.kind === "stop" && ["time", "interrupt"].includes(found.stopped)
    ? "partial"
    : "final";
};
