/** Computes the initial states of a model's nodes. */
import type { Outcome } from "../../models/language/protocol.ts";
import { cached } from "../base/collections.ts";
import { combinations } from "../base/combinatorics.ts";
import { notDeterministic } from "../base/errors.ts";
import { initialOutcomesOfNode } from "./apply.ts";
import { assertNoForgery } from "./byzantine/forgery.ts";
import { firstDifference } from "./first-difference.ts";
import { checkedState, type Instance, type Node } from "./instance.ts";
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

type StartScope = Pick<Instance, "model" | "nodes" | "scenario">;
export type StartFilter = (outcomes: readonly Outcome<object>[]) => boolean;

/**
 * Returns the test of whether a combination of initial node states satisfies the model's `initially`
 * predicate. The test observes each initial state only once, so keep it for many combinations.
 */
export const startFilterOf = ({ model, nodes, scenario }: StartScope): StartFilter => {
  if (model.initially === undefined) return () => true;

  const { observation, holds } = model.initially;
  const place = { rule: "initially" };
  const timely = isNetworkTimely({ model, scenario });

  const observerOf = (node: Node, observe: ObserveFunction, inboxEmpty: boolean) =>
    cached((outcome: Outcome<object>): unknown => {
      const state = checkedState(node, outcome.state, { rule: `initial.${node.role}` });
      const context = guardedContext({ ...node.context, up: !node.startsDown, inboxEmpty, timely });

      // Observe twice, to detect an observation that is not deterministic.
      const [first, second] = [1, 2].map(() =>
        runObservation(() => observe(state, context), place),
      );
      if (firstDifference(first, second) === null) return first;
      throw notDeterministic(place, "calls");
    });
  const roles = Object.entries(observation).map(([name, observe]) => ({
    name,
    members: nodes
      .filter(({ role }) => role === name)
      .map((node) => ({
        node,
        withEmptyInbox: observerOf(node, observe as ObserveFunction, true),
        withMessages: observerOf(node, observe as ObserveFunction, false),
      })),
  }));

  return (outcomes) => {
    const receivers = new Set(outcomes.flatMap(({ sends }) => sends.flatMap(({ to }) => to)));
    const observedByRole = roles.map(({ name, members }) => [
      name,
      members.map(({ node, withEmptyInbox, withMessages }) => {
        const dropsMessages = node.startsDown && scenario.resetsLinks === true;
        const observe = dropsMessages || !receivers.has(node.id) ? withEmptyInbox : withMessages;
        return observe(outcomes[node.index]!);
      }),
    ]);

    const input: object = Object.fromEntries(observedByRole);
    return evaluatePredicate((...args) => holds(...args), [input], "initially");
  };
};

/** The combinations of the nodes' initial states that the model's `initially` predicate allows. */
export const allowedStarts = (
  instance: Instance,
  choices: readonly (readonly Outcome<object>[])[],
): IteratorObject<readonly Outcome<object>[]> =>
  combinations(choices).filter(startFilterOf(instance));
