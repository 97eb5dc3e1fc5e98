/** Runs one check in a second process, beside the search of the same scenario. */
import type { PortfolioServices } from "../../analyses/check/options.ts";
import type { CheckOutcome } from "../../analyses/suite/runner.ts";
import { shownFiles } from "../../base/host/paths.ts";
import { environmentOfWorker, RECORDING } from "../../io/modules/reads.ts";
import type { JobOf } from "../job.ts";
import { WorkerProcess } from "../worker-process.ts";

/** Returns the service with which a check runs lemmas and simulation in other processes. */
export const secondProcessFor = ({
  model,
  digest,
}: Pick<JobOf<"check">, "model" | "digest">): PortfolioServices => {
  // The cache must know every file that a check reads, and would miss those of a second process.
  if (RECORDING in environmentOfWorker()) return {};
  return {
    checkBeside: async ({ signal, onProgress, ...options }, isUrgent) => {
      if (signal?.aborted === true) return null;

      const worker = new WorkerProcess();
      const end = (): void => worker.end();
      signal?.addEventListener("abort", end);
      if (!isUrgent) worker.lowerPriority();
      try {
        const reply = await worker.run(
          { kind: "check", model, digest, options },
          { processes: 1, ...(onProgress && { onProgress }) },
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
