/**
 * Tests whether a safety property can fail at all. An invariant is meant to be false in some states
 * that the protocol avoids, so an invariant that is true even in made-up states checks nothing.
 * Typical mistakes are `a !== b` on records, which compares identities, or `phase !== "Granted"`
 * where the phase is spelt `"granted"`.
 *
 * Each node gets a pool of local states. They are states that the search has reached, with some
 * fields replaced by random values of their schemas. A made-up global state takes one local state
 * from each pool.
 */
import { range } from "../../../base/collections.ts";
import { Random } from "../../../base/random.ts";
import { orNull } from "../../../base/values.ts";
import type { Tables } from "../../../engine/states/tables.ts";
import { asModelCode } from "../../../model/apply.ts";
import { callAllInTime } from "../../../model/timed-calls.ts";
import { seemsToHaveSideEffects } from "../../../model/functions/syntax/effects-guess.ts";
import { canonicalNodeState, type Node } from "../../../model/instance.ts";
import { deepFreeze } from "../../../model/freeze.ts";
import { type ObserveFunction, runObservation } from "../../../model/observed.ts";
import { type CheckedProperty, propertyScope } from "../../../model/properties/checked-property.ts";
import { randomValueOf } from "../../../model/schema/random-value.ts";

/**
 * The sizes of successive attempts to make a property false on random states. Each attempt makes up
 * `locals` local states, divided among the nodes, and combines them into `states` global states.
 * Attempts start small, since most properties are false in one of the first few states.
 */
const ROUNDS = [
  { locals: 16, states: 32 },
  { locals: 64, states: 256 },
  { locals: 256, states: 1_024 },
];

/**
 * Whether a safety property is never false on randomly generated states. It may throw on some of
 * them, but must return true on more than half.
 */
export const seemsAlwaysTrue = (tables: Tables, property: CheckedProperty): boolean =>
  probe(tables, property) === "always-true";

/** Whether a safety property is false on some randomly generated state. */
export const isFalsified = (tables: Tables, property: CheckedProperty): boolean =>
  probe(tables, property) === "falsified";

const probe = (tables: Tables, property: CheckedProperty): "always-true" | "falsified" | null => {
  const { definition, name } = property;
  if (definition.observation["history"] !== undefined) return null;
  const functions = [Reflect.get(definition, "holds"), ...Object.values(definition.observation)];
  // Made-up states would mislead whoever reads what such a function logs or collects.
  if (functions.some((part) => typeof part === "function" && seemsToHaveSideEffects(part)))
    return null;

  const random = new Random(1);
  const roles = Object.keys(definition.observation);
  // A node that is a traitor in every run has no local state, and no property observes it.
  const nodes = tables.instance.nodes.filter(
    ({ role, index }) => roles.includes(role) && tables.steps.localCount(index) > 0,
  );
  const arity = propertyScope(property) === "step" ? 2 : 1;

  for (const { locals, states } of ROUNDS) {
    const size = Math.max(2, Math.ceil(locals / nodes.length));
    const pools = observedPools(tables, property, nodes, size, random);
    if (pools === null) return null;

    const drawValues = (role: string) =>
      pools
        .filter((_, at) => nodes[at]!.role === role)
        .map((pool) => pool[random.below(pool.length)]);
    const drawState = (): object =>
      Object.fromEntries(roles.map((role) => [role, drawValues(role)]));
    const inputs = range(states).map(() => range(arity).map(drawState));
    const results = callAllInTime(`property ${name}`, inputs, (seen) => definition.holds(...seen));

    const returned = results?.filter((result) => result !== null) ?? [];
    if (!returned.every(Boolean)) return "falsified";
    if (returned.length <= states / 2) return null;
  }
  return "always-true";
};

/**
 * Generates `size` random local states for each node, and returns the values that a property reads
 * from these states, canonicalised as in the search. Returns null if reading takes too long, or
 * throws on all states of some node.
 */
const observedPools = (
  tables: Tables,
  { definition, name }: CheckedProperty,
  nodes: readonly Node[],
  size: number,
  random: Random,
): readonly (readonly unknown[])[] | null => {
  const inputs = nodes.flatMap((node) =>
    range(size).map(() => ({
      look: definition.observation[node.role] as ObserveFunction,
      state: madeUpState(tables, node, random),
      context: { ...node.context, up: random.below(4) > 0, inboxEmpty: random.below(4) > 0 },
    })),
  );
  // Each observed value is wrapped in a list, since a bare null stands for a call that has thrown.
  const results = callAllInTime(`property ${name}`, inputs, ({ look, state, context }) => [
    look(state, context),
  ]);
  if (results === null) return null;

  const canonical = (result: unknown) =>
    orNull(() => deepFreeze(runObservation(() => result, { rule: name })) as unknown[] | null) ??
    [];
  const pools = asModelCode(name, () =>
    nodes.map((_, at) => results.slice(at * size, (at + 1) * size).flatMap(canonical)),
  );
  return pools.every((pool) => pool.length > 0) ? pools : null;
};

const madeUpState = ({ instance, steps }: Tables, node: Node, random: Random): object => {
  const { index, shape } = node;
  const known = steps.state(index, random.below(steps.localCount(index)));
  const draw = (part: Node["shape"]) => randomValueOf(part, instance.setting.everyone, random);
  // The probability that a field gets a random value. Squaring favours low rates, since a violation
  // often needs most fields to keep realistic values.
  const rate = random.next() ** 2;
  const isMutated = (): boolean => random.next() < rate;

  const mutate = (): object => {
    if (shape.kind !== "struct") return isMutated() ? (draw(shape) as object) : known;
    const fields = shape.fields.filter(isMutated).map((field) => [field.name, draw(field.shape)]);
    return fields.length === 0 ? known : { ...known, ...Object.fromEntries(fields) };
  };
  const state = mutate();
  return state === known ? known : (orNull(() => canonicalNodeState(node, state)) ?? known);
};
