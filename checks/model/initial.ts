/** Computes the initial states of a model's nodes. */
import type { Outcome } from "../../models/language/protocol.ts";
import { combinations } from "../base/combinatorics.ts";
import { notDeterministic } from "../base/errors.ts";
import { initialOutcomesOfNode } from "./apply.ts";
import { assertNoForgery } from "./byzantine/forgery.ts";
import { firstDifference } from "./first-difference.ts";
import { checkedState, type Instance } from "./instance.ts";
import { evaluatePredicate, runObservation, type ObserveFunction } from "./observed.ts";
import { guardedContext } from "./misspelt-reads.ts";
import { isNetworkTimely } from "./standings.ts";

/**
 * Marks an `initial` function that returns a state from the middle of another model's run, as
 * `compare` does to continue that run. Unlike a true initial state, such a state and its messages
 * may hold other nodes' signatures, so they are not checked for forgery.
 */
export const FROM_RUN: unique symbol = Symbol("from a run");

/**
 * Each node's possible initial states and messages. A node that starts down sends nothing.
 * @throws InvalidModel
 */
export const initialOutcomes = (instance: Instance): readonly (readonly Outcome<object>[])[] =>
  instance.nodes.map(({ id, role, context, startsDown }) => {
    const outcomes = initialOutcomesOfNode(instance.model, role, context);
    if (!(FROM_RUN in instance.model.initial[role]!))
      for (const outcome of outcomes)
        assertNoForgery(instance, id, { given: () => [] }, outcome, { rule: `initial.${role}` });
    return startsDown ? outcomes.map(({ state }) => ({ state, sends: [] })) : outcomes;
  });

/** Whether a combination of initial node states satisfies the model's `initially` predicate. */
export const mayStart = (
  { model, nodes, scenario }: Pick<Instance, "model" | "nodes" | "scenario">,
  outcomes: readonly Outcome<object>[],
): boolean => {
  if (model.initially === undefined) return true;

  const { observation, holds } = model.initially;
  const place = { rule: "initially" };
  const timely = isNetworkTimely({ model, scenario });
  const receivers = new Set(outcomes.flatMap(({ sends }) => sends.flatMap(({ to }) => to)));

  const observedByRole = Object.entries(observation).map(([roleName, observe]) => {
    const members = nodes.filter(({ role }) => role === roleName);
    const values = members.map((node) => {
      const { id, index, context, startsDown } = node;
      const state = checkedState(node, outcomes[index]!.state, { rule: `initial.${roleName}` });
      const dropsMessages = startsDown && scenario.resetsLinks === true;
      const inboxEmpty = dropsMessages || !receivers.has(id);
      const nodeContext = guardedContext({ ...context, up: !startsDown, inboxEmpty, timely });

      // Observe twice, to detect an observation that is not deterministic.
      const [first, second] = [1, 2].map(() =>
        runObservation(() => (observe as ObserveFunction)(state, nodeContext), place),
      );
      if (firstDifference(first, second) === null) return first;
      throw notDeterministic(place, "calls");
    });
    return [roleName, values];
  });

  const input: object = Object.fromEntries(observedByRole);
  return evaluatePredicate((...args) => holds(...args), [input], "initially");
};

/** The combinations of the nodes' initial states that the model's `initially` predicate allows. */
export function* allowedStarts(
  instance: Instance,
  choices: readonly (readonly Outcome<object>[])[],
): Generator<readonly Outcome<object>[]> {
  for (const outcomes of combinations(choices)) if (mayStart(instance, outcomes)) yield outcomes;
}
