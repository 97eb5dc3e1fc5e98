/** Times the built program on a temporary history file: the whole process, from start to exit. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { run, succeeded } from "./command.ts";

export interface ProcessTiming {
  readonly seconds: number;
  readonly cpuSeconds: number;
  /** Peak resident memory. */
  readonly bytes: number;
}

/** Runs the program of a build folder, and throws unless it succeeds. */
type Time = (built: string, args: readonly string[]) => Promise<ProcessTiming>;

/** @param compiled the folder of the compiled benchmarks. */
export const withHistoryFile = async <T>(
  compiled: string,
  work: (file: string, time: Time) => Promise<T>,
): Promise<T> => {
  const folder = mkdtempSync(join(tmpdir(), "strategos-histories-"));
  const probe = join(folder, "probe.mjs");
  try {
    writeFileSync(
      probe,
      `import { cpuSeconds, peakMemory } from "${pathToFileURL(join(compiled, "usage.js")).href}";\n` +
        'process.on("exit", () => process.stderr.write(JSON.stringify([cpuSeconds(), peakMemory()])));\n',
    );
    return await work(join(folder, "history.jsonl"), async (built, args) => {
      const program = ["--import", probe, join(built, "checks/cli/main.js")];
      const since = performance.now();
      const result = await run(process.execPath, [...program, ...args]);
      succeeded(args.join(" "), result);
      const seconds = (performance.now() - since) / 1_000;
      // Lines of progress may precede the probe's.
      const [cpuSeconds, bytes] = JSON.parse(result.stderr.split("\n").at(-1)!) as [number, number];
      return { seconds, cpuSeconds, bytes };
    });
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
};
