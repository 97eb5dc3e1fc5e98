/** Differential test of liveness checking: the engine against a brute-force oracle. */
import type { CheckReport } from "../../../checks/results/report.ts";
import {
  alwaysPossible,
  eventually,
  infinitelyOften,
  leadsTo,
  type Model,
  type Property,
} from "../../../models/language/protocol.ts";
import type { Engine } from "../compare.ts";
import { observationOf, verdictOf } from "../conditions.ts";
import type { Dice } from "../dice.ts";
import { modelOf } from "../interpret.ts";
import { randomRecipe } from "../models.ts";
import { SCENARIO } from "../names.ts";
import type { Condition } from "../recipe.ts";
import { goalOf } from "../scenarios.ts";
import { systemOf, withDrops } from "../semantics.ts";
import { isAlwaysPossible, isKeptInTheEnd } from "./brute-force.ts";
import { graphFor, placesOf } from "./graph.ts";

/** The maximum number of states that the brute-force liveness oracle accepts. */
const MAX_STATES = 200;

export interface Comparison {
  /** The compared results, such as `eventually violated`, for feature coverage. */
  readonly answers: readonly string[];
  readonly differences: readonly string[];
}

/** Compares the engine's liveness verdicts with the oracle's; null if the model is too large. */
export const comparePromises = async (model: Model, engine: Engine): Promise<Comparison | null> => {
  const scenario = withDrops(model.scenarios[SCENARIO]!, model);
  const bounds = scenario.within ? [scenario.within] : [];
  const system = systemOf(model, scenario, [...Object.values(model.properties), ...bounds]);
  const places = placesOf(system, scenario, MAX_STATES);
  if (places === null || places.length === 0) return null;
  const expected = new Map(
    Object.entries(model.properties).map(([name, property]) => {
      const graph = graphFor(property, system, places);
      if (property.kind === "alwaysPossible") return [name, isAlwaysPossible(graph)];
      return [name, graph.some(({ isDue }) => isDue) ? isKeptInTheEnd(graph) : "never triggered"];
    }),
  );
  const answers = [...expected].map(
    ([name, verdict]) => `${model.properties[name]!.kind} ${verdict}`,
  );
  try {
    const actual = answersOf(await engine(model, { goOn: true }));
    const differences = [...expected].flatMap(([name, verdict]) =>
      actual.get(name) === verdict
        ? []
        : [`${name}: brute force ${verdict}, engine ${actual.get(name)}`],
    );
    return { answers, differences };
  } catch (error) {
    return { answers, differences: [`the engine throws: ${String(error)}`] };
  }
};

const answersOf = ({ properties, vacuity, problem }: CheckReport): ReadonlyMap<string, string> =>
  new Map(
    properties.map(({ name, status }) => {
      const isNeverDue = vacuity.includes(`${name} is never triggered`);
      return [name, isNeverDue ? "never triggered" : (problem?.message ?? status)];
    }),
  );

/** Generates a random model that has only liveness properties. */
export const randomPromises = (dice: Dice): Model => {
  // Omit the meter role: liveness checking tries steps beyond a limit, which overflow its schema.
  const recipe = { ...randomRecipe(dice), meter: null };
  const model = modelOf(recipe);
  const looks = { dice, roles: recipe.roles, remembers: recipe.recorded.length > 0 };
  const names = Array.from({ length: 1 + dice.below(4) }, (_, at) => `liveness-${at + 1}`);
  const tags = [...Object.keys(recipe.fields), ...recipe.joint.map(({ name }) => name)];
  const { outOfReach: _, ...scenario } = model.scenarios[SCENARIO]!;
  const known = tags.filter((tag) =>
    Object.values(model.vocabulary.roles).some(
      ({ receives, timers, requests }) => tag in { ...receives, ...timers, ...requests },
    ),
  );
  const unfair = dice.some([...known, "restart", "heal"], 0.12);
  return {
    ...model,
    properties: Object.fromEntries(
      names.map((name) => [name, promiseOf(dice, () => goalOf(looks))]),
    ),
    scenarios: { [SCENARIO]: { ...scenario, unfair } },
  };
};

const promiseOf = (dice: Dice, goal: () => Condition): Property => {
  const kind = dice.pick([alwaysPossible, eventually, infinitelyOften, null]);
  if (kind !== null) {
    const condition = goal();
    return kind(observationOf(condition), verdictOf(condition));
  }
  const [due, kept] = [goal(), goal()];
  const observation = observationOf({ ...due, clauses: [...due.clauses, ...kept.clauses] });
  return leadsTo(observation, verdictOf(due), verdictOf(kept));
};
