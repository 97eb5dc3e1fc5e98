/** Measures `strategos linearize` on long histories: the whole process, from start to exit. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { OBJECTS, type ObjectKind } from "../checks/histories/linearizability/history.ts";
import { jsonLinesOf, simulated } from "../test/histories/linearizability/simulated.ts";
import { run } from "./command.ts";

export interface HistoryTiming {
  readonly object: ObjectKind;
  readonly calls: number;
  readonly clients: number;
  readonly seconds: number;
  /** Peak resident memory. */
  readonly bytes: number;
}

const CLIENTS = 8;

/**
 * Times a linearizability check of a generated history for each object type.
 * @param root the root of the built repository.
 * @param compiled the folder of the compiled benchmarks.
 */
export const measureHistories = async (
  root: string,
  compiled: string,
  calls: number,
): Promise<readonly HistoryTiming[]> => {
  const folder = mkdtempSync(join(tmpdir(), "strategos-histories-"));
  const [file, probe] = [join(folder, "history.jsonl"), join(folder, "probe.mjs")];
  const program = ["--import", probe, join(root, "dist/checks/cli/main.js")];
  const size = { clients: CLIENTS, calls };
  const timings: HistoryTiming[] = [];
  try {
    writeFileSync(
      probe,
      `import { peakMemory } from "${pathToFileURL(join(compiled, "usage.js")).href}";\n` +
        'process.on("exit", () => process.stderr.write(String(peakMemory())));\n',
    );
    for (const object of OBJECTS) {
      writeFileSync(file, jsonLinesOf(simulated(1, { object, ...size })));
      const since = performance.now();
      const { status, stdout, stderr } = await run(process.execPath, [
        ...program,
        "linearize",
        file,
      ]);
      if (status !== 0) throw new Error(`expected a linearizable ${object}:\n${stdout}${stderr}`);
      const seconds = (performance.now() - since) / 1_000;
      timings.push({ object, ...size, seconds, bytes: Number(stderr) });
    }
    return timings;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
};
