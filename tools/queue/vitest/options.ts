/** The options that make Vitest run a batch. */
import { join, relative } from "node:path";
import { BaseSequencer, type TestSpecification, type TestUserConfig } from "vitest/node";
import { appendResult, finished, VITEST_FAILURE } from "../journal.ts";
import type { Batch } from "./batch.ts";
import { journalReporter } from "./reporter.ts";

export const BATCH_RUNNER = join(import.meta.dirname, "runner.ts");

export const optionsOfBatch = ({ files, journal }: Batch): TestUserConfig => {
  class InBatchOrder extends BaseSequencer {
    override sort(specifications: TestSpecification[]): Promise<TestSpecification[]> {
      const rankOf = ({ moduleId }: TestSpecification): number =>
        files.indexOf(relative(this.ctx.config.root, moduleId));
      return Promise.resolve(specifications.toSorted((a, b) => rankOf(a) - rankOf(b)));
    }
  }

  return {
    sequence: { sequencer: InBatchOrder },
    reporters: ["default", journalReporter(journal)],
    // Reporters learn of such an error only at the end, which an interrupted run never reaches.
    onUnhandledError: ({ message }) =>
      appendResult(journal, finished(VITEST_FAILURE, `uncaught error: ${message}`)),
  };
};
