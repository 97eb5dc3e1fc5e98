/** Measures the CPU time to the first race of a NestJS service, and the heap over 1,000 runs. */
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { alignColumns } from "../../checks/reports/render/terminal.ts";
import { aimText, type Benchmark, type Context, figureText, medianOf } from "./benchmark.ts";
import { run, runJsonScript, succeeded } from "./command.ts";
import { showProgress } from "./output.ts";
import { type Build, mebibytes, scriptOf } from "./program.ts";
import { serviceFiles } from "./service-files.ts";
import type { ServiceFigures } from "./service-search.ts";

type Search = (build: Build, task: string, argument: string) => Promise<ServiceFigures>;

/** Writes the service with a new comment in each source file, so that no cache has its code. */
const installService = async (folder: string): Promise<void> => {
  for (const [path, text] of Object.entries(serviceFiles())) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), path.endsWith(".ts") ? `// ${Date.now()}${text}` : text);
  }
  showProgress("installing the packages of the service");
  const args = ["install", "--ignore-scripts", "--no-audit", "--no-fund"];
  succeeded("npm install", await run("npm", args, { cwd: folder }));
};

/** @throws unless the search finds the race. */
const expectRace = async (search: Promise<ServiceFigures>): Promise<ServiceFigures> => {
  const figures = await search;
  if (figures.report.property === "unique names") return figures;
  throw new Error(`the service's race was not found: ${JSON.stringify(figures.report)}`);
};

const compareRaces = async (search: Search, builds: readonly Build[], rounds: number) => {
  // The first round fills the caches of compiled code.
  const results = builds.map((): ServiceFigures[] => []);
  for (let round = 0; round <= rounds; round++)
    for (const [at, build] of builds.entries()) {
      showProgress(`the first race, ${build.name}, round ${round}`);
      results[at]!.push(await expectRace(search(build, "race", "")));
    }
  await expectRace(search(builds[0]!, "replay", results[0]![0]!.report.schedule!.token));

  const warm = results.map((all) => medianOf(all.slice(1).map(({ seconds }) => seconds)));
  const rows = builds.map(({ name }, at) => {
    const { seconds, starts } = results[at]![0]!;
    return [name, figureText(seconds), figureText(warm[at]!), String(starts)];
  });
  return [
    ...alignColumns([["CPU seconds to the first race", "uncompiled", "cached", "starts"], ...rows]),
    aimText("cached time over the baseline's", warm[0]! / (warm[1] ?? NaN), "at most", 0.2),
  ];
};

/** Makes a benchmark that first installs the service. A smoke test installs and measures nothing. */
const withService =
  (measure: (search: Search, context: Context) => ReturnType<Benchmark>): Benchmark =>
  async (context) => {
    if (context.smoke) return ["the service is not measured in a smoke test"];

    const folder = join(context.build.root, "out/bench-service");
    await installService(folder);
    const script = scriptOf(context.build, "service-search");
    const search: Search = ({ root }, ...task) =>
      runJsonScript(script, [root, folder, ...task]) as Promise<ServiceFigures>;
    return measure(search, context);
  };

export const measureService = withService(async (search, { build, baseline, rounds }) => {
  // A revision from before the simulator's real servers cannot run the service.
  const earlier = await baseline();
  const isComparable = earlier !== null && existsSync(join(earlier.root, "checks/sim/postgres"));
  return compareRaces(search, isComparable ? [build, earlier] : [build], rounds);
});

export const measureServiceHeap = withService(async (search, { build }) => {
  const { heaps, starts, seconds, report } = await search(build, "heap", "1000");
  if (starts < 1_000) throw new Error(`the service's search ended early: ${report.verdict}`);
  return [
    `${figureText(starts / seconds)} starts of the service a CPU second`,
    `live heap after every 100 starts: ${heaps.map(mebibytes).join(", ")}`,
    aimText("the last heap over the first", heaps.at(-1)! / heaps[0]!, "at most", 1.1),
  ];
});
