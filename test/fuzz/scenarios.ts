/** Generates the properties and the bounds of a random model. */
import type { Prng } from "./prng.ts";
import { phaseName } from "./names.ts";
import type {
  Clause,
  Condition,
  JointRecipe,
  PropertyRecipe,
  Recipe,
  RoleRecipe,
  View,
} from "./recipe.ts";

type Part = Pick<
  Recipe,
  | ("recorded" | "quorum" | "properties" | "initially" | "limits" | "within")
  | ("outOfReach" | "checked" | "continues")
>;

export const scenarioPart = (
  prng: Prng,
  roles: readonly RoleRecipe[],
  joint: readonly JointRecipe[],
): Part => {
  const rules = roles.flatMap(({ name, rules }) =>
    Object.keys(rules).map((tag) => `${name}.${tag}`),
  );
  const recorded = prng.chance(0.3) ? prng.some(rules, 0.5) : [];
  const source = { prng, roles, remembers: recorded.length > 0 };
  const names = Array.from(
    { length: prng.pick([0, 1, 1, 2, 2, 3, 4]) },
    (_, at) => `property-${at + 1}`,
  );
  const properties = names.map((name) => propertyOf(source, name));
  const witnesses = properties.filter(({ kind }) => kind === "sometimes").map(({ name }) => name);
  const spontaneous = roles.flatMap(({ timers, requests }) => [...timers, ...requests]);
  const meetings = joint.filter(() => prng.chance(0.5)).map(({ name }) => name);
  const limited = [...prng.some([...new Set(spontaneous)], 0.3), ...meetings];
  return {
    recorded,
    quorum: prng.chance(0.1) ? 1 + prng.below(3) : null,
    properties,
    limits: Object.fromEntries(limited.map((tag) => [tag, prng.pick([0, 1, 1, 1, 2, 2, 3])])),
    initially: prng.chance(0.12) ? startOf(prng, roles) : null,
    within: prng.chance(0.17) ? boundOf(source) : null,
    outOfReach: prng.some(witnesses, 0.25),
    checked: prng.chance(0.1) && names.length > 0 ? [prng.pick(names)] : null,
    continues: prng.chance(0.25),
  };
};

export interface ClauseSource {
  readonly prng: Prng;
  readonly roles: readonly RoleRecipe[];
  readonly remembers: boolean;
}

const KINDS = [
  ...(["always", "always", "sometimes", "sometimes", "atQuiescence"] as const),
  ...(["alwaysStep", "noDeadlock"] as const),
] as const;

/**
 * Generates a property. Invariants mostly forbid non-initial values, or they would fail at once.
 */
const propertyOf = (source: ClauseSource, name: string): PropertyRecipe => {
  const { prng } = source;
  const kind = prng.pick(KINDS);
  const isRare = kind === "always" || kind === "alwaysStep" ? prng.chance(0.93) : prng.chance(0.6);
  const clauses = clausesOf(source, prng.pick([1, 2, 2, 3]), isRare);
  const isAtEnd = kind === "atQuiescence" || kind === "noDeadlock";
  const isOften = isAtEnd || kind === "alwaysStep";
  const isPlain = kind === "sometimes" || (isOften && prng.chance(0.3));
  const join = prng.chance(0.9) ? "and" : "or";
  return { name, kind, clauses, join, negated: isPlain === prng.chance(0.04) };
};

/** Generates a constraint on initial states, preferably for a role that has several. */
const startOf = (prng: Prng, roles: readonly RoleRecipe[]): Condition => {
  const free = roles.filter(({ initial, population }) => initial.length > 1 && population > 0);
  const role = prng.pick(free.length > 0 ? free : roles);
  const is = phaseName(prng.pick(role.initial).phase);
  const how = prng.pick(["some", "some", "every", "at most one"] as const);
  const clause: Clause = prng.chance(0.25)
    ? { role: role.name, view: "inboxEmpty", is: prng.chance(0.5), how }
    : { role: role.name, view: "phase", is, how };
  return { clauses: [clause], join: "and", negated: free.length > 0 && prng.chance(0.2) };
};

/** Generates a liveness goal: a condition that can become true or false during a run. */
export const goalOf = (source: ClauseSource): Condition => ({
  clauses: clausesOf(source, source.prng.pick([1, 1, 2]), source.prng.chance(0.5)),
  join: source.prng.pick(["and", "or"]),
  negated: source.prng.chance(0.25),
});

const boundOf = (source: ClauseSource): Condition => ({
  clauses: clausesOf(source, source.prng.pick([1, 1, 2]), source.prng.chance(0.95)),
  join: "and",
  negated: true,
});

const clausesOf = (source: ClauseSource, count: number, isRare: boolean): readonly Clause[] =>
  Array.from({ length: count }, () => clauseOf(source, isRare));

const clauseOf = ({ prng, roles, remembers }: ClauseSource, isRare: boolean): Clause => {
  if (remembers && prng.chance(0.3)) {
    const view = prng.pick(["fired", "who"] as const);
    return { role: "history", view, is: prng.below(3) + 1, how: "some" };
  }
  const role = prng.pick(roles);
  const views: readonly View[] = ["phase", "phase", "phase", "up", "inboxEmpty", ...role.memory];
  const view = prng.pick(views);
  const hows: readonly Clause["how"][] = ["some", "some", "some", "every"];
  const how = prng.pick<Clause["how"]>(isRare ? hows : [...hows, "every", "at most one"]);
  const values = valuesOf(role, view);
  return { role: role.name, view, is: prng.pick(isRare ? values.slice(1) : values), how };
};

/**
 * Lists the constants a random property may compare a field with, usually the initial one first.
 */
const valuesOf = ({ name, phases }: RoleRecipe, view: View): readonly Clause["is"][] => {
  if (view === "phase") return Array.from({ length: phases }, (_, phase) => phaseName(phase));
  if (view === "up" || view === "inboxEmpty") return [true, false];
  if (view === "last") return [null, name, `${name}1`, `${name}2`];
  if (view === "log") return [[], [0], [1], [0, 1]];
  return view === "count" ? [1, 0] : [0, 1, 2];
};
