/**
 * Looks for likely mistakes in a model after a simulation. A misspelt field name may be the reason
 * for a pass, and a misspelt label in `stronglyFair` for a violation.
 */
import type { Tables } from "../../engine/states/tables.ts";
import { fairOutcomesOf } from "../../model/fair-outcomes.ts";
import type { Instance } from "../../model/instance.ts";
import { misspeltReadWarningsOf } from "../../model/misspelt-reads.ts";
import { propertiesOf } from "../../model/properties/checked-property.ts";
import { writtenModelOf } from "../../model/store-clients.ts";
import { type Assumption, assume } from "../../results/assumptions.ts";
import type { Unexercised } from "../../results/report.ts";
import type { SimulateOptions } from "../../results/simulate-report.ts";
import type { ModelWarning } from "../../results/warnings.ts";
import { discardedValuesOf } from "../check/unexercised/discarded.ts";
import { restartWarningsOf } from "../check/unexercised/faults.ts";
import { isUnfailing, missingProperties, weakProperties } from "../check/unexercised/properties.ts";
import { sampledCalls } from "../check/unexercised/rule-calls.ts";
import { unofferedOutcomeWarningsOf } from "../check/unoffered-outcomes.ts";
import { standingWarningsOf } from "../check/warnings.ts";
import { sampleSchedules } from "./sample-schedules.ts";

/**
 * After a simulation, extra random runs look for likely mistakes in the model. There is one extra
 * run per this many runs of the simulation, up to `MAX_SCHEDULES`.
 */
const RUNS_PER_SCHEDULE = 10;
const MAX_SCHEDULES = 50;

interface Simulated extends Pick<SimulateOptions, "properties" | "probeProperties"> {
  readonly seed: number;
  readonly runs: number;
  readonly steps: number;
}

interface SimulationCaveats {
  readonly warnings: readonly ModelWarning[];
  readonly assumptions: readonly Assumption[];
  readonly unexercised?: readonly Unexercised[];
}

/**
 * Observes the rules in a few extra random runs, and returns warnings about likely mistakes in them,
 * and further assumptions. The simulation's own runs cannot be used: they may have run in other
 * processes, and a seed must give the same report on any number of cores.
 * @param isOver returns whether the simulation is out of time, or interrupted.
 */
export const simulationCaveatsOf = (
  instance: Instance,
  simulated: Simulated,
  isPass: boolean,
  isOver: () => boolean,
): SimulationCaveats => {
  if (!isPass && fairOutcomesOf(instance.model, instance.scenario).length === 0)
    return { warnings: [], assumptions: [] };

  const runs = Math.min(MAX_SCHEDULES, Math.ceil(simulated.runs / RUNS_PER_SCHEDULE));
  const tables = sampleSchedules(instance, { ...simulated, runs }, isOver);
  const ofFairness = isOver() ? [] : unofferedOutcomeWarningsOf(tables, "a sample of schedules");
  if (!isPass) return { warnings: ofFairness, assumptions: [] };

  const { warnings } = discardedValuesOf(tables, sampledCalls(tables));
  const found = [
    ...standingWarningsOf(instance),
    ...restartWarningsOf(tables),
    ...warnings.map((warning): ModelWarning => ({ ...warning, seenIn: "sample" })),
    ...ofFairness,
  ];
  return {
    warnings: [...misspeltReadWarningsOf(instance.parameters), ...found],
    unexercised: notesOnProperties(tables, simulated, isOver),
    // A simulation never raises the bound on the copies of a message, as a check does.
    assumptions:
      tables.copies.findings.has("merged") || tables.copies.mayHideRuns
        ? [assume("few-copies")]
        : [],
  };
};

/** Notes the properties that a model lacks, and those that seem unable to fail. */
const notesOnProperties = (
  tables: Tables,
  { properties: chosen, probeProperties = false }: Simulated,
  isOver: () => boolean,
): readonly Unexercised[] => {
  const { instance } = tables;
  const properties = propertiesOf(instance, chosen, false);
  const weak = probeProperties ? weakProperties(tables, properties, () => !isOver()) : [];
  return [
    ...weak.filter(isUnfailing),
    ...(chosen === undefined ? missingProperties(writtenModelOf(instance.model), properties) : []),
  ];
};
