/** Differential test of one random model: the engine against the reference explorer. */
import type { CheckOptions, CheckReport } from "../../checks/results/report.ts";
import type { Model, Property, Scenario } from "../../models/language/protocol.ts";
import type { Judged } from "./conclude.ts";
import { fewestLies } from "./fewest-lies.ts";
import { modelOf } from "./interpret.ts";
import { SCENARIO } from "./names.ts";
import type { Recipe } from "./recipe.ts";
import { explore, type Answer } from "./reference.ts";
import { faultInTrace } from "./replay.ts";
import { systemOf, withDrops, type System } from "./semantics.ts";

export type Engine = (model: Model, options: CheckOptions) => Promise<CheckReport>;
/** Injects a bug into the reference explorer, to test that the fuzzer detects it. */
export type Mistake = (system: System, scenario: Scenario) => System;

export interface Comparison {
  /** The reference explorer's result; null if the model is too large for it. */
  readonly answer: Answer | null;
  /** One line per disagreement between engine and reference; empty if they agree. */
  readonly differences: readonly string[];
}

/**
 * Transition limit of the reference explorer. Most models need a few hundred; some are infinite.
 */
const MAX_ACTIONS = 5_000;
/** A lower transition limit with Byzantine nodes, since each choice of them enlarges the model. */
const MAX_WITH_TRAITORS = 1_000;

export const compare = async (
  recipe: Recipe,
  engine: Engine,
  mistake: Mistake = (system) => system,
): Promise<Comparison> => {
  const model = modelOf(recipe);
  const scenario = model.scenarios[SCENARIO]!;
  const judged = Object.fromEntries(
    Object.entries(model.properties).filter(([name]) => recipe.judged?.includes(name) ?? true),
  );
  const bounds = scenario.within ? [scenario.within] : [];
  const cap = recipe.traitors > 0 ? MAX_WITH_TRAITORS : MAX_ACTIONS;
  const explored = (one: Scenario) => {
    const system = mistake(systemOf(model, one, [...Object.values(judged), ...bounds]), one);
    return { system, answer: explore(system, judged, one, { cap, goOn: recipe.goesOn }) };
  };
  let { system, answer } = explored(scenario);
  // Skip models that are too large or have no initial state.
  if (answer === null || answer.initial === 0) return { answer: null, differences: [] };
  try {
    const report = await engine(model, {
      ...(recipe.judged !== null && { properties: recipe.judged }),
      ...(recipe.goesOn && { goOn: true }),
      // If the engine falls back to explicit drop actions, the state space may be infinite.
      ...(recipe.lossy && { maxStates: 2 * cap }),
    });
    if (report.fallbacks !== undefined) ({ system, answer } = explored(withDrops(scenario, model)));
    if (answer === null) return { answer, differences: [] };
    const expected = answer;
    const fault = faultInTrace(system, brokenProperty(model, report), report.counterexample);
    const isTold = (difference: string): boolean =>
      recipe.traitors === 0 || !isOfLies(difference, expected, report);
    const figures = differencesBetween(answer, answerOf(report)).filter(isTold);
    const lies = report.fallbacks === undefined ? differenceInLies(recipe, judged, report) : null;
    return { answer, differences: [...figures, ...[fault, lies].filter((it) => it !== null)] };
  } catch (error) {
    return { answer, differences: [`the engine throws: ${String(error)}`] };
  }
};

/**
 * Whether a difference is expected with Byzantine nodes. The engine tries only one of several
 * forged messages with the same effect. It also reports a run with the fewest lies, which may be
 * longer than the shortest one and violate a different property.
 */
const isOfLies = (difference: string, { length }: Answer, report: CheckReport): boolean =>
  /^(generated|fired):/.test(difference) ||
  (/^(length|property):/.test(difference) && (report.counterexample?.length ?? 0) >= (length ?? 0));

/** Limit on the pairs of real state and shadow state that the lie-counting oracle visits. */
const MAX_PLACES = 1_000;

/**
 * Compares the engine's minimal number of lies with the oracle's. Skips models with features that
 * the oracle does not support.
 */
const differenceInLies = (
  recipe: Recipe,
  judged: Judged,
  { counterexample }: CheckReport,
): string | null => {
  const isPlain = recipe.joint.length + recipe.down.length === 0 && recipe.meter === null;
  if (recipe.traitors === 0 || !counterexample?.minimal || !isPlain || recipe.resetsLinks)
    return null;
  const model = modelOf(recipe);
  const fewest = fewestLies(model, model.scenarios[SCENARIO]!, judged, MAX_PLACES);
  return fewest === null || fewest === counterexample.lies
    ? null
    : `lies: reference ${fewest}, engine ${counterexample.lies}`;
};

const brokenProperty = ({ properties }: Model, { property }: CheckReport): Property | null =>
  property === null ? null : (properties[property] ?? null);

/** Converts the engine's report to the reference explorer's result format. */
const answerOf = (report: CheckReport): Omit<Answer, "kinds"> => {
  const { verdict, property, states, initial, generated, cut, depth, counterexample } = report;
  const length = counterexample?.length ?? null;
  const fired = report.rules.flatMap(({ rule, fired }) => (fired ? [rule] : []));
  const problem = report.problem === null ? "" : ` (${report.problem.message})`;
  // The reference does not detect impossible joint steps; a metamorphic test in test/laws does.
  const vacuity = report.vacuity.filter((reason) => !reason.includes("never happens:"));
  const isOnlyThat = verdict === "vacuous" && vacuity.length === 0;
  return {
    verdict: isOnlyThat ? "holds-within-bounds" : verdict + problem,
    property,
    states,
    initial,
    generated,
    cut,
    depth,
    length,
    properties: Object.fromEntries(
      report.properties.map(({ name, status, depth }) => [
        name,
        depth === null ? status : `${status} ${depth}`,
      ]),
    ),
    fired: fired.toSorted(),
    vacuity: vacuity.toSorted(),
  };
};

const differencesBetween = (
  reference: Answer,
  engine: Omit<Answer, "kinds">,
): readonly string[] => {
  const [expected, actual] = [flat(reference), flat(engine)];
  const names = [...new Set([...expected.keys(), ...actual.keys()])];
  return names
    .filter((name) => expected.get(name) !== actual.get(name))
    .map((name) => `${name}: reference ${expected.get(name)}, engine ${actual.get(name)}`);
};

const flat = ({ properties, ...figures }: Omit<Answer, "kinds">): ReadonlyMap<string, string> =>
  new Map(
    Object.entries({ ...figures, ...properties })
      .filter(([name]) => name !== ("kinds" satisfies keyof Answer))
      .map(([name, value]) => [name, Array.isArray(value) ? value.join(", ") : String(value)]),
  );
