/** Checks generated models and compares the reports of two checks. */
import { strict as assert } from "node:assert";
import { recordedOf } from "../../checks/semantics/traces/recorded.ts";
import { replayTrace } from "../../checks/semantics/traces/replay.ts";
import { check, type CheckOptions, type CheckReport } from "../../checks/index.ts";
import type { Model, Scenario } from "../../models/language/protocol.ts";
import { exceedsLimits } from "../fuzz/compare.ts";
import { Skipped } from "./law.ts";

/** Larger models are skipped: many generated state spaces are infinite. */
export const MAX_STATES = 600;

/** Returns the model with fields of its only scenario overridden; fault budgets are merged. */
export const varied = (model: Model, more: object): Model => {
  const [[name, one], other] = [Object.entries(model.scenarios)[0]!, more as Partial<Scenario>];
  const faults = { ...one.faults, ...other.faults };
  return { ...model, scenarios: { [name]: { ...one, ...other, faults } } };
};

/** Like `replayed`, but skips a model whose report is that of a search beyond its limits. */
export const checked = async (model: Model, options: CheckOptions = {}): Promise<CheckReport> => {
  const report = await replayed(model, options);
  if (exceedsLimits(report)) throw new Skipped();
  return report;
};

/** Checks every property, and asserts that a counterexample replays from its JSON. */
export const replayed = async (model: Model, options: CheckOptions = {}): Promise<CheckReport> => {
  const report = await check(model, { goOn: true, maxStates: MAX_STATES, ...options });
  const trace = recordedOf(report, Object.keys(model.properties));
  if (trace !== null)
    assert.equal(replayTrace(model, JSON.parse(JSON.stringify(trace))).outcome, "violates");
  for (const reason of report.vacuity) assert.doesNotMatch(reason, / {2}/);
  return report;
};

/** Returns a model's check report as a baseline; null if the model is invalid or too large. */
export const reference = async (model: Model, options: CheckOptions = {}) => {
  const report = await checked(model, options);
  return report.stopped === null && report.problem === null ? report : null;
};

/** The assumptions of a verdict, and those on which only individual properties rely. */
export const assumptionsOf = ({ assumptions = [], holdingAssumptions = [] }: CheckReport) => [
  ...assumptions,
  ...holdingAssumptions,
];

export const statusesOf = ({ properties, problem }: CheckReport): readonly string[] =>
  problem === null
    ? properties.map(({ name, status }) => `${name} ${status}`)
    : [`invalid: ${problem.rule}: ${problem.message}`];

/**
 * Asserts that checks with and without a state-space reduction agree. Returns whether the reduction
 * was abandoned, and the verdict.
 */
export const expectSame = (reduced: CheckReport, plain: CheckReport): readonly string[] => {
  assert.deepEqual(statusesOf(reduced), statusesOf(plain));
  assert.equal(reduced.verdict === "violated", plain.verdict === "violated");
  return [reduced.fallbacks === undefined ? "reduced" : "fell back", plain.verdict];
};

/**
 * Asserts monotonicity: a violated property does not hold once the model allows more behaviours.
 * Returns the kinds of the properties compared, such as `always`.
 */
export const expectStillViolated = (fewer: CheckReport, more: CheckReport): readonly string[] =>
  fewer.properties.flatMap(({ name, kind, status }, at) => {
    if (status !== "violated" || ["atQuiescence", "noDeadlock", "alwaysPossible"].includes(kind))
      return [];
    assert.notEqual(more.properties[at]?.status, "holds", `${name} holds with more runs`);
    return [kind];
  });
