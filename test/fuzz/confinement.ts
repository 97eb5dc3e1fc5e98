/** Confines the traitors (Byzantine nodes) of a random model to some of its roles. */
import { int, type Model } from "../../models/language/protocol.ts";
import type { Prng } from "./prng.ts";

export interface Confinable {
  /** The number of Byzantine nodes. */
  readonly traitors: number;
  /** The roles among which the traitors are dealt out in turn. Default: any node can be one. */
  readonly traitorRoles?: readonly string[];
}

interface Recipe extends Confinable {
  readonly roles: readonly { readonly name: string; readonly population: number }[];
}

export const sometimesConfined = <R extends Recipe>(prng: Prng, recipe: R): R => {
  const names = recipe.roles.map(({ name }) => name);
  if (names.length < 2 || !prng.chance(0.5)) return recipe;
  const isOfOne = recipe.traitors < 2 && prng.chance(0.7);
  return { ...recipe, traitorRoles: isOfOne ? [prng.pick(names)] : names.toReversed() };
};

/** Each named role with its number of traitors; none if they do not fit, as after shrinking. */
export const sharesOf = (recipe: Recipe): readonly (readonly [string, number])[] => {
  const { traitors, traitorRoles = [], roles } = recipe;
  const shares = traitorRoles.map(
    (role, at) => [role, Math.max(0, Math.ceil((traitors - at) / traitorRoles.length))] as const,
  );
  const fits = ([role, count]: readonly [string, number]): boolean =>
    roles.some(({ name, population }) => name === role && population >= count);
  return traitors > 0 && shares.every(fits) ? shares : [];
};

/** Whether these roles have nodes, and all of them are traitors in every run. */
export const areAllTraitors = (recipe: Recipe, roles: readonly string[]): boolean => {
  const shares = new Map(sharesOf(recipe));
  const present = recipe.roles.filter((role) => roles.includes(role.name) && role.population > 0);
  return present.length > 0 && present.every((role) => shares.get(role.name) === role.population);
};

/** The model's `traitors`, and the schemas and values of the parameters that it adds. */
export const confinementOf = (recipe: Recipe) => {
  const shares = sharesOf(recipe).map(([role, count]) => ({ role, count, name: `in ${role}` }));
  const traitors: NonNullable<Model["traitors"]> =
    shares.length === 0
      ? "traitors"
      : Object.fromEntries(shares.map(({ role, name }) => [role, name]));
  return {
    traitors,
    fields: Object.fromEntries(shares.map(({ name }) => [name, int(0, 4)])),
    parameters: Object.fromEntries(shares.map(({ name, count }) => [name, count])),
  };
};

/** Whether the model lets nodes of these roles, one entry for each node, be all the traitors. */
export const isCoalition = (
  { traitors }: Model,
  parameters: object,
  roles: readonly string[],
): boolean => {
  const valueOf = (name?: string): number =>
    name === undefined ? 0 : Number(Object(parameters)[name]);
  if (typeof traitors !== "object") return roles.length === valueOf(traitors);
  return [...roles, ...Object.keys(traitors)].every(
    (role) => roles.filter((other) => other === role).length === valueOf(traitors[role]),
  );
};

/** The number of traitors over all roles. */
export const traitorsIn = ({ traitors = {} }: Model, parameters: object): number =>
  (typeof traitors === "string" ? [traitors] : Object.values(traitors)).reduce(
    (sum, name) => sum + Number(Object(parameters)[name]),
    0,
  );
