/** Checks generated models and compares the reports of two checks. */
import { strict as assert } from "node:assert";
import { recordedOf } from "../../checks/semantics/traces/recorded.ts";
import { replayTrace } from "../../checks/semantics/traces/replay.ts";
import { check } from "../../checks/analyses/check/check.ts";
import type { CheckOptions, CheckReport } from "../../checks/index.ts";
import type { Model, Scenario } from "../../models/language/protocol.ts";
import { exceedsLimits } from "../fuzz/compare.ts";
import { excessClaims, NOTES_ON_STEPS } from "./claims.ts";
import { Skipped } from "./law.ts";

/** Larger models are skipped: many generated state spaces are infinite. */
export const MAX_STATES = 600;

export const scenarioOf = ({ scenarios }: Model): Scenario => Object.values(scenarios)[0]!;

/** Returns the model with fields of its only scenario overridden; fault budgets are merged. */
export const varied = (model: Model, more: object): Model => {
  const [[name, one], other] = [Object.entries(model.scenarios)[0]!, more as Partial<Scenario>];
  const merged = other.faults && { faults: { ...one.faults, ...other.faults } };
  return { ...model, scenarios: { [name]: { ...one, ...other, ...merged } } };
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

export const statusesOf = ({ properties, problem }: CheckReport): readonly string[] =>
  problem === null
    ? properties.map(({ name, status }) => `${name} ${status}`)
    : [`invalid: ${problem.rule}: ${problem.message}`];

/**
 * Asserts that the checks of two related models give each property the same status. Returns whether
 * the first has abandoned a reduction, and the verdict.
 */
export const expectSameStatuses = (first: CheckReport, second: CheckReport): readonly string[] => {
  assert.deepEqual(statusesOf(first), statusesOf(second));
  assert.equal(first.verdict === "violated", second.verdict === "violated");
  return [first.fallbacks === undefined ? "reduced" : "fell back", second.verdict];
};

/** Asserts that a check with a reduction decides all that the plain search does, and claims no more. */
export const expectSame = (reduced: CheckReport, plain: CheckReport): readonly string[] => {
  // Only the law of methods compares the notes that depend on the reachable steps.
  assert.deepEqual(excessClaims({ ...reduced, unexamined: [...NOTES_ON_STEPS] }, plain), []);
  return expectSameStatuses(reduced, plain);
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
