/** Generates the properties of a random synchronous model. */
import type { Prng } from "../prng.ts";
import { phaseName } from "../names.ts";
import type { Clause, Condition } from "../recipe.ts";
import type { Memory, PropertyRecipe, Recipe, RoleRecipe } from "./recipe.ts";

const CANDIDATES = 10;

type Part = Pick<Recipe, "properties" | "within" | "outOfReach" | "checked">;

export const propertiesOf = (prng: Prng, roles: readonly RoleRecipe[]): Part => {
  const names = Array.from({ length: CANDIDATES }, (_, at) => `property-${at + 1}`);
  const properties = names.map((name) => propertyOf(prng, roles, name));
  const witnesses = properties.filter(({ kind }) => kind === "sometimes").map(({ name }) => name);
  return {
    properties,
    within: prng.chance(0.12) ? boundOf(prng, roles) : null,
    outOfReach: prng.some(witnesses, 0.15),
    checked: null,
  };
};

/**
 * Generates a property that usually forbids a conjunction of conditions: a single condition is
 * often reachable even without Byzantine behaviour.
 */
const propertyOf = (prng: Prng, roles: readonly RoleRecipe[], name: string): PropertyRecipe => {
  const kind = prng.pick(["always", "always", "always", "sometimes", "atQuiescence"] as const);
  const count = prng.pick(kind === "sometimes" ? [1, 1, 2] : [1, 2, 2, 3]);
  const clauses = Array.from({ length: count }, () => clauseOf(prng, prng.pick(roles)));
  const isPlain = kind === "sometimes" || (kind === "atQuiescence" && prng.chance(0.2));
  const join = prng.chance(0.9) ? "and" : "or";
  return { name, kind, clauses, join, negated: !isPlain };
};

const boundOf = (prng: Prng, roles: readonly RoleRecipe[]): Condition => {
  const clauses = Array.from({ length: prng.pick([1, 2]) }, () => clauseOf(prng, prng.pick(roles)));
  return { clauses, join: "and", negated: true };
};

const clauseOf = (prng: Prng, role: RoleRecipe): Clause => {
  const view = prng.pick(["phase", "phase", "phase", ...role.memory] as const);
  const how = prng.pick(["some", "some", "some", "every", "at most one"] as const);
  return { role: role.name, view, is: prng.pick(valuesOf(role, view)), how };
};

/** Lists the constants that a random property may compare a field with, mostly non-initial ones. */
const valuesOf = (role: RoleRecipe, view: "phase" | Memory): readonly Clause["is"][] => {
  const { name, phases, population } = role;
  const values = {
    phase: Array.from({ length: phases }, (_, phase) => phaseName(phase)).slice(1),
    count: [0, 1, 1, 2],
    seen: [0, 1, 1, 2],
    last: [null, population === 1 ? name : `${name}1`, `${name}2`],
    log: [[], [0], [1], [0, 1], [1, 0]],
  } satisfies Record<string, readonly Clause["is"][]>;
  return values[view];
};

type Costs = ReadonlyMap<string, { readonly lies: number }>;

/**
 * Selects a few of the generated properties. Usually drops those violated without Byzantine lies,
 * which would mask the others; sometimes keeps only those that need the most lies.
 */
export const someOf = (prng: Prng, recipe: Recipe, costs: Costs): Recipe => {
  const liesFor = ({ name, kind }: PropertyRecipe): number | null =>
    kind === "sometimes" && !recipe.outOfReach.includes(name)
      ? null
      : (costs.get(name)?.lies ?? null);
  const most = Math.max(...recipe.properties.map((property) => liesFor(property) ?? 0));
  const minLies = prng.pick([0, 1, 1, 1, most, most, Infinity]);
  const eligible = recipe.properties.filter(
    (property) => (liesFor(property) ?? Infinity) >= minLies,
  );
  // Drop most unreachable `sometimes` properties: they would make nearly every pass vacuous.
  const met = eligible.filter(
    ({ name, kind }) => kind !== "sometimes" || costs.has(name) || prng.chance(0.2),
  );
  const first = met.findIndex((property) => liesFor(property) === minLies);
  const count = prng.pick([1, 2, 2, 3]);
  const start = first >= 0 && prng.chance(0.8) ? first : prng.below(Math.max(met.length, 1));
  const properties = [...met.slice(start), ...met.slice(0, start)].slice(0, count);
  const names = properties.map(({ name }) => name);
  return {
    ...recipe,
    properties,
    outOfReach: recipe.outOfReach.filter((name) => names.includes(name)),
    checked: names.length > 0 && prng.chance(0.1) ? [prng.pick(names)] : null,
  };
};
