/** Random simulation: runs random schedules of a model until one violates a property. */
import type { Model } from "../../../models/language/protocol.ts";
import { InvalidModel } from "../../base/errors.ts";
import { host } from "../../base/host/host.ts";
import { Pacer } from "../../base/pacer.ts";
import { assumptionsOfSchedules } from "../../engine/reductions/assumptions.ts";
import { instanceOf } from "../../model/instance.ts";
import { toJsonRecord } from "../../model/schema/to-json.ts";
import { unlessStuck } from "../../model/stuck.ts";
import type {
  RunCoverage,
  SimulateOptions,
  SimulateReport,
} from "../../results/simulate-report.ts";
import { defectOf, reportIdentityOf, selectionOf } from "../check/identity.ts";
import { inThisProcess, simulateGuided, type SearchRunner } from "./guided/guided.ts";
import { explainingWithin, pausedFor } from "./limits.ts";
import { Simulation, type Outcome, type ViolatingSchedule } from "./simulation.ts";

export const BUDGET = { runs: 1_000, steps: 200 };
const GUIDED_BUDGET = { runs: 100_000, steps: 1_000 };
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
export const simulate = (model: Model, options: SimulateOptions = {}): Promise<SimulateReport> =>
  simulateWith(inThisProcess, model, options);

/** @param runner runs the searches of a guided simulation. */
export const simulateWith = async (
  runner: SearchRunner,
  model: Model,
  options: SimulateOptions,
): Promise<SimulateReport> => {
  const since = host.now();
  const { guided = false, properties } = options;
  const budget = guided ? GUIDED_BUDGET : BUDGET;
  const { seed = 1, runs = budget.runs, steps = budget.steps } = options;
  const random = { seed, runs, steps, ...(guided && { guided }) };
  const named = {
    ...reportIdentityOf(model, options),
    parameters: {},
    properties: [],
    partlyChecked: [],
    notChecked: [],
    property: null,
    random: { ...random, done: 0 },
    coverage: EMPTY_COVERAGE,
    stopped: null,
    counterexample: null,
    problem: null,
  };
  const simulated = async (): Promise<SimulateReport> => {
    const instance = instanceOf(model, selectionOf(options));
    const searches = { ...selectionOf(options), ...(properties && { properties }), ...random };
    const { done, ...outcome } = await (guided
      ? simulateGuided(instance, searches, options, runner)
      : runSchedules(new Simulation(instance, options, random), options, runs));
    const isViolated = outcome.property !== null;
    const nothing = outcome.stopped === null ? "nothing-found" : "budget-exceeded";
    const assumptions = assumptionsOfSchedules(instance, isViolated);
    return {
      ...named,
      parameters: toJsonRecord(instance.parameters),
      verdict: isViolated ? "violated" : nothing,
      ...outcome,
      random: { ...random, done },
      ...(assumptions.length > 0 && { assumptions }),
      seconds: host.now() - since,
    };
  };
  try {
    return await unlessStuck(options.timeout, simulated);
  } catch (error) {
    if (!(error instanceof InvalidModel)) throw error;
    const seconds = host.now() - since;
    return { ...named, ...defectOf(model, options.bug, error), seconds };
  }
};

const runSchedules = async (
  simulation: Simulation,
  { timeout = Infinity, maxMemory = Infinity, signal, onRuns }: SimulateOptions,
  runs: number,
): Promise<Outcome> => {
  const pacer = new Pacer(host, { timeout, maxMemory: maxMemory * 2 ** 20 });
  let [found, stopped]: [ViolatingSchedule | null, Outcome["stopped"]] = [null, null];
  while (found === null && simulation.done < runs) {
    if (pacer.shouldYield) {
      onRuns?.(simulation.done, pacer.seconds);
      stopped = await pausedFor(pacer, signal);
    }
    if (stopped !== null) break;
    found = simulation.play();
  }
  const property = found?.property.name ?? null;
  return {
    ...simulation.checked(property),
    property,
    done: simulation.done,
    coverage: simulation.coverage,
    stopped,
    counterexample:
      found && explainingWithin(timeout - pacer.seconds, () => simulation.counterexampleOf(found)),
  };
};
