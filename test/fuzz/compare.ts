/** One random model, explored by both; and all in which the answers differ. */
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
/** Puts a mistake into the reference, to see whether it is found. */
export type Mistake = (system: System, scenario: Scenario) => System;

export interface Comparison {
  /** None, where the model is too large for the reference. */
  readonly answer: Answer | null;
  /** One line each; none, where both agree. */
  readonly differences: readonly string[];
}

/** Most random models need a few hundred; some never end. */
const MAX_ACTIONS = 5_000;
/** Each coalition makes a model larger, and those that never end take as long as they may. */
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
  // Nothing can be said of a model that cannot start in any of its ways.
  if (answer === null || answer.initial === 0) return { answer: null, differences: [] };
  try {
    const report = await engine(model, {
      ...(recipe.judged !== null && { properties: recipe.judged }),
      ...(recipe.goesOn && { goOn: true }),
      // With each loss as an action there may be no end of states.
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
 * Of lies with the same effect the engine tries one. It shows a run with the fewest lies, which may
 * be longer than the shortest, and break another property.
 */
const isOfLies = (difference: string, { length }: Answer, report: CheckReport): boolean =>
  /^(generated|fired):/.test(difference) ||
  (/^(length|property):/.test(difference) && (report.counterexample?.length ?? 0) >= (length ?? 0));

/** Worlds, each with all that a loyal node might have sent in the place of a traitor. */
const MAX_PLACES = 1_000;

/** Only of models without what a count of lies would have to be told of besides. */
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

/** The engine's answer in the words of the reference. */
const answerOf = (report: CheckReport): Omit<Answer, "kinds"> => {
  const { verdict, property, states, initial, generated, cut, depth, counterexample } = report;
  const length = counterexample?.length ?? null;
  const fired = report.rules.flatMap(({ rule, fired }) => (fired ? [rule] : []));
  const problem = report.problem === null ? "" : ` (${report.problem.message})`;
  // The reference does not look for joint steps that cannot happen; the law of clocks does.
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
