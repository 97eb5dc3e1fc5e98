/** The runner in each worker of a batch. It defers late files, and measures the others on request. */
import { relative } from "node:path";
import { type RunnerTestSuite, test, TestRunner } from "vitest";
import { BATCH_VARIABLE, DEFERRED, readBatch } from "./batch.ts";
import { type Measurement, startMeasuring } from "./measure.ts";

declare module "vitest" {
  interface TaskMeta {
    measurement?: Measurement;
  }
}

const batch = readBatch()!;
// Some tests start Vitest themselves, which must not run this batch again.
delete process.env[BATCH_VARIABLE];

export default class BatchRunner extends TestRunner {
  #endMeasuring: (() => Promise<Measurement>) | undefined;

  override async importFile(path: string, source: "collect" | "setup"): Promise<unknown> {
    if (source === "setup") return super.importFile(path, source);
    const latestStart = batch.latestStarts[relative(this.config.root, path)] ?? Infinity;
    if (Date.now() > latestStart) return test.todo(DEFERRED);
    if (batch.isRecorded) this.#endMeasuring = await startMeasuring();
    return super.importFile(path, source);
  }

  override async onAfterRunSuite(suite: RunnerTestSuite): Promise<void> {
    await super.onAfterRunSuite(suite);
    if (suite === suite.file && this.#endMeasuring)
      suite.meta.measurement = await this.#endMeasuring();
  }
}
