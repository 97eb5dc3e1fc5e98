/**
 * Chooses the method of a check, and sizes up the Byzantine adversary. The usual method is a search
 * of all states. Models in synchronous rounds have two more: composition, which combines results
 * for the recursive calls of a protocol, and abstraction, which over-approximates the runs.
 */
import type { Model } from "../../../models/language/protocol.ts";
import { InvalidModel, UsageError, attempt } from "../../base/errors.ts";
import { grouped } from "../../base/text.ts";
import { orNull } from "../../base/values.ts";
import { whyNotAbstractable } from "../../engine/abstraction/abstraction.ts";
import {
  hasLongRuns,
  LONG_RUNS,
  recursionOf,
  whyNotComposable,
  rolesOf,
  MAX_LIEUTENANTS,
} from "../../engine/composition/recursion.ts";
import {
  messagesPerLieutenant,
  strategiesOf as strategiesOfRecursion,
} from "../../engine/composition/strategy-counts.ts";
import { initialOutcomes } from "../../model/initial.ts";
import { type Choice, type Instance, instanceOf } from "../../model/instance.ts";
import type { CheckOptions } from "../../results/check-options.ts";
import type { CheckReport, Method } from "../../results/report.ts";
import { countCoalitions, excessOfCoalitions } from "../../semantics/adversary/coalitions.ts";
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

/**
 * The most combinations of initial states for which a synchronous model with traitors is searched.
 * Counting the adversary's strategies runs each combination once before the search.
 */
const MAX_STARTS = 200_000;

export type MethodChoice = Pick<CheckReport, "method" | "adversary" | "skipped">;

/**
 * If messages are signed and there are more possible sets of traitors than this, checking an
 * over-approximation of the runs (the method `abstraction`) is faster than searching all states.
 */
const MAX_SEARCHED_COALITIONS = 10;

/**
 * Returns the option `method` that gives a verdict soonest, for a caller that needs no state
 * counts. Returns no option if the default method is fastest, or if the check will report an error.
 */
export const fastestMethod = (model: Model, choice: Choice): Pick<CheckOptions, "method"> => {
  const method = model.vocabulary.synchronous
    ? orNull(() => fasterThanDefault(instanceOf(model, choice)))
    : null;
  return method === null ? {} : { method };
};

export const fasterThanDefault = (instance: Instance): "composition" | "abstraction" | null => {
  if (whyNotComposable(instance) === null) {
    const { composedAbove = Infinity } = recursionOf(instance)!;
    const strategies = strategiesOf(instance)!;
    return strategies > composedAbove && !isTooLarge(instance, strategies) ? "composition" : null;
  }

  const isLarge =
    !instance.signatures.isEmpty && countCoalitions(instance) > MAX_SEARCHED_COALITIONS;
  return isLarge && whyNotAbstractable(instance) === null ? "abstraction" : null;
};

/**
 * Chooses the method of a check, and describes the adversary for the report.
 * @throws UsageError if the model does not support the requested method.
 */
export const chooseCheckMethod = (
  instance: Instance,
  requested: Method | undefined,
): MethodChoice => {
  const { traitors, confinement } = instance;
  const refusal = whyNotComposable(instance);
  if (requested === "composition" && refusal !== null)
    throw new UsageError(`method composition: ${refusal}`);
  if (requested === "abstraction" && whyNotAbstractable(instance) !== null)
    throw new UsageError(`method abstraction: ${whyNotAbstractable(instance)}`);

  const excess = traitors === 0 ? null : whyTooLargeToSearch(instance);
  const isCounted = excess === null || recursionOf(instance) !== null;
  const strategies = traitors === 0 ? 1 : isCounted ? strategiesOf(instance) : null;
  const method =
    requested ?? (refusal === null && isTooLarge(instance, strategies) ? "composition" : "search");
  if (traitors === 0) return { method, adversary: null };

  const skipped = method !== "composition" && excess !== null && { skipped: excess };
  const menu = skipped ? null : menuOf(instance, method);
  const coalitions = countCoalitions(instance);
  const confined = confinement && { roles: confinedRoles(instance, confinement) };
  const flaws = instance.signatures.flaws.map(({ text }) => text);
  const flawed = flaws.length > 0 && { flaws };
  const adversary = { traitors, coalitions, menu, strategies, ...confined, ...flawed };
  return { method, adversary, ...skipped };
};

const menuOf = (instance: Instance, method: Method): number | null =>
  method === "composition" ? recursionOf(instance)!.orders.length : largestMenu(instance);

/**
 * Explains why an instance with traitors is too large even to start a search; null if it is not.
 */
const whyTooLargeToSearch = (instance: Instance): string | null => {
  const { model, inRounds } = instance;
  if (recursionOf(instance) !== null && hasLongRuns(rolesOf(instance)))
    return `${LONG_RUNS}, too many to search`;

  const choices = inRounds ? initialOutcomes(instance) : [];
  const excess =
    choices.reduce((starts, { length }) => starts * length, 1) > MAX_STARTS
      ? `the nodes can start in more than ${grouped(MAX_STARTS)} ways, too many to try each`
      : excessOfCoalitions(instance);

  const isOrdered = Object.values(model.vocabulary.roles).some(({ ordered }) => ordered);
  if (excess === null || model.thresholds === undefined || isOrdered) return excess;
  return `${excess}; strategos prove covers all sizes of a model with thresholds`;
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
  const messages = messagesPerLieutenant(lieutenants.length, relays) * lieutenants.length;
  if ((strategies ?? Infinity) > MAX_SEARCHED_STRATEGIES || messages > MAX_MESSAGES) return true;
  if (instance.traitors === 0) return false;
  if (lieutenants.length > MAX_LIEUTENANTS) return true;

  const menu = attempt(() => largestMenu(instance));
  return menu instanceof InvalidModel || (menu ?? 0) > MAX_MENU_SIZE;
};

/**
 * Whether adversary strategies can be counted in advance, to estimate the cost of a search. In
 * asynchronous models, or with signatures, a traitor's options depend on the run so far.
 */
const hasCountedStrategies = ({ inRounds, signatures }: Instance): boolean =>
  inRounds && signatures.isEmpty;

/**
 * Whether traitors can behave in too many ways (strategies) for a search: more than `limit`, or
 * more than any search can try. If a model's runs never end, its number of strategies is null,
 * which is treated as infinite.
 */
export const exceedsStrategies = (instance: Instance, choice: MethodChoice, limit: number) => {
  const { strategies = 0 } = hasCountedStrategies(instance) ? (choice.adversary ?? {}) : {};
  return choice.skipped !== undefined || (strategies ?? Infinity) > limit;
};

/**
 * Counts the ways in which traitors can behave; null if they cannot be counted. A recursive
 * protocol such as Oral Messages has a formula. For other models, the count is derived from a run
 * without traitors.
 */
const strategiesOf = (instance: Instance): number | null => {
  const recursion = recursionOf(instance);
  if (recursion === null) {
    // The result is unused: the call throws if a traitor can choose among infinitely many messages.
    largestMenu(instance);
    return hasCountedStrategies(instance) ? strategiesOfRun(instance) : null;
  }

  const roles = rolesOf(instance);
  const orders = recursion.orders.length;
  return strategiesOfRecursion({ ...roles, nodes: roles.lieutenants.length + 1, orders });
};
