/**
 * Differential fuzzer: compares the engine with reference implementations on small random models.
 * One reference explores all interleavings, with and without Byzantine nodes; one enumerates all
 * Byzantine messages in synchronous rounds; one checks liveness by brute force.
 *
 *     npm run fuzz                          2,000 runs of seed 1, of each kind
 *     npm run fuzz -- --seed 7 --runs 500
 *     npm run fuzz -- --seed 7 --run 123    repeats one run
 *     npm run fuzz -- --asynchronous        only asynchronous models without Byzantine nodes
 *     npm run fuzz -- --traitors            only asynchronous models with Byzantine nodes
 *     npm run fuzz -- --time                only models with time or connections that break
 *     npm run fuzz -- --timely              only properties that see the network stabilise
 *     npm run fuzz -- --rounds              only synchronous rounds
 *     npm run fuzz -- --promises            only liveness properties
 */
import { parseArgs } from "node:util";
import { check } from "../../checks/analyses/check/check.ts";
import { compare } from "./compare.ts";
import { FEATURES, TIME_FEATURES, TRAITOR_FEATURES } from "./features.ts";
import { explain, type ModelFamily } from "./explain.ts";
import { FEATURES as ROUNDS_FEATURES } from "./rounds/features.ts";
import { GENERATORS, runAllLiveness } from "./liveness/runs.ts";
import { randomByzantineRecipe } from "./models.ts";
import { runAll as runAllRounds } from "./rounds/runs.ts";
import { simpler as simplerRounds } from "./rounds/shrink.ts";
import type { Recipe as RoundsRecipe } from "./rounds/recipe.ts";
import { referenceResult, differencesIn } from "./rounds/compare.ts";
import { textOf as textOfRounds } from "./rounds/text.ts";
import type { Recipe } from "./recipe.ts";
import { runAll } from "./runs.ts";
import type { Outcome, Span } from "./series.ts";
import { simpler, simplerByzantine } from "./shrink.ts";
import { textOf } from "./text.ts";
import { randomStabilisingRecipe, randomTimedRecipe } from "./time.ts";

interface Request extends Span {
  /** The families of random models to generate. */
  readonly kinds: readonly (keyof typeof RUNS)[];
}

const main = async (): Promise<number> => {
  const request = readArguments();
  if (typeof request === "string") {
    console.error(`fuzz: ${request}`);
    return 2;
  }
  const agreed = [];
  // Run the model families sequentially, since each prints its own results.
  for (const kind of request.kinds) agreed.push(await RUNS[kind](request));
  return agreed.every(Boolean) ? 0 : 1;
};

const asynchronous: ModelFamily<Recipe> = {
  options: "--asynchronous ",
  textOf,
  simpler,
  compare: async (recipe) => (await compare(recipe, check)).differences,
};

const byzantine: ModelFamily<Recipe> = {
  ...asynchronous,
  options: "--traitors ",
  simpler: simplerByzantine,
};

const rounds: ModelFamily<RoundsRecipe> = {
  options: "--rounds ",
  textOf: textOfRounds,
  simpler: simplerRounds,
  compare: async (recipe) => {
    const result = referenceResult(recipe);
    return result === null ? [] : differencesIn(recipe, result, check);
  },
};

const runAsynchronous = async (request: Request): Promise<boolean> => {
  const outcome = await runAll({ ...request, engine: check });
  const { difference } = outcome;
  const text = difference && (await explain(asynchronous, difference, request.seed));
  return report("asynchronous models", FEATURES, outcome, text);
};

const runByzantine = async (request: Request): Promise<boolean> => {
  const outcome = await runAll({ ...request, engine: check, draw: randomByzantineRecipe });
  const { difference } = outcome;
  const text = difference && (await explain(byzantine, difference, request.seed));
  return report("asynchronous models, with traitors", TRAITOR_FEATURES, outcome, text);
};

