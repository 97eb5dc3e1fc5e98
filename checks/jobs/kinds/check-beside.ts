/** Runs one check in a second process, for the race of the option `fastest`. */
import type { CheckOutcome } from "../../analyses/suite/runner.ts";
import type { Loaded } from "../../io/loaders/load-model.ts";
import type { CheckOptions } from "../../results/check-options.ts";
import type { CheckReport } from "../../results/report.ts";
import { WorkerProcess } from "../worker-process.ts";
import { referenceTo } from "./model-jobs.ts";

/** Resolves to null if the signal ends the process, or if it cannot load the same model. */
export const checkInSecondProcess = async (
  loaded: Loaded,
  { signal, onProgress, ...options }: CheckOptions,
): Promise<CheckReport | null> => {
  if (signal?.aborted === true) return null;

  const worker = new WorkerProcess();
  const end = (): void => worker.end();
  signal?.addEventListener("abort", end);
  try {
    const job = { kind: "check", ...referenceTo(loaded), options } as const;
    const reply = await worker.run(job, { processes: 1, ...(onProgress && { onProgress }) });
    return reply.kind === "done" ? (reply.value as CheckOutcome).report : null;
  } finally {
    signal?.removeEventListener("abort", end);
    end();
  }
};
