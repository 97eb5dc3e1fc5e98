/** Runs one check in a second process, for the race of the option `fastest`. */
import type { InternalCheckOptions } from "../../analyses/check/task.ts";
import type { CheckOutcome } from "../../analyses/suite/runner.ts";
import { shownFiles } from "../../base/host/paths.ts";
import { environmentOfWorker, RECORDING } from "../../io/modules/reads.ts";
import { coresForEach } from "../cores.ts";
import type { JobOf } from "../job.ts";
import { WorkerProcess } from "../worker-process.ts";

/**
 * Returns the option with which a check runs its lemmas in a second process; none if the job has no
 * race, or the user has confined it to one thread.
 * @param searches the number of searches that run on this machine at the same time.
 */
export const secondProcessFor = (
  { model, digest, options: { fastest, workers } }: Omit<JobOf<"check">, "kind">,
  searches = 1,
): Pick<InternalCheckOptions, "checkBeside"> => {
  if (fastest !== true || workers === 1) return {};
  // The cache must know every file that a check reads, and would miss those of a second process.
  if (RECORDING in environmentOfWorker()) return {};
  return {
    checkBeside: async ({ signal, onProgress, ...options }, searchThreads) => {
      if (signal?.aborted === true) return null;

      const worker = new WorkerProcess();
      const end = (): void => worker.end();
      const giveWay = (): void => {
        if (searchThreads() >= coresForEach(searches)) worker.lowerPriority();
      };
      signal?.addEventListener("abort", end);
      try {
        giveWay();
        const reply = await worker.run(
          { kind: "check", model, digest, options },
          {
            processes: 1,
            onProgress: (progress) => {
              giveWay();
              onProgress?.(progress);
            },
          },
        );
        if (reply.kind !== "done") return null;
        for (const [path, file] of reply.files) shownFiles.set(path, file);
        return (reply.value as CheckOutcome).report;
      } finally {
        signal?.removeEventListener("abort", end);
        end();
      }
    },
  };
};
