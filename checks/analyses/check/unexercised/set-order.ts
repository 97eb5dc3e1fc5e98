/**
 * Finds the rules and observations that depend on the order of a set or map. The checker sorts these when it stores
 * them, whereas JavaScript keeps the order of insertion. So a rule that takes `[...received][0]` gets
 * the least member here, and the earliest in real code, where it may differ from node to node.
 *
 * A sample of the search's calls is repeated with its sets and maps reversed.
 */
import { equal } from "../../../../models/language/protocol.ts";
import { range } from "../../../base/collections.ts";
import { orNull } from "../../../base/values.ts";
import type { Tables } from "../../../engine/states/tables.ts";
import { seemsToHaveSideEffects } from "../../../model/functions/syntax/effects-guess.ts";
import { declaredName } from "../../../model/instance/for-each.ts";
import type { ObserveFunction } from "../../../model/observed.ts";
import type { CheckedProperty } from "../../../model/properties/checked-property.ts";
import type { Instance, Node } from "../../../model/instance.ts";
import { effectOf, reversalsOf, unordered } from "../../../model/reversed-order.ts";
import { callAllInTime } from "../../../model/timed-calls.ts";
import type { Unexercised } from "../../../results/report.ts";
import { isUserRule } from "./activity.ts";
import type { RuleCall } from "./rule-calls.ts";

export const orderDependentRules = (
  instance: Instance,
  calls: readonly RuleCall[],
  mayProbe: () => boolean,
): readonly Unexercised[] =>
  [...Map.groupBy(calls, ({ rule }) => rule)].flatMap(([name, ofRule]): readonly Unexercised[] => {
    const [role = "", tag = ""] = name.split(".");
    if (!isUserRule(instance, role, tag) || !mayProbe()) return [];
    const affected = ofRule.flatMap(({ inputOf, run }) => {
      const input = inputOf?.();
      return reversalsOf(input).map((reverse) => ({ run, input, other: reverse(input) }));
    });
    if (affected.length === 0) return [];
    const differs = callAllInTime(
      name,
      affected,
      // An error that only the other order causes counts as another result.
      ({ run, input, other }) =>
        !equal(
          effectOf(run(input)),
          orNull(() => effectOf(run(other))),
        ),
    );
    return differs?.includes(true) ? [{ kind: "set-order", name }] : [];
  });

/** An observation is tried on this many local states of each node. */
const STATES = 64;

/** The states that a node is known to have, in the order of their discovery. */
export interface KnownStates {
  readonly node: Node;
  readonly count: number;
  readonly stateAt: (index: number) => object | null;
}

export const statesInTables = ({ instance, steps }: Tables): readonly KnownStates[] =>
  instance.nodes.map((node) => ({
    node,
    count: steps.localCount(node.index),
    stateAt: (index) => steps.state(node.index, index),
  }));

export const orderDependentObservations = (
  { model }: Instance,
  known: readonly KnownStates[],
  properties: readonly CheckedProperty[],
  mayProbe: () => boolean,
): readonly Unexercised[] => {
  const states = known.flatMap(({ node, count, stateAt }) => {
    const stride = Math.ceil(count / STATES);
    return range(Math.min(count, STATES))
      .flatMap((at) => stateAt(Math.max(0, count - 1 - at * stride)) ?? [])
      .flatMap((state) =>
        reversalsOf(state).map((reverse) => ({ node, state, other: reverse(state) })),
      );
  });

  const names = new Set(properties.map(({ name }) => declaredName(model, name)));
  return [...names].flatMap((name): readonly Unexercised[] => {
    const { observation = {} } = model.properties[name] ?? {};
    const calls = states.flatMap(({ node, state, other }) => {
      const look = observation[node.role] as ObserveFunction | undefined;
      const context = { ...node.context, up: true, inboxEmpty: true };
      return look ? [{ look, context, state, other }] : [];
    });
    const looks = new Set(calls.map(({ look }) => look));
    if (looks.size === 0 || [...looks].some(seemsToHaveSideEffects) || !mayProbe()) return [];
    const differs = callAllInTime(
      `property ${name}`,
      calls,
      ({ look, context, state, other }) =>
        !equal(
          unordered(look(state, context)),
          orNull(() => unordered(look(other, context))),
        ),
    );
    return differs?.includes(true) ? [{ kind: "set-order", name }] : [];
  });
};
