/** Laws of refinement, between the random models of the fuzz tests and random specifications. */
import { strict as assert } from "node:assert";
import { UsageError } from "../../checks/base/errors.ts";
import { type CheckReport, simulate, type SimulateReport } from "../../checks/index.ts";
import {
  become,
  int,
  type Model,
  refines,
  Schema as S,
  vocabulary,
  within,
} from "../../models/language/protocol.ts";
import { modelOf } from "../fuzz/interpret.ts";
import { randomByzantineRecipe, randomRecipe } from "../fuzz/models.ts";
import { phaseOf } from "../fuzz/names.ts";
import type { Prng } from "../fuzz/prng.ts";
import type { Recipe } from "../fuzz/recipe.ts";
import { referenceRefinement, type RefinementCase } from "../fuzz/refinement.ts";
import { law } from "./law.ts";
import { checked, reference } from "./outcome.ts";
import type { Any } from "./table-models.ts";

const YS = [0, 1, 2];
const PAIRS = YS.flatMap((from) => YS.map((to) => `${from}${to}`));
const MAX_NODES = 4;
const MAX_TRANSITIONS = 2_000;

/** A specification whose nodes have one variable, `y`. A pair such as `"02"` allows a change. */
interface Abstract {
  /** The highest `y` in the schema. */
  readonly top: number;
  readonly starts: readonly number[];
  /** The sum of all `y` that no initial state may have. */
  readonly notInitially: number;
  /** The changes of one node. */
  readonly moves: readonly string[];
  /** The changes of a node in a joint step, in which its partner takes its old value. */
  readonly meets: readonly string[];
}

const randomAbstract = (prng: Prng): Abstract => ({
  top: prng.chance(0.1) ? 1 : 2,
  starts: prng.chance(0.85) ? YS : [0, prng.pick(YS)],
  notInitially: prng.chance(0.1) ? prng.below(3) + 1 : -1,
  moves: prng.some(PAIRS, prng.pick([0.5, 0.8, 1])),
  meets: prng.some(PAIRS, prng.pick([0, 0.3, 1])),
});

const specificationOf = ({ top, starts, notInitially, moves, meets }: Abstract, size: number) => {
  const Y = int(0, top);
  const { model, observe } = vocabulary({
    parameters: S.Struct({ size: int(0, MAX_NODES) }),
    roles: { cell: { state: S.Struct({ y: Y }), requests: { Move: { to: Y } } } },
  });
  const meeting = (to: number): Any => ({
    role: "cell",
    with: "cell",
    partners: 1,
    rule: (own: Any) =>
      meets.includes(`${own.y}${to}`) ? { node: become({ y: to }), partners: [become(own)] } : null,
  });
  return model({
    name: "abstract",
    source: "generated",
    population: ({ size }) => ({ cell: size }),
    initial: { cell: () => starts.filter((y) => y <= top).map((y) => become({ y })) },
    initially: within(
      observe({ cell: ({ y }) => y }),
      ({ cell }) => cell.reduce((sum, y) => sum + y, 0) !== notInitially,
    ),
    rules: {
      cell: { Move: ({ y }, { to }) => (moves.includes(`${y}${to}`) ? become({ y: to }) : null) },
    },
    joint: Object.fromEntries(YS.filter((to) => to <= top).map((to) => [`Meet${to}`, meeting(to)])),
    properties: {},
    scenarios: { one: { parameters: { size } } },
  });
};

interface Spec {
  readonly recipe: Recipe;
  readonly abstract: Abstract;
  /** The `y` of each phase of a node, in their order. */
  readonly ys: readonly number[];
  /** The `y` of a node that is down; null if that of its phase. */
  readonly down: number | null;
}

const draw = (prng: Prng): Spec => ({
  recipe: prng.chance(0.15) ? randomByzantineRecipe(prng) : randomRecipe(prng),
  abstract: randomAbstract(prng),
  ys: Array.from({ length: 5 }, (_, phase) => (prng.chance(0.7) ? phase % 3 : prng.pick(YS))),
  down: prng.chance(0.3) ? prng.pick(YS) : null,
});

/** Maps each loyal node to one node of the specification. Returns null if there are too many. */
const caseOf = ({ recipe, abstract, ys, down }: Spec, more: object = {}): RefinementCase | null => {
  const size = recipe.roles.reduce((sum, { population }) => sum + population, -recipe.traitors);
  if (size > MAX_NODES) return null;
  const [plain, specification] = [modelOf(recipe), specificationOf(abstract, size)];
  const yOf = (state: Any, { up }: Any): number =>
    (up ? null : down) ?? ys[phaseOf(state) % ys.length]!;
  const observation = Object.fromEntries(recipe.roles.map(({ name }) => [name, yOf]));
  const statesOf = (seen: object) => (Object.values(seen).flat() as number[]).map((y) => ({ y }));
  const mapping = (seen: object) => ({ cell: statesOf(seen) });
  const properties = { refined: refines(specification, observation, mapping, () => ({ size })) };
  const scenarios = { one: { ...Object.values(plain.scenarios)[0]!, outOfReach: [], ...more } };
  return { model: { ...plain, properties, scenarios }, specification, observation, statesOf };
};

const outcomeOf = ({ properties: [property], counterexample, vacuity }: CheckReport): string => {
  if (property!.status !== "violated")
    return vacuity.some((reason) => reason.includes("only stutters")) ? "stutters" : "holds";
  if (counterexample!.why!.refinement!.outside !== null) return "outside the schema";
  return counterexample!.length === 0 ? "violated initially" : "violated by a step";
};

