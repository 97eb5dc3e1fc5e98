/** Measures which seeded bugs in the bundled models random simulation finds, and how quickly. */
import { instanceOf } from "../checks/model/instance.ts";
import { Simulation } from "../checks/analyses/simulate/simulation.ts";
import { catalogue } from "../models/index.ts";
import type { Model } from "../models/language/protocol.ts";
import type { Options } from "./rounds.ts";

/** How well random simulation, with one random seed, detects one seeded bug. */
export interface BugDetection {
  /** The names of the model and the bug. */
  readonly name: string;
  /** Length of the shortest counterexample: actions, or messages read in synchronous models. */
  readonly length: number;
  /** The number of the first random schedule that finds the bug; null if none does. */
  readonly first: number | null;
  /** The number of random schedules that find the bug. */
  readonly found: number;
}

const TITLE = "simulate";
const SEED = 1;
const RUNS = 1_000;
const STEPS = 200;

/** Runs only with `--only` or `--smoke`: simulating every bug takes far longer than the rest. */
export const detectionsOf = ({ quick, smoke, only }: Options): readonly BugDetection[] => {
  if (quick || (only === "" && !smoke) || !TITLE.includes(only.toLowerCase())) return [];
  const models = smoke ? catalogue.slice(0, 1) : catalogue;
  return models.flatMap((model) =>
    Object.keys(model.bugs).map((bug) => detectionOf(model, bug, RUNS)),
  );
};

/** Counts the random schedules that find a bug; unlike `simulate`, does not stop at the first. */
export const detectionOf = (model: Model, bug: string, runs: number): BugDetection => {
  const random = { seed: SEED, steps: STEPS };
  const simulation = new Simulation(instanceOf(model, { bug }), {}, random);
  const finds: number[] = [];
  while (simulation.done < runs) if (simulation.play() !== null) finds.push(simulation.done);
  const { length } = model.bugs[bug]!;
  return { name: `${model.name} ${bug}`, length, first: finds[0] ?? null, found: finds.length };
};

export const detectionTexts = (catches: readonly BugDetection[]): readonly string[] => {
  if (catches.length === 0) return [];
  const caught = catches.filter(({ found }) => found > 0).length;
  const row = (...[name, ...cells]: readonly [string, ...string[]]): string =>
    `  ${name.padEnd(52)}${cells.map((cell) => cell.padStart(8)).join("")}`;
  return [
    `${caught} of ${catches.length} bugs are found by ${RUNS} schedules of seed ${SEED}:`,
    row("", "length", "first", "found"),
    ...catches.map(({ name, length, first, found }) =>
      row(name, String(length), first === null ? "-" : String(first), String(found)),
    ),
  ];
};
