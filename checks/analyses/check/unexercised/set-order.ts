/**
 * Finds the rules and observations that depend on the order of a set or map. The checker sorts these when it stores
 * them, whereas JavaScript keeps the order of insertion. So a rule that takes `[...received][0]` gets
 * the least member here, and the earliest in real code, where it may differ from node to node.
 *
 * A sample of the search's calls is repeated with all sets and maps reversed.
 */
import { isExact } from "../../../../models/language/merged-votes.ts";
import { equal, type Outcome } from "../../../../models/language/protocol.ts";
import { groupedBy, range } from "../../../base/collections.ts";
import { isCompound } from "../../../base/values.ts";
import type { Tables } from "../../../engine/states/tables.ts";
import { seemsToHaveSideEffects } from "../../../model/functions/syntax/effects-guess.ts";
import { declaredName } from "../../../model/instance/for-each.ts";
import type { ObserveFunction } from "../../../model/observed.ts";
import type { CheckedProperty } from "../../../model/properties/checked-property.ts";
import type { Instance } from "../../../model/instance.ts";
import { callAllInTime } from "../../../model/timed-calls.ts";
import { isHiddenField } from "../../../results/hidden-fields.ts";
import type { Unexercised } from "../../../results/report.ts";
import { isUserRule } from "./activity.ts";
import type { RuleCall, RuleInput } from "./rule-calls.ts";

export const orderDependentRules = (
  instance: Instance,
  calls: readonly RuleCall[],
  mayProbe: () => boolean,
): readonly Unexercised[] =>
  [...groupedBy(calls, ({ rule }) => rule)].flatMap(([name, ofRule]): readonly Unexercised[] => {
    const [role = "", tag = ""] = name.split(".");
    if (!isUserRule(instance, role, tag) || !mayProbe()) return [];
    const affected = ofRule.flatMap(({ inputOf, run }) => {
      const input = inputOf?.();
      return input && hasOrder(input) ? [{ run, input, other: reversed(input) as RuleInput }] : [];
    });
    if (affected.length === 0) return [];
    const differs = callAllInTime(
      name,
      affected,
      ({ run, input, other }) => !equal(effectOf(run(input)), effectOf(run(other))),
    );
    return differs?.includes(true) ? [{ kind: "set-order", name }] : [];
  });

/** An observation is tried on this many local states of each node. */
const STATES = 64;

export const orderDependentObservations = (
  { instance: { model, nodes }, steps }: Tables,
  properties: readonly CheckedProperty[],
  mayProbe: () => boolean,
): readonly Unexercised[] => {
  const states = nodes.flatMap((node) => {
    const count = steps.localCount(node.index);
    const stride = Math.ceil(count / STATES);
    return range(Math.min(count, STATES))
      .map((at) => steps.state(node.index, Math.max(0, count - 1 - at * stride)))
      .filter(hasOrder)
      .map((state) => ({ node, state, other: reversed(state) as object }));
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
        !equal(unordered(look(state, context)), unordered(look(other, context))),
    );
    return differs?.includes(true) ? [{ kind: "set-order", name }] : [];
  });
};

/** Turns lists into sets, since an observation often lists a set's members for `every` or `some`. */
const unordered = (value: unknown): unknown => {
  if (!isCompound(value) || isCertificate(value)) return value;
  if (Array.isArray(value) || isCollection(value)) return new Set([...value].map(unordered));
  return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, unordered(field)]));
};

/** Ignores the order of outcomes and of messages, since a broadcast often loops over a set. */
const effectOf = (outcomes: readonly Outcome<object>[]) =>
  new Set(
    outcomes.map(({ state, sends }) => ({
      state,
      sends: new Set(sends.flatMap((send) => send.to.map((to) => ({ ...send, to })))),
    })),
  );

const isCollection = (value: unknown): value is Set<unknown> | Map<unknown, unknown> =>
  value instanceof Set || value instanceof Map;

/** A certificate carries marks that a copy would lose. */
const isCertificate = (value: object): boolean =>
  value instanceof Set && (Object.getPrototypeOf(value) !== Set.prototype || isExact(value));

const hasOrder = (value: unknown): boolean => {
  if (!isCompound(value) || isCertificate(value)) return false;
  return isCollection(value)
    ? value.size > 1 || [...value].some(hasOrder)
    : Object.entries(value).some(([name, field]) => !isHiddenField(name) && hasOrder(field));
};

const reversed = (value: unknown): unknown => {
  if (!hasOrder(value)) return value;
  if (Array.isArray(value)) return value.map(reversed);
  if (value instanceof Set) return new Set([...value].map(reversed).toReversed());
  if (value instanceof Map) return new Map([...value].map(reversed).toReversed() as []);
  return Object.fromEntries(
    Object.entries(value as object).map(([name, field]) => [
      name,
      isHiddenField(name) ? field : reversed(field),
    ]),
  );
};
