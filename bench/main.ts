/**
 * Benchmarks the engine's speed and memory against other explorers on the same models: a naive BFS,
 * a BFS hand-written for a single model, and SPIN.
 *
 *     npm run bench                  everything except `simulate`; takes minutes
 *     npm run bench -- --quick       only the fast cases, measured once
 *     npm run bench -- --smoke       every benchmark at a tiny size, as a smoke test
 *     npm run bench -- --json        prints a JSON document
 *     npm run bench -- --spin-all    adds other SPIN configurations
 *     npm run bench -- --only hub    only cases with this in their name: "TwoPhase 9", "phase"
 *     npm run bench -- --only edges  time to traverse all edges of a state graph again
 *     npm run bench -- --only liveness  time to check liveness properties after a search
 *     npm run bench -- --only histories  time and memory of linearizability checks
 *     npm run bench -- --only start  start-up times of whole programs
 *     npm run bench -- --only simulate  bugs of the catalogue that 1,000 random schedules find
 *
 * Compare only numbers from one run. Cases are interleaved and repeated, so that other load on the
 * machine affects them equally. The exit status depends on state counts, never on speed.
 */
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { aimText } from "./aims.ts";
import { runJsonScript, abortOnSignals, run } from "./command.ts";
import {
  documentOf,
  edgesText,
  heading,
  historyText,
  phaseTexts,
  livenessText,
  readText,
  rowOf,
  type Document,
} from "./document.ts";
import { LARGE, MIDDLE, TINY } from "./cases.ts";
import type { EdgePassTiming } from "./edges.ts";
import type { Phases } from "./phases.ts";
import type { LivenessTiming } from "./liveness.ts";
import { type HistoryTiming, measureHistories } from "./histories.ts";
import { measureRepeatedly, type Options } from "./rounds.ts";
import { detectionsOf, detectionTexts } from "./simulate.ts";
import { measureStarts, startTexts } from "./start.ts";
import { NOT_INSTALLED, withSpin } from "./spin.ts";

const ROOT = fileURLToPath(new URL("..", import.meta.url));
const COMPILED = `${ROOT}node_modules/.cache/strategos-bench/bench`;
const PROMELA_FOLDER = `${ROOT}bench/spin`;

const main = async (): Promise<number> => {
  const options = readArguments();
  if (typeof options === "string") {
    console.error(`bench: ${options}`);
    return 2;
  }
  // This never yields to the event loop, so Ctrl-C only works before signal handlers are installed.
  const catches = detectionsOf(options);
  abortOnSignals();
  await compile();
  const measured = await withSpin(PROMELA_FOLDER, options["spin-all"], async (spin) => ({
    ...(await measureRepeatedly(options, COMPILED, spin)),
    notMeasured: spin === null ? [NOT_INSTALLED] : [],
  }));
  const starts = await measureStarts(options, ROOT);
  const phases = await phasesOf(options);
  const edges = await edgesOf(options);
  const promises = await livenessOf(options);
  const histories = await historiesOf(options);
  const document = documentOf(
    { ...measured, phases, edges, promises, histories, starts, catches },
    process.version,
  );
  console.log(options.json ? JSON.stringify(document, null, 2) : textOf(document));
  return document.results.every(({ correct }) => correct) ? 0 : 1;
};

const readArguments = (): Options | string => {
  const flag = { type: "boolean", default: false } as const;
  try {
    const only = { type: "string", default: "" } as const;
    const names = { json: flag, quick: flag, smoke: flag, "spin-all": flag, only };
    return parseArgs({ options: names }).values;
  } catch (error) {
    return String(error instanceof Error ? error.message : error).split("\n")[0]!;
  }
};

/** Compiles the engine first: running from sources is slower and takes more memory. */
const compile = async (): Promise<void> => {
  const compiler = `${ROOT}node_modules/typescript/bin/tsc`;
  const project = `${ROOT}bench/tsconfig.json`;
  const { status, stdout } = await run(process.execPath, [compiler, "-p", project]);
  if (status !== 0) throw new Error(`bench does not compile:\n${stdout}`);
};

const phasesOf = async ({ quick, smoke, only }: Options): Promise<Document["phases"]> => {
  const { name, scenario } = smoke ? TINY : LARGE;
  if (quick || !`${name} by phase`.toLowerCase().includes(only.toLowerCase())) return null;
  return { name, ...((await runJsonScript(`${COMPILED}/phases.js`, [scenario])) as Phases) };
};

const edgesOf = async ({ quick, smoke, only }: Options): Promise<Document["edges"]> => {
  if (quick || !"edges".includes(only.toLowerCase())) return null;
  const { name, scenario } = smoke ? TINY : MIDDLE;
  return { name, ...((await runJsonScript(`${COMPILED}/edges.js`, [scenario])) as EdgePassTiming) };
};

const livenessOf = async ({ quick, smoke, only }: Options): Promise<readonly LivenessTiming[]> => {
  if (quick || !"liveness promises".includes(only.toLowerCase())) return [];
  return (await runJsonScript(
    `${COMPILED}/liveness.js`,
    smoke ? ["--smoke"] : [],
  )) as readonly LivenessTiming[];
};

const historiesOf = async ({ smoke, only }: Options): Promise<readonly HistoryTiming[]> =>
  "histories".includes(only.toLowerCase())
    ? measureHistories(ROOT, COMPILED, smoke ? 100 : 10_000)
    : [];

const textOf = ({
  read,
  results,
  phases,
  edges,
  promises,
  histories,
  starts,
  catches,
  aims,
  notMeasured,
}: Document): string =>
  [
    ...startTexts(starts),
    ...detectionTexts(catches),
    ...(results.length === 0 ? [] : [heading, ...results.map(rowOf), readText(read)]),
    ...notMeasured,
    ...(phases === null ? [] : phaseTexts(phases)),
    ...(edges === null ? [] : [edgesText(edges)]),
    ...promises.map(livenessText),
    ...histories.map(historyText),
    ...(results.length === 0 ? [] : aims.map(aimText)),
  ].join("\n");

try {
  process.exitCode = await main();
} catch (error) {
  console.error(`bench: ${error instanceof Error ? error.message : String(error)}`);
  process.exitCode = 1;
}
