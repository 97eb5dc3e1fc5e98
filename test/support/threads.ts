/** Runs checks with worker threads that take part even in tiny searches. */
import { strict as assert } from "node:assert";
import { threadTuning } from "../../checks/engine/parallel/coordinator.ts";
import { check, type CheckOptions, type CheckReport } from "../../checks/index.ts";
import type { Model } from "../../models/language/protocol.ts";

export type Tuning = Partial<typeof threadTuning>;

/** Chunks of two states, all of which are left to the workers. */
const EAGER: Tuning = { chunkBits: 1, lead: 0, patience: 120 };

/** Returns the report, and the number of states that worker threads expanded. */
export const checkOnThreads = async (model: Model, options: CheckOptions, tuned: Tuning = {}) => {
  const before = { ...threadTuning };
  Object.assign(threadTuning, EAGER, tuned);
  let expanded = 0;
  try {
    const report = await check(model, {
      workers: 3,
      ...options,
      onProgress: (progress) => {
        expanded = Math.max(expanded, progress.workers?.expanded ?? 0);
        options.onProgress?.(progress);
      },
    });
    return { report, expanded };
  } finally {
    Object.assign(threadTuning, before);
  }
};

const withoutTime = (report: CheckReport): CheckReport => ({ ...report, seconds: 0 });

/** Asserts that threads change nothing in a report, and returns what `checkOnThreads` does. */
export const expectSameOnThreads = async (model: Model, options: CheckOptions, tuned?: Tuning) => {
  const plain = await check(model, { ...options, workers: 1 });
  const threaded = await checkOnThreads(model, options, tuned);
  assert.deepEqual(withoutTime(threaded.report), withoutTime(plain));
  return threaded;
};
