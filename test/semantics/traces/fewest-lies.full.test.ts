/** Tests the marking of lies in a given run, and its path, against the search for the fewest lies. */
import { expect, it } from "vitest";
import { explainActions } from "../../../checks/analyses/simulate/explain-run.ts";
import { withDeadline } from "../../../checks/base/replay-deadline.ts";
import { check, follow } from "../../../checks/index.ts";
import { allowedStarts, initialOutcomes } from "../../../checks/model/initial.ts";
import { instanceOf } from "../../../checks/model/instance.ts";
import { propertiesOf, propertyScope } from "../../../checks/model/properties/checked-property.ts";
import type { Action } from "../../../checks/semantics/actions.ts";
import { coalitionsOf } from "../../../checks/semantics/adversary/coalitions.ts";
import { Interpreter } from "../../../checks/semantics/interpreter/interpreter.ts";
import { candidateActions, tryAction } from "../../../checks/semantics/traces/action-failure.ts";
import { liesIn, withFewestLies } from "../../../checks/semantics/traces/fewest-lies.ts";
import { pathTextOf, runOfPathText } from "../../../checks/semantics/traces/path-text.ts";
import { endOf } from "../../../checks/semantics/traces/replay.ts";
import { modelOf } from "../../fuzz/interpret.ts";
import { randomByzantineRecipe } from "../../fuzz/models.ts";
import { prngOf } from "../../fuzz/prng.ts";

const recipes = function* (count: number) {
  for (let run = 0; run < count; run++) yield [run, randomByzantineRecipe(prngOf(1, run))] as const;
};

it("finds as many lies in a minimal counterexample as the search has counted", async () => {
  const seen = new Set<string>();
  for (const [number, recipe] of recipes(80)) {
    const model = modelOf(recipe);
    const { counterexample: trace, property } = await check(model, { maxStates: 2_000 });
    if (trace?.minimal !== true || trace.traitors.length === 0) continue;

    const instance = instanceOf(model, {}, trace);
    const properties = propertiesOf(instance, undefined, false);
    const violated = properties.find(({ name }) => name === property)!;
    if (propertyScope(violated) === "run") continue;
    const interpreter = new Interpreter(instance, false);
    const found = endOf(interpreter, trace);
    const actions = found.actions.map((it) => (it.said ? { ...it, said: "lie" as const } : it));
    const run = { ...found, actions };
    expect(liesIn(withFewestLies(interpreter, run)), `model ${number}`).toBe(trace.lies);
    if (trace.lies > 0) seen.add("lie");
    if (trace.lies < liesIn(run)) seen.add("truth");
    const late = withDeadline(
      () => true,
      () => withFewestLies(interpreter, run),
    );
    if (liesIn(late) > trace.lies) seen.add("truth left unexplained at the deadline");

    const { counterexample } = explainActions(interpreter, properties, violated, run);
    expect(follow(model, counterexample.path!).trace, `model ${number}`).toEqual(counterexample);
  }
  expect(seen).toEqual(new Set(["lie", "truth", "truth left unexplained at the deadline"]));
});

it("reads a path back as the run that it was written for", () => {
  const kinds = new Set<string>();
  for (const [number, recipe] of recipes(150)) {
    const instance = instanceOf(modelOf(recipe), {});
    const interpreter = new Interpreter(instance, false);
    const prng = prngOf(2, number);
    const outcomes = [...allowedStarts(instance, initialOutcomes(instance))].at(-1);
    if (outcomes === undefined) continue;
    const traitors = [...prng.pick(coalitionsOf(instance))].toSorted((a, b) => a - b);

    const actions: Action[] = [];
    let world = interpreter.start(outcomes, traitors);
    while (actions.length < 12) {
      const byKind = Map.groupBy(candidateActions(interpreter, world), ({ kind }) => kind);
      if (byKind.size === 0) break;
      const action = prng.pick(prng.pick([...byKind.values()]));
      const next = tryAction(interpreter, world, action);
      if (next === null || next instanceof Error) break;
      actions.push(action);
      kinds.add(action.said ?? action.kind);
      world = next;
    }

    const text = pathTextOf(interpreter, { outcomes, traitors, actions });
    expect(text).toMatch(/^[\w.%=+-]+$/);
    expect(runOfPathText(interpreter, text), text).toEqual({ outcomes, traitors, actions });
  }
  expect([...kinds]).toEqual(
    expect.arrayContaining(["lie", "deliver", "timer", "crash", "restart", "drop", "partition"]),
  );
});
