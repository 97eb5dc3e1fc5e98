/** Adds time and connections that break to a random model. */
import type { Faults } from "../../models/language/protocol.ts";
import { randomByzantineRecipe, randomRecipe } from "./models.ts";
import { nodesOf, NOTICES } from "./names.ts";
import { prngOf, type Prng } from "./prng.ts";
import type {
  Clause,
  Condition,
  Deadline,
  Guard,
  Memory,
  Reaction,
  Recipe,
  RoleRecipe,
  TimeRecipe,
} from "./recipe.ts";

const MAX_NODES = 3;

/** Generates a model with countdowns, a delay, connections that break, or several of these. */
export const randomTimedRecipe = (prng: Prng): Recipe => {
  const drawn = smallRecipe(prng, prng.chance(0.1) ? randomByzantineRecipe : randomRecipe);
  const isCalm = prng.chance(0.3);
  const base = isCalm ? calm(prng, drawn) : drawn;
  const mayBreak = tagsOf(base, "receives").length > 0 && base.traitors + base.joint.length === 0;
  const breaks = mayBreak && !isCalm && prng.chance(0.45);
  const connected = breaks ? withBreaks(prng, base) : base;
  const recipe = breaks && prng.chance(0.5) ? connected : withTime(prng, connected, isCalm);
  const names = [...tagsOf(recipe, "receives"), ...tagsOf(recipe, "timers"), "resume", ...NOTICES];
  return { ...recipe, unfair: prng.some(names, 0.08) };
};

const smallRecipe = (prng: Prng, draw: (prng: Prng) => Recipe): Recipe => {
  const recipe = draw(prng);
  const { length } = nodesOf(recipe.roles);
  const isFit = length <= MAX_NODES && recipe.roles.every(({ population }) => population > 0);
  return isFit && (length > 1 || prng.chance(0.5))
    ? { ...recipe, meter: null }
    : smallRecipe(prng, draw);
};

/** Removes most of what could happen at any time: only then does the search skip instants. */
const calm = (prng: Prng, recipe: Recipe): Recipe => {
  const roles = recipe.roles.map((role) => {
    const requests = prng.some(role.requests, 0.2);
    const timers = [...role.timers, ...role.requests].filter((tag) => !requests.includes(tag));
    return { ...role, requests, timers };
  });
  const { Meet: _, ...limits } = recipe.limits;
  return { ...recipe, roles, limits, joint: [], faults: {}, apart: [], unused: [] };
};

const tagsOf = ({ roles }: Recipe, kind: "receives" | "timers"): readonly string[] => [
  ...new Set(roles.flatMap((role) => role[kind])),
];

const budgetOf = (prng: Prng, { roles }: Recipe): NonNullable<Faults["pause"]> =>
  prng.chance(0.6)
    ? prng.pick([1, 1, 1, 2])
    : Object.fromEntries(prng.some(roles, 0.75).map(({ name }) => [name, 1]));

const withBreaks = (prng: Prng, recipe: Recipe): Recipe => {
  // A rule for a notice is a copy of another rule, and so keeps the number of messages finite.
  const roles = recipe.roles.map((role) => {
    const tables = Object.values(role.rules);
    const tags = tables.length > 0 ? prng.some(NOTICES, 0.65) : [];
    const rules = Object.fromEntries(tags.map((tag) => [tag, prng.pick(tables)]));
    return { ...role, rules: { ...role.rules, ...rules } };
  });
  const noticed = roles.flatMap(({ name, rules }) =>
    NOTICES.filter((tag) => tag in rules).map((tag) => `${name}.${tag}`),
  );
  const recorded =
    recipe.recorded.length > 0 ? [...recipe.recorded, ...prng.some(noticed, 0.6)] : [];
  const faults = { ...recipe.faults, disconnect: budgetOf(prng, recipe) };
  const names = roles.map(({ name }) => name);
  // A generator of its own, so that these choices shift no other.
  const own = prngOf(1, JSON.stringify(recipe).length);
  const connections = {
    ...(own.chance(0.2) && { of: own.some(names, 0.5) }),
    ...(own.chance(0.4) && { closesFirst: own.some(names, 0.6) }),
    ...(own.chance(0.4) && { halfOpen: own.some(names, 0.6) }),
    ...(own.chance(0.4) && { readsAfterClose: own.some(names, 0.7) }),
    ...(own.chance(0.3) && { reroutesReplies: true }),
  };
  return { ...recipe, roles, recorded, faults, connections, lossy: false };
};

