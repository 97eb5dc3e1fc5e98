/** Measures the CPU time of a test file, and finds the source files that it executes. */
import { readFileSync } from "node:fs";
import { Session } from "node:inspector/promises";

export interface Measurement {
  /** CPU seconds, with those of the child processes that have ended. */
  readonly seconds: number;
  /** The footprint: the project's files of which a function has run, as paths from the root. */
  readonly footprint: readonly string[];
}

const ROOT = new URL("../../../", import.meta.url);

/** A worker loads these modules once for all its files, so no file is charged for them. */
const SHARED_MODULES = [
  "checks/index.ts",
  "checks/sim.ts",
  "checks/vitest.ts",
  "checks/cli/program.ts",
  "models/index.ts",
  "impl/index.ts",
];

const CLOCK_TICKS_PER_SECOND = 100;

/** Node cannot report the time of child processes, so this needs the `/proc` of Linux. */
const cpuSeconds = (): number => {
  const fields = readFileSync("/proc/self/stat", "utf8").split(") ").at(-1)!.split(" ");
  // The fields utime, stime, cutime and cstime of proc(5).
  const ticks = fields.slice(11, 15).reduce((sum, field) => sum + Number(field), 0);
  return ticks / CLOCK_TICKS_PER_SECOND;
};

/** Returns the files of which a function has run since the last call. */
const takeFootprint = async (session: Session): Promise<readonly string[]> => {
  const { result } = await session.post("Profiler.takePreciseCoverage");
  const executed = result.filter(
    ({ url, functions }) =>
      url.startsWith(ROOT.href) &&
      !url.includes("/node_modules/") &&
      // The function at offset 0 is the module's top level, which runs in any file that imports it.
      functions.some(({ ranges: [whole] }) => whole!.count > 0 && whole!.startOffset > 0),
  );
  return [...new Set(executed.map(({ url }) => decodeURI(url.slice(ROOT.href.length))))];
};

const startCoverage = async (): Promise<Session> => {
  const session = new Session();
  session.connect();
  await session.post("Profiler.enable");
  // Only the calls of functions are needed, but without `detailed` V8 turns its optimiser off.
  await session.post("Profiler.startPreciseCoverage", { callCount: true, detailed: true });
  for (const path of SHARED_MODULES) await import(new URL(path, ROOT).href);
  await takeFootprint(session);
  return session;
};

let coverage: Promise<Session> | undefined;

/** Starts to measure a test file. Returns the function that ends the measurement. */
export const startMeasuring = async (): Promise<() => Promise<Measurement>> => {
  const session = await (coverage ??= startCoverage());
  const since = cpuSeconds();
  return async () => ({ seconds: cpuSeconds() - since, footprint: await takeFootprint(session) });
};
