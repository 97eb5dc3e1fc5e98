/** Metamorphic laws of synchronous rounds. */
import { become, type Model } from "../../models/language/protocol.ts";
import { modelOf } from "../fuzz/rounds/interpret.ts";
import { randomRecipe } from "../fuzz/rounds/models.ts";
import { law } from "./law.ts";
import { checked, expectSameStatuses } from "./outcome.ts";

type Rule = Model["rules"][string][string];

const withRules = (model: Model, change: (rule: Rule, tag: string) => Rule): Model => {
  const rules = Object.entries(model.rules).map(([role, byTag]) => [
    role,
    Object.fromEntries(Object.entries(byTag).map(([tag, rule]) => [tag, change(rule, tag)])),
  ]);
  return { ...model, rules: Object.fromEntries(rules) as Model["rules"] };
};

const roundOf = (event: object): number => (event as { readonly round: number }).round;

/** Lets no rule fire for `length` rounds from round `start` on, and postpones the later rounds. */
const withPause = (model: Model, start: number, length: number): Model =>
  withRules(model, (rule) => (state, event, context) => {
    const round = roundOf(event);
    if (round < start) return rule(state, event, context);
    return round < start + length
      ? null
      : rule(state, { ...event, round: round - length }, context);
  });

/** Lets `Round` fire without an effect wherever it declines before round `end`. */
const withIdleRounds = (model: Model, end: number): Model =>
  withRules(model, (rule, tag) => (state, event, context) => {
    const isIdle = tag === "Round" && roundOf(event) < end;
    return rule(state, event, context) ?? (isIdle ? become(state) : null);
  });

const idleRounds = law({
  name: "idle-rounds",
  statement: "a round in which rules fire without an effect changes no verdict",
  draw: (prng) => {
    let recipe = randomRecipe(prng);
    // With several traitors, a single turn can take seconds.
    while (recipe.traitors > 1) recipe = randomRecipe(prng);
    return { recipe, start: prng.pick([0, 1, 2]), pause: prng.pick([0, 2, 3]) };
  },
  test: async ({ recipe, start, pause }) => {
    const model = withPause(modelOf(recipe), start, pause);
    const options = { verifyReductions: "never", anyLies: true } as const;
    const plain = await checked(model, options);
    if (plain.stopped !== null) return null;
    const idle = await checked(withIdleRounds(model, recipe.rounds + pause + 1), options);
    if (idle.stopped !== null) return null;
    expectSameStatuses(idle, plain);
    const statuses = plain.properties.map(({ status }) => status);
    return [...statuses, ...(pause > 0 && start < recipe.rounds ? ["pause"] : [])];
  },
  covers: ["violated", "holds", "pause"],
  quickModels: 60,
});

export const OF_ROUNDS = [idleRounds];