const runStabilising = async (request: Request): Promise<boolean> => {
  const outcome = await runAll({ ...request, engine: check, draw: randomStabilisingRecipe });
  const { difference } = outcome;
  const family = { ...asynchronous, options: "--timely " };
  const text = difference && (await explain(family, difference, request.seed));
  return report("properties that observe timely", ["stabilise", ...FEATURES], outcome, text);
};

const runTimed = async (request: Request): Promise<boolean> => {
  const outcome = await runAll({ ...request, engine: check, draw: randomTimedRecipe });
  const { difference } = outcome;
  const family = { ...asynchronous, options: "--time " };
  const text = difference && (await explain(family, difference, request.seed));
  return report("time and connections that break", [...TIME_FEATURES, ...FEATURES], outcome, text);
};

const runRounds = async (request: Request): Promise<boolean> => {
  const outcome = await runAllRounds({ ...request, engine: check });
  const { difference } = outcome;
  const text = difference && (await explain(rounds, difference, request.seed));
  return report("synchronous rounds, with traitors", ROUNDS_FEATURES, outcome, text);
};

const runLiveness = async (request: Request): Promise<boolean> => {
  for (const drawn of Object.keys(GENERATORS) as (keyof typeof GENERATORS)[]) {
    const outcome = await runAllLiveness(drawn, { ...request, engine: check });
    const { difference, features } = outcome;
    const text =
      difference &&
      [
        `seed ${request.seed}, run ${difference.run} of ${drawn}`,
        ...difference.differences.map((line) => `  ${line}`),
        `npm run fuzz -- --promises --seed ${request.seed} --run ${difference.run}`,
      ].join("\n");
    const title = `liveness on random ${drawn}`;
    if (!report(title, [...features.keys()].toSorted(), outcome, text)) return false;
  }
  return true;
};

const RUNS = {
  asynchronous: runAsynchronous,
  traitors: runByzantine,
  time: runTimed,
  timely: runStabilising,
  rounds: runRounds,
  promises: runLiveness,
};

const report = (
  title: string,
  names: readonly string[],
  { runs, skipped, features, difference }: Outcome<unknown>,
  text: string | null,
): boolean => {
  console.log(title);
  for (const name of names) console.log(`${String(features.get(name) ?? 0).padStart(7)}  ${name}`);
  console.log(`${String(skipped).padStart(7)}  models skipped as too large for the reference`);
  if (text !== null) console.log(text);
  console.log(`${runs} runs, ${difference === null ? 0 : 1} differences`);
  return difference === null;
};

const readArguments = (): Request | string => {
  const options = { type: "string" } as const;
  const flag = { type: "boolean" } as const;
  try {
    const { values } = parseArgs({
      options: {
        seed: options,
        runs: options,
        run: options,
        asynchronous: flag,
        rounds: flag,
        traitors: flag,
        time: flag,
        timely: flag,
        promises: flag,
      },
    });
    const { seed = "1", runs, run } = values;
    const chosen = (
      ["asynchronous", "traitors", "time", "timely", "rounds", "promises"] as const
    ).filter((kind) => values[kind]);
    const [first, second] = chosen;
    if (second !== undefined) return `--${second}: cannot be combined with --${first}`;
    for (const [name, value] of Object.entries({ runs, run }))
      if (value !== undefined && !/^[1-9]\d{0,8}$/.test(value))
        return `--${name}: expected a whole number from 1 up, actual "${value}"`;
    if (!/^\d{1,9}$/.test(seed)) return `--seed: expected a whole number, actual "${seed}"`;
    if (run !== undefined && runs !== undefined) return "--run: cannot be combined with --runs";
    const kinds = first === undefined ? (Object.keys(RUNS) as Request["kinds"]) : [first];
    const common = { seed: Number(seed), kinds };
    if (run !== undefined) return { ...common, from: Number(run), compared: 1 };
    return { ...common, from: 1, compared: Number(runs ?? 2_000) };
  } catch (error) {
    return String(error instanceof Error ? error.message : error).split("\n")[0]!;
  }
};

process.exitCode = await main();
