/** Random simulation: runs random schedules of a model until one violates a property. */
import type { Model } from "../../../models/language/protocol.ts";
import { Pacer } from "../../base/pacer.ts";
import { selectionOf, identityOf } from "../check/identity.ts";
import { problemOf } from "../check/problem.ts";
import { InvalidModel } from "../../base/errors.ts";
import { host } from "../../base/host/host.ts";
import { instanceOf } from "../../model/instance.ts";
import { toJsonRecord } from "../../model/schema/to-json.ts";
import type {
  RunCoverage,
  SimulateOptions,
  SimulateReport,
} from "../../results/simulate-report.ts";
import { Simulation, type ViolatingSchedule } from "./simulation.ts";
import { assumptionsOfSchedules } from "../../engine/reductions/assumptions.ts";

const RUNS = 1_000;
const STEPS = 200;
const EMPTY_COVERAGE: RunCoverage = {
  steps: 0,
  shortest: 0,
  median: 0,
  longest: 0,
  states: 0,
  ended: 0,
  wrongs: 0,
  rules: [],
  witnesses: [],
};

/**
 * Runs random schedules until one violates a property, or the number of runs is reached. A
 * counterexample is minimised.
 * @throws UsageError for an unknown scenario, bug, property or parameter value.
 */
export const simulate = async (
  model: Model,
  options: SimulateOptions = {},
): Promise<SimulateReport> => {
  const since = host.now();
  const { seed = 1, runs = RUNS, steps = STEPS } = options;
  const named = {
    ...identityOf(model, options),
    parameters: {},
    properties: [],
    partlyChecked: [],
    notChecked: [],
    property: null,
    random: { seed, runs, steps, done: 0 },
    coverage: EMPTY_COVERAGE,
    stopped: null,
    counterexample: null,
    problem: null,
  };
  try {
    const instance = instanceOf(model, selectionOf(options));
    const simulation = new Simulation(instance, options, named.random);
    const outcome = await runSchedules(simulation, options, named.random);
    const parameters = toJsonRecord(instance.parameters);
    const assumptions = assumptionsOfSchedules(instance, outcome.verdict === "violated");
    return {
      ...named,
      parameters,
      ...outcome,
      ...(assumptions.length > 0 && { assumptions }),
      seconds: host.now() - since,
    };
  } catch (error) {
    if (!(error instanceof InvalidModel)) throw error;
    const problem = problemOf(model, options.bug, error);
    const seconds = host.now() - since;
    return { ...named, verdict: "invalid-model", seconds, problem };
  }
};

const runSchedules = async (
  simulation: Simulation,
  { timeout = Infinity, signal, onRuns }: SimulateOptions,
  random: SimulateReport["random"],
) => {
  const onPause = (seconds: number): void => onRuns?.(simulation.done, seconds);
  const pacer = new Pacer(host, { timeout, signal, onPause });
  let found: ViolatingSchedule | null = null;
  while (found === null && simulation.done < random.runs && !(await pacer.isOver()))
    found = simulation.play();
  const { stopped } = pacer;
  const nothing = stopped === null ? ("nothing-found" as const) : ("budget-exceeded" as const);
  return {
    verdict: found === null ? nothing : ("violated" as const),
    ...simulation.checked,
    property: found?.property.name ?? null,
    random: { ...random, done: simulation.done },
    coverage: simulation.coverage,
    stopped,
    counterexample: found === null ? null : simulation.counterexampleOf(found),
  };
};