const againstReference = law({
  name: "refinement",
  statement: "a refinement has the result of a brute-force comparison of both state graphs",
  draw,
  async test(spec) {
    const given = caseOf(spec);
    const expected = given && referenceRefinement(given, MAX_TRANSITIONS);
    const report = given && expected && (await reference(given.model, { goOn: false }));
    if (!expected || !report || report.initial === 0 || report.fallbacks) return null;
    const [{ counterexample }, [property]] = [report, report.properties];
    assert.equal(property!.depth, expected.length === null ? null : expected.length + 1);
    if (counterexample === null) {
      const rules = [
        "cell.Move",
        ...Object.keys(given.specification.joint!).map((tag) => `joint.${tag}`),
      ];
      const { untaken } = property!.refinement!;
      assert.deepEqual(new Set(rules.filter((it) => !untaken.includes(it))), expected.taken);
      assert.equal(outcomeOf(report) === "stutters", expected.taken.size === 0);
      return [outcomeOf(report)];
    }
    // With traitors, a longer counterexample may have fewer lies.
    if (spec.recipe.traitors === 0) assert.equal(counterexample.length, expected.length);
    const { steps } = counterexample.why!.refinement!;
    assert.equal(steps.length, counterexample.steps.length + 1);
    for (const [at, { action, state }] of steps.slice(1, -1).entries())
      assert.equal(action === null, JSON.stringify(state) === JSON.stringify(steps[at]!.state));
    return [outcomeOf(report), ...(spec.recipe.traitors > 0 ? ["traitors"] : [])];
  },
  covers: [
    "holds",
    "stutters",
    "violated initially",
    "violated by a step",
    "outside the schema",
    "traitors",
  ],
  quickModels: 100,
});

/** Skips a scenario that the checker refuses to treat as symmetric. */
const ifAsymmetric = (error: unknown): null => {
  if (error instanceof UsageError && error.message.includes("symmetric: ")) return null;
  throw error;
};

const inEveryMode = law({
  name: "refinement-modes",
  statement: "symmetry, partial-order reduction and simulation agree on a refinement",
  draw,
  async test(spec) {
    const given = caseOf(spec);
    const plain = given && (await reference(given.model));
    if (!plain || plain.initial === 0) return null;
    const isViolated = plain.verdict === "violated";
    const cases: string[] = [];
    for (const reduction of ["symmetric", "reduce"]) {
      const reduced = await checked(caseOf(spec, { [reduction]: true })!.model).catch(ifAsymmetric);
      if (reduced === null || reduced.stopped !== null) continue;
      assert.equal(reduced.properties[0]!.status, plain.properties[0]!.status);
      // A partial-order reduction cannot show stuttering without a second search, which a verdict
      // that is already vacuous for another reason does not need.
      const isMoot =
        reduction === "reduce" && reduced.verdict === "vacuous" && outcomeOf(plain) === "stutters";
      if (!isViolated && !isMoot) assert.equal(outcomeOf(reduced), outcomeOf(plain));
      if (!reduced.fallbacks?.some((fallback) => fallback.reduction === reduction))
        cases.push(`${reduction}, ${isViolated ? "violated" : "holds"}`);
    }
    for (const guided of [false, true]) {
      const options = { guided, runs: 20, steps: 20 };
      const { verdict, notChecked }: SimulateReport = await simulate(given.model, options);
      if (verdict === "violated") assert.ok(isViolated);
      if (outcomeOf(plain) === "stutters") assert.equal(notChecked[0]?.reason, "stutters");
      if (plain.counterexample?.length === 0 && plain.initial === 1)
        assert.equal(verdict, "violated");
      cases.push(`${guided ? "guided" : "random"}, ${verdict}`);
    }
    return cases;
  },
  covers: [
    ...["symmetric", "reduce"].flatMap((mode) => [`${mode}, holds`, `${mode}, violated`]),
    ...["guided", "random"].flatMap((mode) => [`${mode}, nothing-found`, `${mode}, violated`]),
  ],
  quickModels: 25,
});

const refining = (model: Model, specification: ReturnType<typeof specificationOf>): Model => ({
  ...model,
  properties: { refined: refines(specification, { cell: (state: Any) => state }, (seen) => seen) },
});

const order = law({
  name: "refinement-order",
  statement: "a model refines itself and any model with more steps and more initial states",
  draw: (prng) => ({
    one: randomAbstract(prng),
    other: randomAbstract(prng),
    size: 1 + prng.below(2),
  }),
  async test({ one, other, size }) {
    const both: Abstract = {
      top: 2,
      starts: [...one.starts, ...other.starts],
      notInitially: -1,
      moves: [...one.moves, ...other.moves],
      meets: [...one.meets, ...other.meets],
    };
    const [model, larger] = [specificationOf(one, size), specificationOf(both, size)];
    for (const specification of [model, larger]) {
      const { initial, properties } = await checked(refining(model, specification));
      if (initial === 0) return null;
      assert.equal(properties[0]!.status, "holds");
    }
    // The converse can hold only if the larger model has no further state.
    const [converse, own] = [await checked(refining(larger, model)), await checked(model)];
    if (converse.verdict !== "violated") assert.equal(converse.states, own.states);
    return [converse.verdict === "violated" ? "strictly" : "equivalent"];
  },
  covers: ["strictly", "equivalent"],
  quickModels: 25,
});

export const OF_REFINEMENT = [againstReference, inEveryMode, order];
