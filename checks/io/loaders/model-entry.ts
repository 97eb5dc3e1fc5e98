/** Describes one model for `list`: its parameters, scenarios, properties and bugs. */
import type { Model, Scenario } from "../../../models/language/protocol.ts";
import { picked } from "../../base/values.ts";
import { budgetsOf } from "../../model/faults/budgets.ts";
import { inScenario } from "../../model/instance.ts";
import { rangesOf } from "../../model/instance/parameters.ts";
import { resolveDelayAndBudgets } from "../../model/instance/time.ts";
import { toJsonRecord } from "../../model/schema/to-json.ts";
import { validateScenario } from "../../model/validation/validate.ts";
import type { ModelEntry } from "../../reports/catalogue/list-text.ts";
import { networkOf, resolutionOf } from "../../reports/check/bounds-text.ts";
import {
  commentOfParameter,
  firstSentenceOf,
  headerCommentOf,
} from "../../reports/trace/source-comments.ts";

/**
 * Builds the description of a model that the `list` command prints.
 * @param source the model's source text, whose comments describe it and its parameters.
 * @throws UsageError for a scenario with invalid bounds.
 */
export const entryOf = (model: Model, source: string): ModelEntry => {
  for (const [name, scenario] of Object.entries(model.scenarios)) {
    validateScenario(model, name);
    // A fault budget may be the name of a parameter, whose value is not known here. Use 0 in its
    // place; the real value is validated when the model is instantiated.
    const known = resolveDelayAndBudgets(scenario, () => 0);
    inScenario(name, () => budgetsOf(model, known));
  }

  const summary = firstSentenceOf(headerCommentOf(source).summary);
  return {
    name: model.name,
    source: model.source,
    ...(summary !== "" && { summary }),
    parameters: rangesOf(model).map((parameter) => {
      const meaning = commentOfParameter(source, parameter.name);
      return meaning === null ? parameter : { ...parameter, meaning };
    }),
    roles: Object.entries(model.vocabulary.roles).map(([name, { ordered = null }]) => ({
      name,
      ordered,
    })),
    scenarios: Object.entries(model.scenarios).map(([name, scenario]) =>
      scenarioOf(model, name, scenario),
    ),
    properties: Object.entries(model.properties).map(([name, { kind, forEach }]) => ({
      name,
      kind,
      ...(forEach !== undefined && { forEach }),
    })),
    bugs: Object.entries(model.bugs).map(([name, bug]) => ({
      name,
      breaks: bug.breaks,
      in: bug.in,
      ...(bug.length !== undefined && { length: bug.length }),
      ...(bug.nightly && { nightly: true }),
    })),
  };
};

const scenarioOf = (
  model: Model,
  name: string,
  scenario: Scenario,
): ModelEntry["scenarios"][number] => ({
  name,
  parameters: toJsonRecord(scenario.parameters ?? {}),
  network: networkOf(model, scenario),
  ...(scenario.lossy === true && { lossy: true }),
  ...picked(scenario, "delay", "timely"),
  ...resolutionOf(model, scenario),
  faults: scenario.faults ?? {},
  ...picked(scenario, "down", "apart"),
  resetsLinks: scenario.resetsLinks === true,
  perfect: scenario.perfect ?? [],
  silence: scenario.silence ?? [],
  ...picked(scenario, "unfair", "stronglyFair"),
  caps: scenario.caps ?? {},
  limits: scenario.limits ?? {},
  outOfReach: scenario.outOfReach ?? [],
  ...(scenario.reduce && { reduce: true }),
  ...picked(scenario, "method", "seed", "runs", "steps", "skip"),
  ...(scenario.nightly && { nightly: true }),
  pinned: scenario.expect !== undefined,
  expect: scenario.expect ?? { verdict: "holds-within-bounds" },
});
