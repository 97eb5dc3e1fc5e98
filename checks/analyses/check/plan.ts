/** Chooses between state search and compositional checking, and counts adversary strategies. */
import { InvalidModel, UsageError, attempt } from "../../base/errors.ts";
import { recursionOf, refusalOf, rolesOf } from "../../engine/composition/recursion.ts";
import {
  readsOf,
  strategiesOf as strategiesOfRecursion,
} from "../../engine/composition/strategies.ts";
import type { Instance } from "../../model/instance.ts";
import type { CheckReport, Method } from "../../results/report.ts";
import { coalitionsOf } from "../../semantics/adversary/coalitions.ts";
import { largestMenu } from "../../semantics/adversary/forgeries.ts";
import { countStrategies as strategiesOfRun } from "../../semantics/rounds/strategy-count.ts";

/** Above this many adversary strategies, compositional checking is preferred to search. */
export const MAX_SEARCHED_STRATEGIES = 2_000_000;
/**
 * Above this many messages in a traitor-free run, compositional checking is preferred to search.
 */
const MAX_MESSAGES = 2_000;
/**
 * If a traitor can choose among more messages than this for one receiver, compositional checking is
 * preferred to search.
 */
const MAX_MENU_SIZE = 200;

export type CheckPlan = Pick<CheckReport, "method" | "adversary">;

/** @throws UsageError if compositional checking is requested and the model does not support it. */
export const planCheck = (instance: Instance, chosen: Method | undefined): CheckPlan => {
  const { traitors, confinement } = instance;
  const refusal = refusalOf(instance);
  if (chosen === "composition" && refusal !== null)
    throw new UsageError(`method composition: ${refusal}`);
  const strategies = traitors === 0 ? 1 : strategiesOf(instance);
  const method =
    chosen ?? (refusal === null && isTooLarge(instance, strategies) ? "composition" : "search");
  if (traitors === 0) return { method, adversary: null };
  const menu =
    method === "search" ? largestMenu(instance) : (recursionOf(instance)?.orders.length ?? 0);
  const coalitions = coalitionsOf(instance).length;
  const confined = confinement && { roles: confinedRoles(instance, confinement) };
  const flaws = instance.signatures.flaws.map(({ text }) => text);
  const flawed = flaws.length > 0 && { flaws };
  return { method, adversary: { traitors, coalitions, menu, strategies, ...confined, ...flawed } };
};

const confinedRoles = ({ setting }: Instance, confinement: ReadonlyMap<string, number>) =>
  [...confinement].map(([role, traitors]) => ({
    role,
    traitors,
    nodes: setting.nodes[role]!.length,
  }));

/**
 * Estimates whether a state search would be too slow. Called only if compositional checking is an
 * alternative.
 */
const isTooLarge = (instance: Instance, strategies: number | null): boolean => {
  const { relays, lieutenants } = rolesOf(instance);
  const read = readsOf(lieutenants.length, relays) * lieutenants.length;
  if ((strategies ?? Infinity) > MAX_SEARCHED_STRATEGIES || read > MAX_MESSAGES) return true;
  if (instance.traitors === 0) return false;
  const menu = attempt(() => largestMenu(instance));
  return menu instanceof InvalidModel || (menu ?? 0) > MAX_MENU_SIZE;
};

/**
 * Whether adversary strategies can be counted in advance, to estimate the cost of a search. In
 * asynchronous models, or with signatures, a traitor's options depend on the run so far.
 */
const hasCountedStrategies = ({ inRounds, signatures }: Instance): boolean =>
  inRounds && signatures.isEmpty;

/** Whether there are more strategies than a limit. A null count means that runs never end. */
export const exceedsStrategies = (instance: Instance, { adversary }: CheckPlan, limit: number) => {
  const { strategies = 0 } = hasCountedStrategies(instance) ? (adversary ?? {}) : {};
  return (strategies ?? Infinity) > limit;
};

/** Counts adversary strategies: by formula for a recursive model, else along a traitor-free run. */
const strategiesOf = (instance: Instance): number | null => {
  const recursion = recursionOf(instance);
  if (recursion === null) {
    // Called to throw if the set of messages that a traitor may send is unbounded.
    largestMenu(instance);
    return hasCountedStrategies(instance) ? strategiesOfRun(instance) : null;
  }
  const roles = rolesOf(instance);
  const orders = recursion.orders.length;
  return strategiesOfRecursion({ ...roles, nodes: roles.lieutenants.length + 1, orders });
};
