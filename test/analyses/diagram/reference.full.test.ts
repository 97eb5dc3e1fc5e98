/** Compares state diagrams with the reference explorer's transitions, on random models. */
import { expect, it } from "vitest";
import { stateDiagramsOf } from "../../../checks/analyses/diagram/diagrams.ts";
import { type Instance, instanceOf } from "../../../checks/model/instance.ts";
import { isWithin } from "../../fuzz/evaluate.ts";
import { modelOf } from "../../fuzz/interpret.ts";
import { choosingRecipes, randomByzantineRecipe, randomRecipe } from "../../fuzz/models.ts";
import { prngOf } from "../../fuzz/prng.ts";
import { jumpingSystemOf, keyOfWorld, withDrops, type World } from "../../fuzz/semantics.ts";
import { randomTimedRecipe } from "../../fuzz/time.ts";
import { runs } from "../../support/tiers.ts";

const MAX_STATES = 150;

const phaseIn = ({ cells }: World, node: number): string | undefined =>
  (cells[node]!.state as { phase?: string } | null)?.phase;

/** Lists every change of a node's phase; null if the model is too large, or has no initial state. */
const referenceArrows = ({ model, scenarioName, nodes }: Instance): readonly string[] | null => {
  const scenario = withDrops(model.scenarios[scenarioName]!, model);
  const system = jumpingSystemOf(model, scenario, scenario.within ? [scenario.within] : []);
  const worlds = new Map(system.initial.map((world) => [keyOfWorld(world), world]));
  if (worlds.size === 0) return null;
  const arrows = new Set<string>();

  for (const world of worlds.values()) {
    if (worlds.size > MAX_STATES) return null;
    if (!isWithin(system, scenario, world)) continue;
    for (const { kind, tag, outcome, next } of system.actions(world)) {
      if (!worlds.has(keyOfWorld(next))) worlds.set(keyOfWorld(next), next);
      const event = (kind === "restart" ? "Restart" : tag) + (outcome ? ` (${outcome})` : "");
      for (const { role, index } of nodes)
        if (phaseIn(world, index) !== phaseIn(next, index))
          arrows.add(`${role} ${phaseIn(world, index)} ${phaseIn(next, index)} ${event}`);
    }
  }
  return [...arrows].toSorted();
};

it.each([
  ["faults and choices", choosingRecipes(randomRecipe)],
  ["traitors", randomByzantineRecipe],
  ["time", randomTimedRecipe],
])("has exactly the arrows of the reference explorer, with %s", async (_, draw) => {
  const models = runs({ usual: 30, nightly: 1_000 });
  let arrows = 0;

  for (let run = 1; run <= models; run++) {
    const recipe = draw(prngOf(1, run));
    const instance = instanceOf(modelOf(recipe), {});
    const expected = referenceArrows(instance);
    if (expected === null) continue;

    const roles = recipe.roles.filter(({ name }) => instance.setting.nodes[name]!.length > 0);
    const fields = roles.map(({ name }) => `${name}.phase`);
    const { diagrams, extent } = await stateDiagramsOf(instance, { fields });
    const drawn = diagrams
      .filter((diagram) => diagram.fields[0] === "phase")
      .flatMap(({ role, states, transitions }) =>
        transitions
          .filter(({ from, to }) => from !== to)
          .map(({ from, to, event }) =>
            [role, ...states[from]!.values, ...states[to]!.values, event].join(" "),
          ),
      );
    expect([run, extent.incomplete, drawn.toSorted()]).toEqual([run, null, expected]);
    arrows += expected.length;
  }
  expect(arrows).toBeGreaterThan(models / 5);
});
