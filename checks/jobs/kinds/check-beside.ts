/** Runs one check in a second process, for the race of the option `fastest`. */
import type { InternalCheckOptions } from "../../analyses/check/options.ts";
import type { CheckOutcome } from "../../analyses/suite/runner.ts";
import { shownFiles } from "../../base/host/paths.ts";
import { environmentOfWorker, RECORDING } from "../../io/modules/reads.ts";
import type { JobOf } from "../job.ts";
import { WorkerProcess } from "../worker-process.ts";

/**
 * Returns the option with which a check runs its lemmas in a second process; none if the job has no
 * race, or the user has confined it to one thread.
 */
export const secondProcessFor = ({
  model,
  digest,
  options: { fastest, workers },
}: Omit<JobOf<"check">, "kind">): Pick<InternalCheckOptions, "checkBeside"> => {
  if (fastest !== true || workers === 1) return {};
  // The cache must know every file that a check reads, and would miss those of a second process.
  if (RECORDING in environmentOfWorker()) return {};
  return {
    checkBeside: async ({ signal, onProgress, ...options }) => {
      if (signal?.aborted === true) return null;

      const worker = new WorkerProcess();
      const end = (): void => worker.end();
      signal?.addEventListener("abort", end);
      try {
        // Even a search on one thread uses the second core, for compilation and garbage collection.
        worker.lowerPriority();
        const reply = await worker.run(
          { kind: "check", model, digest, options },
          { processes: 1, onProgress: (progress) => onProgress?.(progress) },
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
