/**
 * Measures simulation on one model of the catalogue or of `large-designs.ts`, and prints JSON.
 *
 *     simulate-model.js bugs MODEL SECONDS PARAMETERS BUG...   the time to a shrunk counterexample
 *     simulate-model.js rates MODEL SECONDS SCENARIO           steps a second, guided and not
 */
import { simulate } from "../../checks/analyses/simulate/simulate.ts";
import type { SimulateOptions } from "../../checks/results/simulate-report.ts";
import { catalogue } from "../../models/index.ts";
import { LARGE_DESIGNS } from "./large-designs.ts";
import { cpuSeconds } from "./usage.ts";

/** The result of guided simulation on one bug. */
export interface BugDetection {
  /** The names of the model and the bug. */
  readonly name: string;
  /** The length of the shortest counterexample, and of the one found: null if none was. */
  readonly length: number;
  readonly shrunk: number | null;
  readonly steps: number;
  /** CPU seconds of all threads, including those that the process took to start. */
  readonly seconds: number;
}

/** Steps per CPU second in one scenario, from empty memos on. */
export interface StepRates {
  readonly name: string;
  readonly guided: number;
  readonly unguided: number;
}

const [mode, name, limit, choice = "", ...bugs] = process.argv.slice(2);
const model = [...catalogue, ...LARGE_DESIGNS].find((entry) => entry.name === name)!;
const startUp = cpuSeconds();

const timed = async (options: SimulateOptions) => {
  const [began, controller] = [cpuSeconds(), new AbortController()];
  const onRuns = (): void => {
    if (cpuSeconds() - began > Number(limit)) controller.abort();
  };
  const report = await simulate(model, { ...options, onRuns, signal: controller.signal });
  return { report, seconds: cpuSeconds() - began };
};

const detectionOf = async (bug: string): Promise<BugDetection> => {
  const parameters = choice === "" ? {} : { parameters: JSON.parse(choice) };
  const { report, seconds } = await timed({ bug, guided: true, ...parameters });
  const { counterexample, coverage } = report;
  const reads = counterexample?.steps.flatMap((step) => step.reads).length;
  return {
    name: [name, bug, choice].join(" ").trim(),
    length: model.bugs[bug]!.length ?? 0,
    shrunk: (model.vocabulary.synchronous ? reads : counterexample?.length) ?? null,
    steps: coverage.steps,
    seconds: startUp + seconds,
  };
};

const rateOf = async (guided: boolean): Promise<number> => {
  const { report, seconds } = await timed({ scenario: choice, guided, runs: 1e9 });
  return report.coverage.steps / seconds;
};

const results: (BugDetection | StepRates)[] = [];
if (mode === "rates")
  results.push({
    name: `${name} ${choice}`,
    guided: await rateOf(true),
    unguided: await rateOf(false),
  });
for (const bug of bugs) results.push(await detectionOf(bug));
console.log(JSON.stringify(results));
