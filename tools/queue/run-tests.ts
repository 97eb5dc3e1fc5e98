/** Runs a queue of test files in one process of Vitest, and leaves their results in a journal. */
import { writeFileSync } from "node:fs";
import { startCalibration } from "./calibration.ts";
import { runChild } from "./child.ts";
import { readCosts, secondsOf } from "./costs.ts";
import { appendResult, finished, readResults, VITEST_FAILURE } from "./journal.ts";
import { recordResults } from "./record.ts";
import { type Batch, BATCH_VARIABLE } from "./vitest/batch.ts";

/** Test files, in the order in which they start. */
export interface Queue {
  /** These run whatever the clock says. */
  readonly required: readonly string[];
  /** These follow. Each is deferred if its recorded cost would take it past the deadline. */
  readonly optional: readonly string[];
}

export interface RunOptions {
  readonly journal: string;
  /** A time as by `Date.now()`. By default, nothing is deferred. */
  readonly deadline?: number;
  /** The files whose costs and footprints are updated. */
  readonly recorded?: readonly string[];
}

/** Three workers share two cores, so a file takes half as long again as its CPU time. */
const MS_PER_CPU_SECOND = 1_500;

/** Returns Vitest's exit status, or null if a signal has killed it. */
export const runVitest = async (batch: Batch, args: readonly string[]): Promise<number | null> => {
  const file = `${batch.journal}.batch`;
  writeFileSync(file, JSON.stringify(batch));
  const { status } = await runChild(
    process.execPath,
    ["node_modules/vitest/vitest.mjs", "run", ...args],
    {
      env: { ...process.env, [BATCH_VARIABLE]: file },
      stdio: ["ignore", "inherit", "inherit"],
      timeout: Infinity,
    },
  );
  return status;
};

/** Afterwards the journal has a result for every file, even if Vitest or a worker has died. */
export const runQueue = async (
  { required, optional }: Queue,
  { journal, deadline, recorded = [] }: RunOptions,
): Promise<void> => {
  const files = [...required, ...optional];
  if (files.length === 0) return;
  const costs = readCosts();
  const latestStarts = Object.fromEntries(
    deadline === undefined
      ? []
      : optional.map((file) => [file, deadline - MS_PER_CPU_SECOND * secondsOf([file], costs)]),
  );

  const isRecorded = recorded.length > 0;
  const endCalibration = isRecorded ? startCalibration() : null;
  const status = await runVitest({ files, latestStarts, journal, isRecorded }, []);
  const results = readResults(journal);
  const resultsOf = (names: readonly string[]) => names.flatMap((name) => results.get(name) ?? []);
  if (endCalibration !== null) recordResults(resultsOf(recorded), endCalibration());

  const lost = files.filter((file) => !results.has(file));
  for (const file of lost)
    appendResult(journal, finished(file, "no result: Vitest or its worker has died"));
  const hasReason = resultsOf([...files, VITEST_FAILURE]).some(
    ({ outcome }) => outcome === "failed",
  );
  if (status !== 0 && !hasReason)
    appendResult(journal, finished(VITEST_FAILURE, "it failed outside the tests; see its output"));
};
