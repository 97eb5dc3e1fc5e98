/**
 * A search stops time for a due timer even if its limit is used up, so that all its runs are real.
 * The runs that this cuts off are searched afterwards. In those the timer stays overdue, which can
 * itself cause a violation, as when heartbeats cease; so a violation is confirmed without the limit.
 */
import { host } from "../../../base/host/host.ts";
import { listed } from "../../../base/text.ts";
import { limitEndsRunsText } from "../../../engine/reductions/assumptions.ts";
import type { Tables } from "../../../engine/states/tables.ts";
import { retimed, type Instance } from "../../../model/instance.ts";
import { declaredName } from "../../../model/instance/for-each.ts";
import type { TimeOverrides } from "../../../model/instance/time.ts";
import { isTerminal } from "../../../model/properties/checked-property.ts";
import type { Fallback } from "../../../results/report.ts";
import { asUndecided, optionsAfter, searchAgain, afterFallback } from "../second-search.ts";
import type { CheckTask, PartialReport } from "../task.ts";

/** The timers that may have stopped time in a search, since their limits were used up. */
export const stoppingTimers = ({ instance, time, environment }: Tables): readonly string[] => {
  if (instance.timing.overdue === true) return [];
  const due = time.dueLimits();
  const states = Array.from({ length: environment.size }, (_, id) => environment.value(id));
  return instance.budgets.pools.flatMap(({ unusedName }, pool) =>
    due.has(pool) && states.some(({ left }) => left[pool] === 0) ? [unusedName] : [],
  );
};

/** `isSettled` tells whether a second search was conclusive. It has then verified dense time too. */
export const verifyTimerLimits = async (
  first: PartialReport,
  task: CheckTask,
  timers: readonly string[],
): Promise<{ readonly result: PartialReport; readonly isSettled: boolean }> => {
  const { instance } = task;
  const since = host.now();
  const assumption = limitEndsRunsText(timers.join(" or "));
  const isAssumed = ({ assumptions = [] }: PartialReport): boolean =>
    assumptions.some((one) => one.startsWith(assumption));
  const again = (timing: TimeOverrides, reason: string): Promise<PartialReport> => {
    const spent = { ...first, seconds: (first.seconds ?? 0) + host.now() - since };
    const fallback = fallbackOf(reason);
    const second = { instance: retimed(instance, timing), fallback, assumption };
    return searchAgain(spent, second, task);
  };
  let result = await again({ overdue: true }, overdueText(timers));
  if (isNew(result, first)) {
    const unlimited = [...(instance.timing.unlimited ?? []), ...timers];
    const confirmed = await again({ unlimited }, `${listed(timers)} may fire more often`);
    const isRefuted = !isNew(confirmed, first) && !isAssumed(confirmed);
    if (isRefuted || !isBystander(instance, timers, result)) result = confirmed;
  }
  return {
    result,
    isSettled: isNew(result, first) || (!isAssumed(result) && first.verdict !== "violated"),
  };
};

/**
 * Where a used-up limit stops time, a run seems to end, which can violate `atQuiescence` or
 * `noDeadlock`, or leave liveness undecided. Returns the pass that time going on gives; else null.
 */
export const passBeyondLimits = async (
  first: PartialReport,
  { instance, properties, options, recheck }: CheckTask,
  timers: readonly string[],
): Promise<PartialReport | null> => {
  const violated = properties.find(({ name }) => name === first.property);
  const isAtEnd = violated !== undefined && isTerminal(violated);
  if (options.from !== undefined || !(isAtEnd || first.verdict === "vacuous")) return null;
  const overdue = retimed(instance, { overdue: true });
  const second = await recheck(overdue, optionsAfter(first, options)).catch(asUndecided);
  if (second.verdict !== "holds-within-bounds") return null;
  return afterFallback(fallbackOf(overdueText(timers)), first.seconds ?? 0, second);
};

const fallbackOf = (reason: string): Fallback => ({ reduction: "limits", property: null, reason });

const overdueText = (timers: readonly string[]): string =>
  `${listed(timers)} may stay overdue once it is used up`;

const isNew = (result: PartialReport, first: PartialReport): boolean =>
  result.verdict === "violated" && first.verdict !== "violated";

/** Whether the roles with these timers have no part in a violation, so that it is real unless refuted. */
const isBystander = (
  { model, nodes }: Instance,
  timers: readonly string[],
  { property, counterexample }: PartialReport,
): boolean => {
  const { kind, observation } = model.properties[declaredName(model, property!)]!;
  const owners = nodes.filter(({ inputs }) => inputs.some(({ tag }) => timers.includes(tag)));
  const isOwner = (name: string | null): boolean => owners.some(({ id }) => id === name);
  const isObserved = (role: string): boolean =>
    observation[role] !== undefined ||
    (observation["history"] !== undefined && model.history?.record[role] !== undefined);
  return (
    ["always", "alwaysStep", "sometimes"].includes(kind) &&
    !owners.some(({ role }) => isObserved(role)) &&
    counterexample!.steps.every(({ action, node, sends, partners }) =>
      action === "joint"
        ? !isOwner(node) && !partners.some((one) => isOwner(one.node))
        : !isOwner(node) || (sends.length === 0 && action !== "deliver"),
    )
  );
};
