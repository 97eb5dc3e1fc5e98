/**
 * Searches whether a pass in synchronous rounds depends on the order of an inbox, or of the turns.
 * The manual documents both orders, so the verdict stays a pass, but names the order that it needs.
 */
import { range } from "../../../base/collections.ts";
import { orders } from "../../../base/combinatorics.ts";
import type { Tables } from "../../../engine/states/tables.ts";
import { type Instance, withRoleOrder, withScenarioChange } from "../../../model/instance.ts";
import { isTerminal } from "../../../model/properties/checked-property.ts";
import {
  type Assumption,
  assume,
  listAssumptions,
  partlyVerified,
  withVerification,
} from "../../../results/assumptions.ts";
import { assumedBy, assuming } from "../caveats.ts";
import { asInterrupted, type InstanceResult } from "../result.ts";
import { runSecondSearch, withReachedLimit } from "../second-search.ts";
import type { CheckTask } from "../task.ts";
import { maxReadingsOf, unlessTooManyReadings } from "./reading-limit.ts";

/** Each order of the roles takes a search, so more roles than this are not reordered. */
const MAX_ROLES = 3;

export const verifyInboxOrder = (
  first: InstanceResult,
  task: CheckTask,
): Promise<InstanceResult> => {
  const assumption = assume("inbox-order");
  const instance = withScenarioChange(task.instance, { inboxOrder: "any" });
  return verifyVariant(first, task, instance, assumption, (second) =>
    withVerification(assumption, "other-inbox-order", failureOf(second)),
  );
};

/** Properties are evaluated after every turn, so they may see which role has moved first. */
export const verifyTurnOrder = async (
  first: InstanceResult,
  task: CheckTask,
  tables: Tables,
): Promise<InstanceResult> => {
  const assumption = assume("turn-order");
  const roles = rolesSeenTogether(task, tables);
  if (roles.length > MAX_ROLES) return assuming(first, assumption);

  for (const order of orders(roles).slice(1)) {
    const refuted = (second: InstanceResult) =>
      withVerification(assumption, "other-roles", order.join(", "), failureOf(second));
    const instance = withRoleOrder(task.instance, order);
    const result = await verifyVariant(first, task, instance, assumption, refuted);
    if (result !== first) return result;
  }
  return first;
};

const failureOf = ({ property, vacuity }: InstanceResult): string =>
  property === null ? vacuity.join(", and ") : `the property ${property} is violated`;

/** Lists the roles that change their state, and are observed with another such role mid-round. */
const rolesSeenTogether = ({ instance, properties }: CheckTask, { steps, copies }: Tables) => {
  const changing = new Set(
    range(steps.size)
      .filter((step) => steps.after(step) !== steps.before(step))
      .map((step) => instance.nodes[steps.node(step)]!.role),
  );
  const roles = Object.keys(instance.setting.nodes).filter(
    (role) => changing.has(role) || copies.mayHideRuns,
  );

  const conditions = [
    ...properties.filter((property) => !isTerminal(property)).map(({ definition }) => definition),
    ...(instance.scenario.within === undefined ? [] : [instance.scenario.within]),
  ];
  const groups = conditions
    .map(({ observation }) => roles.filter((role) => observation[role] !== undefined))
    .filter(({ length }) => length > 1);
  return roles.filter((role) => groups.some((group) => group.includes(role)));
};

/** Returns `first` itself if the variant passes too, and otherwise adds an assumption to it. */
const verifyVariant = async (
  first: InstanceResult,
  task: CheckTask,
  variant: Instance,
  assumption: Assumption,
  refuted: (second: InstanceResult) => Assumption,
): Promise<InstanceResult> => {
  const { verifyReductions, from } = task.options;
  if (verifyReductions === "never" || from !== undefined) return assuming(first, assumption);

  const turnLimits = { readings: maxReadingsOf(task) };
  const isAbstract = first.method === "abstraction" && variant.scenario.inboxOrder !== "any";
  const options = {
    ...task.options,
    method: isAbstract ? "abstraction" : "search",
    anyLies: true,
  } as const;
  const second = await unlessTooManyReadings(
    runSecondSearch(first, { ...variant, turnLimits }, { ...task, options }),
  );

  if (second === null) return assuming(first, partlyVerified(assumption));
  if (second instanceof Error)
    return assuming(first, withVerification(assumption, "invalid-model", second.message));
  if (second.stopped === "interrupt") return assuming(asInterrupted(first), assumption);
  if (second.verdict === "budget-exceeded")
    return assuming(first, withReachedLimit(assumption, second));
  if (second.verdict !== "holds-within-bounds") return assuming(first, refuted(second));
  const added = listAssumptions(assumedBy(second), assumedBy(first));
  return added.reduce(assuming, first);
};
