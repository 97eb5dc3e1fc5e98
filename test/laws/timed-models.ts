/** Random models with time or connections that break, and with properties of every kind. */
import {
  alwaysPossible,
  eventually,
  eventuallyAlways,
  infinitelyOften,
  leadsTo,
  type Model,
  type Property,
} from "../../models/language/protocol.ts";
import { observationOf, verdictOf } from "../fuzz/conditions.ts";
import { modelOf } from "../fuzz/interpret.ts";
import { SCENARIO } from "../fuzz/names.ts";
import type { Prng } from "../fuzz/prng.ts";
import type { Condition, Recipe } from "../fuzz/recipe.ts";
import { goalOf } from "../fuzz/scenarios.ts";
import {
  randomStabilisingRecipe,
  randomTimedRecipe,
  watchingNetwork,
  watchingTime,
} from "../fuzz/time.ts";

const OF_ONE_GOAL = { alwaysPossible, eventually, eventuallyAlways, infinitelyOften };

interface Goal {
  readonly kind: keyof typeof OF_ONE_GOAL | "leadsTo";
  readonly trigger: Condition;
  readonly response: Condition;
}

export interface TimedSpec extends Recipe {
  readonly goals: readonly Goal[];
  readonly stronglyFair: readonly string[];
}

/** Draws models until one is wanted. */
export const randomTimedSpec = (
  prng: Prng,
  isWanted: (recipe: Recipe) => boolean = () => true,
  draw = randomTimedRecipe,
): TimedSpec => {
  let recipe = draw(prng);
  while (!isWanted(recipe)) recipe = draw(prng);
  const { roles, recorded } = recipe;
  const condition = (): Condition =>
    watchingTime(prng, roles, goalOf({ prng, roles, remembers: recorded.length > 0 }));
  const goals = Array.from({ length: 1 + prng.below(3) }, (): Goal => {
    const kind = prng.pick([...Object.keys(OF_ONE_GOAL), "leadsTo"] as Goal["kind"][]);
    return { kind, trigger: condition(), response: condition() };
  });
  const tags = new Set(roles.flatMap((it) => [...it.receives, ...it.timers, ...it.requests]));
  const fair = [...tags].filter((tag) => !recipe.unfair!.includes(tag) && !recipe.lossy);
  return { ...recipe, goals, stronglyFair: prng.some(fair, prng.pick([0, 0, 0.5])) };
};

/** Like `randomTimedSpec`, but most properties and goals observe `timely`. */
export const randomStabilisingSpec: typeof randomTimedSpec = (prng, isWanted) => {
  const spec = randomTimedSpec(prng, isWanted, randomStabilisingRecipe);
  const goals = spec.goals.map(({ kind, trigger, response }) => ({
    kind,
    trigger: watchingNetwork(prng, trigger),
    response: watchingNetwork(prng, response),
  }));
  return { ...spec, goals };
};

/** @param more fields that override those of the model's scenario. */
export const timedModelOf = (spec: TimedSpec, more: object = {}): Model => {
  const model = modelOf(spec);
  const { stronglyFair } = spec;
  const goals = spec.goals.map((goal, at) => [`liveness-${at + 1}`, propertyOf(goal)]);
  return {
    ...model,
    properties: { ...model.properties, ...Object.fromEntries(goals) },
    scenarios: { [SCENARIO]: { ...model.scenarios[SCENARIO]!, stronglyFair, ...more } },
  };
};

const propertyOf = ({ kind, trigger, response }: Goal): Property => {
  if (kind !== "leadsTo") return OF_ONE_GOAL[kind](observationOf(response), verdictOf(response));
  const both = { ...trigger, clauses: [...trigger.clauses, ...response.clauses] };
  return leadsTo(observationOf(both), verdictOf(trigger), verdictOf(response));
};