const withTime = (prng: Prng, recipe: Recipe, isCalm: boolean): Recipe => {
  const { network, lossy } = recipe;
  const kinds = typeof network === "string" ? [network] : Object.values(network ?? {});
  const mayDelay = tagsOf(recipe, "receives").length > 0 && !lossy && !kinds.includes("set");
  const delay = mayDelay && prng.chance(0.6) ? prng.pick([1, 1, 2, 2, 3]) : null;
  const sure = delay === null ? prng.pick(recipe.roles) : null;
  const roles = recipe.roles.map((role) =>
    role === sure || prng.chance(0.6) ? withCountdowns(prng, role, recipe.perfect) : role,
  );
  const time: TimeRecipe = {
    unit: prng.pick([1, 1, 1, 2, 10]),
    span: prng.pick(isCalm ? [2, 3, 4, 5] : [2, 2, 3]),
    delay,
    isEventual: delay !== null && prng.chance(0.2),
  };
  const added = isCalm ? [] : prng.some(["drift", "pause"], 0.3);
  const budgets = Object.fromEntries(added.map((fault) => [fault, budgetOf(prng, recipe)]));
  const watching = <C extends Condition>(condition: C): C => watchingTime(prng, roles, condition);
  return {
    ...recipe,
    time,
    roles,
    faults: { ...recipe.faults, ...budgets },
    properties: recipe.properties.map(watching),
    within: recipe.within && watching(recipe.within),
  };
};

/** @param detectors the timers that are failure detectors, and so cannot have a deadline. */
const withCountdowns = (prng: Prng, role: RoleRecipe, detectors: readonly string[]): RoleRecipe => {
  const added: readonly Memory[] = prng.chance(0.25) ? ["left", "leases"] : ["left"];
  const hasLeases = added.includes("leases");
  const guards: readonly Guard[] = ["expired", "running", "late", hasLeases ? "leased" : "late"];
  const timed = (reaction: Reaction | null): Reaction | null => {
    if (reaction === null) return null;
    const guard = reaction.guard === "none" && prng.chance(0.35) ? prng.pick(guards) : null;
    const effects = prng.some(added, 0.45).map((it) => [it, prng.chance(0.8) ? "grow" : "shrink"]);
    return {
      ...reaction,
      guard: guard ?? reaction.guard,
      effects: { ...reaction.effects, ...Object.fromEntries(effects) },
    };
  };
  const deadlineOf = (): Deadline => ({
    kind: prng.pick(["timeout", "timeout", "deadline"]),
    of: prng.pick(["left", "left", "warning", hasLeases ? "lease" : "left"]),
  });
  const timers = role.timers.filter((tag) => !detectors.includes(tag));
  return {
    ...role,
    memory: [...role.memory, ...added],
    durable: role.durable && [...role.durable, ...prng.some(added, 0.5)],
    rules: Object.fromEntries(
      Object.entries(role.rules).map(([tag, byPhase]) => [tag, byPhase.map(timed)]),
    ),
    deadlines: Object.fromEntries(prng.some(timers, 0.9).map((tag) => [tag, deadlineOf()])),
  };
};

/** Replaces some clauses of a condition by ones about a countdown. */
export const watchingTime = <C extends Condition>(
  prng: Prng,
  roles: readonly RoleRecipe[],
  condition: C,
): C => {
  const timed = roles.filter(({ memory }) => memory.includes("left"));
  const clauses = condition.clauses.map((clause): Clause => {
    if (timed.length === 0 || prng.chance(0.7)) return clause;
    const view = prng.pick(["expired", "expired", "late"] as const);
    return { ...clause, role: prng.pick(timed).name, view, is: prng.chance(0.8) };
  });
  return { ...condition, clauses };
};

/** Generates a model with time whose properties observe `timely`, mostly under partial synchrony. */
export const randomStabilisingRecipe = (prng: Prng): Recipe => {
  const recipe = randomTimedRecipe(prng);
  const { time, properties, within } = recipe;
  if (time === undefined || (time.delay === null && prng.chance(0.9)))
    return randomStabilisingRecipe(prng);
  return {
    ...recipe,
    time: { ...time, isEventual: time.delay !== null && prng.chance(0.85) },
    properties: properties.map((property) => watchingNetwork(prng, property)),
    within: within && watchingNetwork(prng, within),
  };
};

/** Adds to most conditions a clause about whether the network has stabilised. */
export const watchingNetwork = <C extends Condition>(prng: Prng, condition: C): C => {
  const role = condition.clauses.find((clause) => clause.role !== "history")?.role;
  if (role === undefined || prng.chance(0.2)) return condition;
  const clause: Clause = { role, view: "timely", is: prng.chance(0.7), how: "some" };
  return { ...condition, clauses: [...condition.clauses, clause] };
};
