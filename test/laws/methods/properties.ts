/**
 * Draws properties for any model: of every kind, over any field. They know nothing of what the model
 * is meant to do, so many are false or vacuous.
 */
import { check } from "../../../checks/analyses/check/check.ts";
import { KINDS, type PropertyKind } from "../../../checks/model/kinds.ts";
import * as language from "../../../models/language/protocol.ts";
import {
  become,
  type Model,
  type Property,
  Schema as S,
} from "../../../models/language/protocol.ts";
import type { Prng } from "../../fuzz/prng.ts";
import { keyOf } from "../../fuzz/values.ts";
import { scenarioOf, varied } from "../outcome.ts";
import type { Any } from "../table-models.ts";

/** Says that a field of a role, or of the history variable, has a certain value or size. */
export interface Atom {
  readonly role: string;
  readonly field: string;
  readonly by: "value" | "size" | "text";
  readonly value: unknown;
}

interface Condition extends Atom {
  readonly of: "some" | "every" | "none" | "first";
  /** A flag of the node that must have this value too. */
  readonly standing?: readonly ["up" | "inboxEmpty", boolean];
}

export interface DrawnProperty {
  /** A `budget` is no property, but a limited timer that is enabled by `goal`. It must be used. */
  readonly kind: PropertyKind | "budget";
  readonly goal: Condition;
  /** The second condition of the kinds that have two. */
  readonly other: Condition;
}

export const ALL_KINDS: readonly DrawnProperty["kind"][] = [
  ...(Object.keys(KINDS) as PropertyKind[]),
  "budget",
];

/** A value that no field has. */
export const NEVER = 99;

const atomOf = (role: string, field: string, value: unknown): Atom => {
  if (value instanceof Set || value instanceof Map)
    return { role, field, by: "size", value: value.size };
  return typeof value === "object" && value !== null
    ? { role, field, by: "text", value: keyOf(value) }
    : { role, field, by: "value", value };
};

/** Returns the atoms that are true in some state of a check; null if the model is too large. */
export const atomsOf = async (model: Model, maxStates: number): Promise<readonly Atom[] | null> => {
  const atoms = new Map<string, Atom>();
  const noting = (role: string) => (state: object) => {
    for (const [field, value] of Object.entries(state)) {
      const atom = atomOf(role, field, value);
      atoms.set(JSON.stringify(atom), atom);
    }
    return null;
  };

  const roles = [...Object.keys(model.vocabulary.roles), ...(model.history ? ["history"] : [])];
  const observation = Object.fromEntries(roles.map((role) => [role, noting(role)]));
  const properties = { notes: language.always(observation, () => true) };
  const { stopped } = await check({ ...model, properties }, { maxStates });
  if (stopped !== null) return null;

  // A property may also be about a role that has no loyal node.
  const seen = [...atoms.keys()].toSorted().map((key) => atoms.get(key)!);
  const unseen = Object.entries(model.vocabulary.roles)
    .filter(([role]) => seen.every((atom) => atom.role !== role))
    .flatMap(([role, { state }]: Any) =>
      Object.keys(state.fields ?? {}).map((field) => atomOf(role, field, NEVER)),
    );
  return [...seen, ...unseen];
};

/** Draws a property for each of `kinds`. Some conditions ask for a value that never occurs. */
export const randomProperties = (
  prng: Prng,
  atoms: readonly Atom[],
  kinds: readonly DrawnProperty["kind"][],
  flag: "up" | "inboxEmpty" | null,
): readonly DrawnProperty[] => {
  const byRole = [...Map.groupBy(atoms, ({ role }) => role).values()];
  const condition = (): Condition => ({
    ...prng.pick(prng.chance(0.5) ? atoms : prng.pick(byRole)),
    ...(prng.chance(0.2) && { value: NEVER }),
    of: prng.pick(["some", "some", "some", "every", "every", "none", "first"] as const),
    ...(flag !== null && prng.chance(0.7) && { standing: [flag, prng.chance(0.5)] as const }),
  });
  return kinds.map((kind) => ({ kind, goal: condition(), other: condition() }));
};

const testOfAtom = ({ field, by, value }: Atom): ((state: Any) => boolean) => {
  if (by === "size") return (state) => state[field]?.size === value;
  if (by === "text") return (state) => keyOf(state[field]) === value;
  return (state) => state[field] === value;
};

