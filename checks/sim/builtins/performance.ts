/**
 * Makes `performance` and `node:perf_hooks` use virtual time in hosts. Each simulated process has
 * its own timeline of marks and measures.
 */
import hooks, { performance, PerformanceObserver } from "node:perf_hooks";
import { currentIncarnation } from "../kernel/context.ts";
import type { Patches, Real } from "../kernel/patch.ts";
import type { Incarnation } from "../kernel/interfaces.ts";
import { unsupportedFeature } from "../kernel/refusal-reason.ts";
import { uptimeOf } from "./clock.ts";

type EntryType = "mark" | "measure";

class Entry {
  readonly name: string;
  readonly entryType: EntryType;
  readonly startTime: number;
  readonly duration: number;
  readonly detail: unknown;

  constructor(name: unknown, type: EntryType, start: number, end: number, detail: unknown) {
    this.name = String(name);
    this.entryType = type;
    this.startTime = start;
    this.duration = end - start;
    this.detail = structuredClone(detail ?? null);
  }

  toJSON(): object {
    return Object.fromEntries(Object.entries(this));
  }
}

/** The start or end of a `performance.measure`: a time in ms, or the name of a mark. */
type Moment = number | string | undefined;

interface Span {
  readonly start?: Moment;
  readonly end?: Moment;
  readonly duration?: number;
  readonly detail?: unknown;
}

const createTimeline = (): Set<Entry> => new Set();

const entriesOf = (incarnation: Incarnation, name?: string, type?: string): Entry[] =>
  [...incarnation.extension(createTimeline)].filter(
    (entry) => entry.name === (name ?? entry.name) && entry.entryType === (type ?? entry.entryType),
  );

const sortedEntries = (incarnation: Incarnation, name?: string, type?: string): Entry[] =>
  entriesOf(incarnation, name, type).toSorted((left, right) => left.startTime - right.startTime);

const clearMethodFor = (type: string) => (incarnation: Incarnation, name?: string) => {
  for (const entry of entriesOf(incarnation, name, type))
    incarnation.extension(createTimeline).delete(entry);
};

const timeOf = (incarnation: Incarnation, moment: Moment): number | undefined => {
  if (typeof moment !== "string") return moment;
  const mark = entriesOf(incarnation, moment, "mark").at(-1);
  if (mark !== undefined) return mark.startTime;
  throw new DOMException(`The "${moment}" performance mark has not been set`, "SyntaxError");
};

const record = (incarnation: Incarnation, entry: Entry): Entry => {
  incarnation.extension(createTimeline).add(entry);
  return entry;
};

const mark = (incarnation: Incarnation, name: string, options?: Partial<Entry>): Entry => {
  const time = options?.startTime ?? uptimeOf(incarnation);
  return record(incarnation, new Entry(name, "mark", time, time, options?.detail));
};

const measure = (incarnation: Incarnation, name: string, from?: Span | string, to?: string) => {
  const span: Span = typeof from === "object" ? { end: to, ...from } : { start: from, end: to };
  const { duration, detail } = span;
  const start = timeOf(incarnation, span.start);
  const isByDuration = start !== undefined && duration !== undefined;
  const end =
    timeOf(incarnation, span.end) ?? (isByDuration ? start + duration : uptimeOf(incarnation));
  const startTime = start ?? end - (duration ?? end);
  return record(incarnation, new Entry(name, "measure", startTime, end, detail));
};

type Usage = { readonly idle: number };

/** Replaces `eventLoopUtilization`. Code takes no virtual time, so the loop is always idle. */
const utilization = (incarnation: Incarnation, usage?: Usage, earlier?: Usage): object => {
  const idle =
    earlier && usage ? usage.idle - earlier.idle : uptimeOf(incarnation) - (usage?.idle ?? 0);
  return { idle, active: 0, utilization: 0 };
};

const createEmptyDelayHistogram = (): object =>
  Object.assign(hooks.createHistogram(), { enable: () => true, disable: () => true });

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

export const patchPerformance = (patches: Patches): void => {
  const { timeOrigin } = performance;
  patches.accessor(performance, "timeOrigin", {
    get: () => currentIncarnation()?.started.wall ?? timeOrigin,
  });
  patches.method(performance, "now", uptimeOf);

  patches.method(performance, "mark", mark);
  patches.method(performance, "measure", measure);
  patches.method(performance, "clearMarks", clearMethodFor("mark"));
  patches.method(performance, "clearMeasures", clearMethodFor("measure"));
  patches.method(performance, "getEntries", (incarnation) => sortedEntries(incarnation));
  patches.method(performance, "getEntriesByName", sortedEntries);
  patches.method(performance, "getEntriesByType", (incarnation, type: string) =>
    sortedEntries(incarnation, undefined, type),
  );

  patches.method(performance, "markResourceTiming", () => {});
  for (const target of [performance, hooks]) {
    patches.method(target, "eventLoopUtilization", utilization);
    patches.refuseCalls(target, ["timerify"], TIMERIFY);
  }
  if ("createSlidingWindowHistogram" in hooks)
    patches.wrap(hooks, "createSlidingWindowHistogram", createWindowHistogram);
  patches.method(hooks, "monitorEventLoopDelay", createEmptyDelayHistogram);
  patches.method(PerformanceObserver.prototype, "observe", observe);
};
