/** Measures `strategos linearize` on long histories: the whole process, from start to exit. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { SearchedKind } from "../checks/histories/linearizability/history.ts";
import { SEARCHED_OBJECTS } from "../checks/results/constants.ts";
import { jsonLinesOf, simulated } from "../test/histories/linearizability/simulated.ts";
import { type ProcessTiming, withHistoryFile } from "./history-file.ts";

export interface HistoryTiming extends ProcessTiming {
  readonly object: SearchedKind;
  readonly calls: number;
  readonly clients: number;
  readonly keys: number;
  /** The baseline's time divided by `seconds`, if it was measured. */
  readonly speedup?: number;
}

const CLIENTS = 8;
/** The history of many keys is this many times as long, and has a new key every 100 calls. */
const MANY_KEYS = { length: 10, epoch: 1_000 };

/**
 * Times a linearizability check of a generated history for each object type, and of one with many
 * keys.
 * @param root the root of the built repository.
 * @param compiled the folder of the compiled benchmarks.
 * @param baseline the folder of a compiled earlier revision, which also checks the many keys.
 */
export const measureHistories = (
  root: string,
  compiled: string,
  calls: number,
  baseline: string | null,
): Promise<readonly HistoryTiming[]> =>
  withHistoryFile(compiled, async (file, time) => {
    const timeIn = (built: string, object: SearchedKind) =>
      time(built, ["linearize", file, "--object", object]);
    const measure = async (object: SearchedKind, size: { calls: number; epoch?: number }) => {
      const operations = simulated(1, { object, clients: CLIENTS, ...size });
      writeFileSync(file, jsonLinesOf(operations));
      const keys = new Set(operations.map(({ key }) => key)).size;
      const timing = await timeIn(join(root, "dist"), object);
      return { object, clients: CLIENTS, calls: size.calls, keys, ...timing };
    };
    const timings: HistoryTiming[] = [];
    for (const object of SEARCHED_OBJECTS) timings.push(await measure(object, { calls }));
    const many = await measure("store", {
      calls: MANY_KEYS.length * calls,
      epoch: MANY_KEYS.epoch,
    });
    if (baseline === null) return [...timings, many];
    const { seconds } = await timeIn(baseline, "store");
    return [...timings, { ...many, speedup: seconds / many.seconds }];
  });