const testOfNode = (condition: Condition): ((state: Any, context: Any) => boolean) => {
  const test = testOfAtom(condition);
  if (condition.standing === undefined || condition.role === "history") return test;

  const [flag, value] = condition.standing;
  return (state, context) => test(state) && context[flag] === value;
};

/** Each node shows a record that says which of the conditions about its role it satisfies. */
const observationOf = (goal: Condition, other?: Condition): Any => {
  const isGoal = testOfNode(goal);
  const ofGoal = { [goal.role]: (state: Any, context: Any) => ({ goal: isGoal(state, context) }) };
  if (other === undefined) return ofGoal;

  const isOther = testOfNode(other);
  return {
    ...ofGoal,
    [other.role]: (state: Any, context: Any) => ({
      goal: other.role === goal.role && isGoal(state, context),
      other: isOther(state, context),
    }),
  };
};

type Predicate = (seen: Any) => boolean;

const predicateOf = ({ role, of }: Condition, key: "goal" | "other"): Predicate => {
  if (role === "history") return (seen) => seen.history[key] !== (of === "none");
  if (of === "first") return (seen) => seen[role].length > 0 && seen[role][0][key];
  if (of === "some") return (seen) => seen[role].some((node: Any) => node[key]);
  if (of === "every") return (seen) => seen[role].every((node: Any) => node[key]);
  return (seen) => seen[role].every((node: Any) => !node[key]);
};

/** A specification whose bit may be set, and never cleared. */
const LATCH = language
  .vocabulary({
    parameters: S.Struct({}),
    roles: { latch: { state: S.Struct({ isSet: S.Boolean }), requests: { Set: {} } } },
  })
  .model({
    name: "latch",
    source: "a test",
    population: () => ({ latch: 1 }),
    initial: { latch: () => [become({ isSet: false }), become({ isSet: true })] },
    rules: { latch: { Set: () => become({ isSet: true }) } },
    properties: {},
    scenarios: { one: { parameters: {} } },
  });

const propertyOf = ({ kind, goal, other }: DrawnProperty): Property => {
  const [ofGoal, ofBoth] = [observationOf(goal), observationOf(goal, other)];
  const [p, q] = [predicateOf(goal, "goal"), predicateOf(other, "other")];
  switch (kind) {
    case "budget":
      return language.always(ofGoal, () => true);
    case "always":
      return language.always(ofGoal, (seen) => !p(seen));
    case "alwaysStep":
      return language.alwaysStep(ofBoth, (before, after) => !(p(before) && q(after)));
    case "refines":
      return language.refines(LATCH, ofGoal, (seen) => ({ latch: [{ isSet: p(seen) }] }));
    case "leadsTo":
      return language.leadsTo(ofBoth, p, q);
    case "temporal":
      return language.temporal(ofBoth, "<>p => []<>q", { p, q });
    case "sometimes":
    case "atQuiescence":
    case "noDeadlock":
    case "alwaysPossible":
    case "eventually":
    case "infinitelyOften":
    case "eventuallyAlways":
      return (language as Any)[kind](ofGoal, p);
  }
};

const withBudget = (model: Model, atom: Atom): Model => {
  const { vocabulary, rules } = model;
  const role = vocabulary.roles[atom.role];
  if (role === undefined || vocabulary.synchronous) return model;

  const isEnabled = testOfAtom(atom);
  const Spend = (state: object) => (isEnabled(state) ? become(state) : null);
  const timers = { ...role.timers, Spend: {} };
  const extended = {
    ...model,
    vocabulary: { ...vocabulary, roles: { ...vocabulary.roles, [atom.role]: { ...role, timers } } },
    rules: { ...rules, [atom.role]: { ...rules[atom.role], Spend } },
  };
  return varied(extended, { limits: { ...scenarioOf(model).limits, Spend: 1 } });
};

/** Replaces the properties of a model. */
export const withProperties = (model: Model, drawn: readonly DrawnProperty[]): Model => {
  const budget = drawn.find(({ kind }) => kind === "budget");
  const properties = drawn.map((property, at) => [`p${at}`, propertyOf(property)]);
  return {
    ...(budget === undefined ? model : withBudget(model, budget.goal)),
    properties: Object.fromEntries(properties),
  };
};
