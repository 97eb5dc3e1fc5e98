/** Times the built program as a user runs it: the whole process, from start to exit. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { run, succeeded } from "./command.ts";
import { showProgress } from "./output.ts";
import type { Usage } from "./probe.ts";

/** A clone, or a copy of an earlier revision, with its `dist` and its compiled benchmarks. */
export interface Build {
  readonly name: string;
  readonly root: string;
}

/** Where `tsconfig.build.json` compiles to, in a build. */
export const COMPILED = "out/bench";

export const scriptOf = ({ root }: Build, name: string): string =>
  join(root, COMPILED, "tools/bench", `${name}.js`);

export const programOf = ({ root }: Build): string => join(root, "dist/checks/cli/main.js");

export interface ProcessTiming extends Usage {
  /** Elapsed. */
  readonly seconds: number;
  readonly output: string;
}

/** @throws unless the program exits with one of `statuses`. */
export const timeProgram = async (
  build: Build,
  args: readonly string[],
  statuses: readonly number[] = [0],
): Promise<ProcessTiming> => {
  const probe = pathToFileURL(scriptOf(build, "probe")).href;
  const what = `${build.name}: ${args.join(" ")}`;
  showProgress(what);
  const since = performance.now();
  const result = await run(process.execPath, ["--import", probe, programOf(build), ...args]);
  const seconds = (performance.now() - since) / 1_000;
  const output = succeeded(what, result, statuses);
  const [, usage] = /usage: (.*)/.exec(result.stderr)!;
  return { seconds, output, ...(JSON.parse(usage!) as Usage) };
};

export const withFolder = async <T>(work: (folder: string) => Promise<T>): Promise<T> => {
  const folder = mkdtempSync(join(tmpdir(), "strategos-bench-"));
  try {
    return await work(folder);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
};

export const mebibytes = (bytes: number): string => `${(bytes / 2 ** 20).toFixed(0)} MiB`;
