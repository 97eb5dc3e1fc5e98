/**
 * Tests whether a property can fail at all. An invariant is meant to be false in some states
 * that the protocol avoids, so an invariant that is true even in made-up states checks nothing.
 * Typical mistakes are `a !== b` on records, which compares identities, or `phase !== "Granted"`
 * where the phase is spelt `"granted"`.
 *
 * Each node gets a pool of local states. They are states that the search has reached, with some
 * fields replaced by random values of their schemas. A made-up global state takes one local state
 * from each pool. The history variable has a pool of its own. Properties over facts are tested in
 * `made-up-facts.ts`. A liveness property can fail if some run through the made-up states violates it.
 *
 * A property that survives small values can be tried again with large collections, and with the strings
 * and numbers of `likely-values.ts`.
 */
import { range } from "../../../base/collections.ts";
import { Random } from "../../../base/random.ts";
import { orNull } from "../../../base/values.ts";
import type { Tables } from "../../../engine/states/tables.ts";
import { asModelCode } from "../../../model/apply.ts";
import { callAllInTime } from "../../../model/timed-calls.ts";
import { seemsToHaveSideEffects } from "../../../model/functions/syntax/effects-guess.ts";
import { declaredName } from "../../../model/instance/for-each.ts";
import { deepFreeze } from "../../../model/freeze.ts";
import { type ObserveFunction, runObservation } from "../../../model/observed.ts";
import { type CheckedProperty, propertyScope } from "../../../model/properties/checked-property.ts";
import { isStabilising } from "../../../model/faults/budgets.ts";
import { isNetworkTimely } from "../../../model/standings.ts";
import { letterOf, propertyPredicatesOf } from "../../../model/temporal/property.ts";
import { canViolate } from "./letters.ts";
import { dictionaryOf } from "./likely-values.ts";
import { canBreakClaim } from "./made-up-facts.ts";
import { madeUpHistories, madeUpState } from "./made-up.ts";
import { mergingDrawer } from "./merged-values.ts";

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
 * The numbers of random states in the last, large attempt to falsify a property. It is made only
 * with a dictionary, or for a property over the history, which may need many matching records.
 */
const LARGE_ROUND = { locals: 1_024, states: 4_096 };

/** A last attempt, in which all nodes of a role have one state, as in "every philosopher holds a fork". */
const ROUND_OF_EQUALS = { locals: 2_048, states: 512 };

/**
 * Whether a property is never false on randomly generated states. It may throw on some of
 * them, but must return true on more than half.
 */
export const seemsAlwaysTrue = (tables: Tables, property: CheckedProperty): boolean =>
  probe(tables, property) === "always-true";

/**
 * Whether a property is false on some randomly generated state.
 * @param reached if given, the states have large collections, and likely values from these tables,
 * which may be another scenario's. That takes several times as long.
 */
export const isFalsified = (tables: Tables, property: CheckedProperty, reached?: Tables): boolean =>
  probe(tables, property, reached) === "falsified";

/** The result is null if the property cannot be tried, as when it throws on most states. */
type ProbeResult = "always-true" | "falsified" | null;

