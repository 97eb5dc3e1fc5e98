/** Measures `strategos linearize` on long histories: the whole process, from start to exit. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import {
  SEARCHED_OBJECTS,
  type SearchedKind,
} from "../checks/histories/linearizability/history.ts";
import { jsonLinesOf, simulated } from "../test/histories/linearizability/simulated.ts";
import { run, succeeded } from "./command.ts";

export interface HistoryTiming {
  readonly object: SearchedKind;
  readonly calls: number;
  readonly clients: number;
  readonly keys: number;
  readonly seconds: number;
  /** Peak resident memory. */
  readonly bytes: number;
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
export const measureHistories = async (
  root: string,
  compiled: string,
  calls: number,
  baseline: string | null,
): Promise<readonly HistoryTiming[]> => {
  const folder = mkdtempSync(join(tmpdir(), "strategos-histories-"));
  const [file, probe] = [join(folder, "history.jsonl"), join(folder, "probe.mjs")];
  const timeIn = async (built: string, object: SearchedKind) => {
    const program = ["--import", probe, join(built, "checks/cli/main.js")];
    const since = performance.now();
    const result = await run(process.execPath, [...program, "linearize", file, "--object", object]);
    succeeded(`the check of a linearizable ${object}`, result);
    return { seconds: (performance.now() - since) / 1_000, bytes: Number(result.stderr) };
  };
  const measure = async (object: SearchedKind, size: { calls: number; epoch?: number }) => {
    const operations = simulated(1, { object, clients: CLIENTS, ...size });
    writeFileSync(file, jsonLinesOf(operations));
    const keys = new Set(operations.map(({ key }) => key)).size;
    const timing = await timeIn(join(root, "dist"), object);
    return { object, clients: CLIENTS, calls: size.calls, keys, ...timing };
  };
  try {
    writeFileSync(
      probe,
      `import { peakMemory } from "${pathToFileURL(join(compiled, "usage.js")).href}";\n` +
        'process.on("exit", () => process.stderr.write(String(peakMemory())));\n',
    );
    const timings: HistoryTiming[] = [];
    for (const object of SEARCHED_OBJECTS) timings.push(await measure(object, { calls }));
    const many = await measure("store", {
      calls: MANY_KEYS.length * calls,
      epoch: MANY_KEYS.epoch,
    });
    if (baseline === null) return [...timings, many];
    const { seconds } = await timeIn(baseline, "store");
    return [...timings, { ...many, speedup: seconds / many.seconds }];
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
};
