/** Makes `performance` and `node:perf_hooks` use virtual time in hosts. */
import hooks, { performance, PerformanceObserver, type RecordableHistogram } from "node:perf_hooks";
import { currentIncarnation, within } from "../kernel/context.ts";
import type { Patches, Real } from "../kernel/patch.ts";
import type { Incarnation } from "../kernel/interfaces.ts";
import { unsupportedFeature } from "../kernel/refusal-reason.ts";
import { uptimeOf } from "./clock.ts";
import { MILESTONES, patchUserTiming } from "./user-timing.ts";

type Usage = { readonly idle: number };

/** Replaces `eventLoopUtilization`. Code takes no virtual time, so the loop is always idle. */
const utilization = (incarnation: Incarnation, usage?: Usage, earlier?: Usage): object => {
  const idle =
    earlier && usage ? usage.idle - earlier.idle : uptimeOf(incarnation) - (usage?.idle ?? 0);
  return { idle, active: 0, utilization: 0 };
};

const createNodeTiming = (incarnation: Incarnation): object => ({
  name: "node",
  entryType: "node",
  startTime: 0,
  get duration() {
    return uptimeOf(incarnation);
  },
  get idleTime() {
    return uptimeOf(incarnation);
  },
  ...Object.fromEntries(MILESTONES),
});

/**
 * Replaces `monitorEventLoopDelay` by a histogram that stays empty. The real function only
 * validates the options: its histogram is never enabled.
 */
const createEmptyDelayHistogram = (_: Incarnation, real: Real, options?: object): object => {
  within(null, () => real(options));
  let isEnabled = false;
  const toggleTo = (value: boolean) => (): boolean => {
    const hasChanged = isEnabled !== value;
    isEnabled = value;
    return hasChanged;
  };
  const [enable, disable] = [toggleTo(true), toggleTo(false)];
  return Object.assign(hooks.createHistogram(), { enable, disable, [Symbol.dispose]: disable });
};

/** For each histogram, the time of a process's latest call of `recordDelta`. */
const createDeltaStarts = (): WeakMap<object, number> => new WeakMap();

function recordDelta(this: RecordableHistogram, incarnation: Incarnation): void {
  const starts = incarnation.extension(createDeltaStarts);
  const [start, now] = [starts.get(this), uptimeOf(incarnation)];
  starts.set(this, now);
  if (start !== undefined) this.record(Math.max(1, Math.round((now - start) * 1e6)));
}

/**
 * Replaces `PerformanceObserver.observe`. Observing `gc`, as metrics libraries do, is accepted and
 * never reports an entry. Any other entry type ends the search as not simulated.
 */
const observe = (
  incarnation: Incarnation,
  options?: { type?: string; entryTypes?: string[] },
): void => {
  const type = (options?.entryTypes ?? [options?.type]).find((entryType) => entryType !== "gc");
  if (type !== undefined)
    incarnation.refuse(unsupportedFeature(`a PerformanceObserver of "${type}" is not simulated`));
};

const TIMERIFY = unsupportedFeature("performance.timerify is not simulated");

/** Allows a window that slides by counts. One that slides by time reads the real clock natively. */
const createWindowHistogram = (
  incarnation: Incarnation,
  real: Real,
  options?: { chunkDuration?: number },
): unknown =>
  options?.chunkDuration === undefined
    ? real(options)
    : incarnation.refuse(unsupportedFeature("a histogram with a chunkDuration is not simulated"));

/**
 * Gets the prototype of histograms from a small instance, since Node does not export their class.
 */
const histogramPrototype = (): object =>
  Object.getPrototypeOf(hooks.createHistogram({ highest: 2, figures: 1 }));

export const patchPerformance = (patches: Patches): void => {
  const { timeOrigin } = performance;
  patches.accessor(performance, "timeOrigin", {
    get: () => currentIncarnation()?.started.wall ?? timeOrigin,
  });
  patches.method(performance, "now", uptimeOf);

  patchUserTiming(patches);

  const { nodeTiming } = performance;
  patches.accessor(performance, "nodeTiming", {
    get: () => currentIncarnation()?.extension(createNodeTiming) ?? nodeTiming,
  });
  patches.method(performance, "markResourceTiming", () => {});
  for (const target of [performance, hooks]) {
    patches.method(target, "eventLoopUtilization", utilization);
    patches.refuseCalls(target, ["timerify"], TIMERIFY);
  }
  if ("createSlidingWindowHistogram" in hooks)
    patches.wrap(hooks, "createSlidingWindowHistogram", createWindowHistogram);
  patches.wrap(hooks, "monitorEventLoopDelay", createEmptyDelayHistogram);
  patches.method(histogramPrototype(), "recordDelta", recordDelta);
  patches.method(PerformanceObserver.prototype, "observe", observe);
};