const probe = (tables: Tables, property: CheckedProperty, reached?: Tables): ProbeResult => {
  const { definition, name } = property;
  const { model } = tables.instance;
  const { claim } = model.properties[declaredName(model, name)] ?? {};
  const functions = claim
    ? [claim.conflict, claim.unique, claim.never, ...Object.values(claim.facts.observation)]
    : [
        Reflect.get(definition, "holds"),
        Reflect.get(definition, "due"),
        ...Object.values(definition.kind === "temporal" ? definition.predicates : {}),
        ...Object.values(definition.observation),
      ];
  // Made-up states would mislead whoever reads what such a function logs or collects.
  if (functions.some((part) => typeof part === "function" && seemsToHaveSideEffects(part)))
    return null;

  const random = new Random(1);
  const dictionary = reached && dictionaryOf(reached, functions, random);
  if (claim) {
    const canBreak = canBreakClaim(tables, name, claim, random, dictionary);
    if (canBreak === null) return null;
    return canBreak ? "falsified" : "always-true";
  }

  const roles = Object.keys(definition.observation);
  // A node that is a traitor in every run has no local state, and no property observes it.
  const nodes = tables.instance.nodes.filter(
    ({ role, index }) => roles.includes(role) && tables.steps.localCount(index) > 0,
  );
  const predicates = propertyPredicatesOf(property);
  const arity = propertyScope(property) === "step" ? 2 : 1;

  const drawTimely = (): boolean =>
    isNetworkTimely(
      tables.instance,
      isStabilising(tables.instance.scenario) && random.below(4) > 0,
    );
  const sources = nodes.map((node): Source => ({
    role: node.role,
    draw: () => [
      madeUpState(tables, node, random, dictionary),
      {
        ...node.context,
        up: random.below(4) > 0,
        inboxEmpty: random.below(4) > 0,
        timely: drawTimely(),
      },
    ],
  }));
  const readsHistory = roles.includes("history");
  if (readsHistory) {
    const drawHistory = madeUpHistories(tables, random, dictionary);
    sources.push({ role: "history", draw: () => [drawHistory(), tables.instance.setting] });
  }

  const further = readsHistory || dictionary !== undefined ? [LARGE_ROUND] : [];
  for (const round of [...ROUNDS, ...further, ROUND_OF_EQUALS]) {
    const { locals, states } = round;
    const areEqual = round === ROUND_OF_EQUALS;
    const size = Math.max(2, Math.ceil(locals / sources.length));
    const pools = observedPools(property, sources, size, areEqual);
    if (pools === null) return null;

    const drawValues = (role: string) => {
      const common = areEqual ? random.below(size) : null;
      return pools
        .filter((_, at) => sources[at]!.role === role)
        .map((pool) => pool[common === null ? random.below(pool.length) : common % pool.length]);
    };
    const drawHistory = readsHistory ? mergingDrawer(pools.at(-1)!, random) : null;
    const drawState = (): object =>
      Object.fromEntries(
        roles.map((role) => [role, role === "history" ? drawHistory!() : drawValues(role)]),
      );
    const inputs = range(states).map(() => range(arity).map(drawState));
    const results = callAllInTime(`property ${name}`, inputs, (seen) =>
      letterOf(predicates.map(({ holds }) => holds(...seen))),
    );

    const returned = results?.filter((result) => result !== null) ?? [];
    if (canViolate(definition, returned)) return "falsified";
    if (returned.length <= states / 2 && !areEqual && dictionary === undefined) return null;
  }
  return "always-true";
};

/** A node or the history variable, with a generator of the arguments of its observation. */
interface Source {
  readonly role: string;
  readonly draw: () => Parameters<ObserveFunction>;
}

/**
 * Generates `size` random states for each source, and returns the values that a property reads
 * from these states, canonicalised as in the search. Returns null if reading takes too long, or
 * throws on all states of some source.
 * @param areEqual whether the sources of a role get the same states, in the same order.
 */
const observedPools = (
  { definition, name }: CheckedProperty,
  sources: readonly Source[],
  size: number,
  areEqual: boolean,
): readonly (readonly unknown[])[] | null => {
  const common = new Map<string, object>();
  const inputs = sources.flatMap(({ role, draw }) =>
    range(size).map((at) => {
      const given = draw();
      if (areEqual) given[0] = common.getOrInsertComputed(`${role} ${at}`, () => given[0]);
      return { look: definition.observation[role] as ObserveFunction, given };
    }),
  );
  // Each observed value is wrapped in a list, since a bare null stands for a call that has thrown.
  const results = callAllInTime(`property ${name}`, inputs, ({ look, given }) => [look(...given)]);
  if (results === null) return null;

  const canonical = (result: unknown) =>
    orNull(() => deepFreeze(runObservation(() => result, { rule: name })) as unknown[] | null) ??
    [];
  const pools = asModelCode(name, () =>
    sources.map((_, at) => results.slice(at * size, (at + 1) * size).flatMap(canonical)),
  );
  return pools.every((pool) => pool.length > 0) ? pools : null;
};
