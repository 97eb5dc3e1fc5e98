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
    return round < start + length ? null : rule(state, { ...event, round: round - length }, context);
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
    const recipe = randomRecipe(prng);
    return { recipe, start: prng.pick([0, 1, 2]), pause: prng.pick([0, 2, 3]) };
  },
  test: async ({ recipe, start, pause }) => {
    const model = withPause(modelOf(recipe), start, pause);
    const options = { maxStates: 3_000, verifyReductions: "never", anyLies: true } as const;
    const plain = await checked(model, options);
    const idle = await checked(withIdleRounds(model, recipe.rounds + pause + 1), options);
    expectSameStatuses(idle, plain);
    return [plain.verdict, ...(pause > 0 && start < recipe.rounds ? ["pause"] : [])];
  },
  covers: ["violated", "holds-within-bounds", "pause"],
  quickModels: 60,
});

export const OF_ROUNDS = [idleRounds];
