/** Gives each simulated process its own timeline of marks and measures, in virtual time. */
import hooks, { type PerformanceEntry, performance } from "node:perf_hooks";
import { withCode } from "@jsonjoy.com/fs-node-utils/lib/argErrors.js";
import { isCompound } from "../../base/values.ts";
import { currentIncarnation } from "../kernel/context.ts";
import type { Incarnation } from "../kernel/interfaces.ts";
import type { Patches } from "../kernel/patch.ts";
import { uptimeOf } from "./clock.ts";

/** The times of `performance.nodeTiming`, which also serve as marks. A host starts in no time. */
export const MILESTONES: ReadonlyMap<string, number> = new Map([
  ...["nodeStart", "v8Start", "bootstrapComplete", "environment", "loopStart"].map(
    (name) => [name, 0] as const,
  ),
  ["loopExit", -1],
]);

const { PerformanceMark, PerformanceMeasure } = hooks;

/**
 * Imitates `PerformanceMeasure`, which Node constructs only for the timeline of the real process.
 */
class Measure {
  readonly name: string;
  readonly entryType = "measure";
  readonly startTime: number;
  readonly duration: number;
  readonly detail: unknown;

  static {
    Object.setPrototypeOf(this.prototype, PerformanceMeasure.prototype);
  }

  constructor(name: string, start: number, end: number, detail: unknown) {
    this.name = name;
    this.startTime = start;
    this.duration = end - start;
    this.detail = structuredClone(detail ?? null);
  }

  toJSON(): object {
    return Object.fromEntries(Object.entries(this));
  }
}

type Entry = Pick<PerformanceEntry, "name" | "entryType" | "startTime">;

/** The start or end of a `performance.measure`: a time in ms, or the name of a mark. */
type Moment = number | string | undefined;

interface Span {
  readonly start?: Moment;
  readonly end?: Moment;
  readonly duration?: number;
  readonly detail?: unknown;
}

const createTimeline = (): Set<Entry> => new Set();
/** The time of the latest mark of each name, including marks that are not on the timeline. */
const createMarkTimes = (): Map<string, number> => new Map();

const entriesOf = (incarnation: Incarnation, name?: string, type?: string): Entry[] =>
  [...incarnation.extension(createTimeline)]
    .filter(
      (entry) =>
        entry.name === (name ?? entry.name) && entry.entryType === (type ?? entry.entryType),
    )
    .toSorted((left, right) => left.startTime - right.startTime);

const clear = (incarnation: Incarnation, name: string | undefined, type: string): void => {
  for (const entry of entriesOf(incarnation, name, type))
    incarnation.extension(createTimeline).delete(entry);
};

const clearMarks = (incarnation: Incarnation, name?: string): void => {
  clear(incarnation, name, "mark");
  if (name === undefined) incarnation.extension(createMarkTimes).clear();
  else incarnation.extension(createMarkTimes).delete(name);
};

const invalid = (message: string, code: string): Error => withCode(new TypeError(message), code);

const timeOf = (incarnation: Incarnation, moment: Moment): number | undefined => {
  if (typeof moment === "number" && moment < 0)
    throw invalid(`${moment} is not a valid timestamp`, "ERR_PERFORMANCE_INVALID_TIMESTAMP");
  if (typeof moment !== "string") return moment;
  const time = MILESTONES.get(moment) ?? incarnation.extension(createMarkTimes).get(moment);
  if (time !== undefined) return time;
  throw new DOMException(`The "${moment}" performance mark has not been set`, "SyntaxError");
};

const record = (incarnation: Incarnation, entry: Entry): Entry => {
  incarnation.extension(createTimeline).add(entry);
  return entry;
};

/** Constructs a real mark, which validates the arguments. Its default time is virtual. */
const createMark = (incarnation: Incarnation, args: unknown[], newTarget: Function): Entry => {
  const [name, options] = args;
  const isValid =
    args.length > 0 && (options === undefined || options === null || isCompound(options));
  const { startTime, detail }: { startTime?: unknown; detail?: unknown } = Object(options);
  const timed = [name, { startTime: startTime ?? uptimeOf(incarnation), detail }];
  const mark: Entry = Reflect.construct(PerformanceMark, isValid ? timed : args, newTarget);
  incarnation.extension(createMarkTimes).set(mark.name, mark.startTime);
  return mark;
};

const measure = (incarnation: Incarnation, name: unknown, from?: Span | string, to?: string) => {
  if (typeof name !== "string")
    throw invalid('The "name" argument must be of type string', "ERR_INVALID_ARG_TYPE");
  const span: Span = typeof from === "object" ? { end: to, ...from } : { start: from, end: to };
  const { duration, detail } = span;
  const start = timeOf(incarnation, span.start);
  const isByDuration = start !== undefined && duration !== undefined;
  if (isByDuration && span.end !== undefined)
    throw invalid(
      "Must not have options.start, options.end, and options.duration specified",
      "ERR_PERFORMANCE_MEASURE_INVALID_OPTIONS",
    );

  const end =
    timeOf(incarnation, span.end) ?? (isByDuration ? start + duration : uptimeOf(incarnation));
  return record(incarnation, new Measure(name, start ?? end - (duration ?? end), end, detail));
};

export const patchUserTiming = (patches: Patches): void => {
  const markClass = new Proxy(PerformanceMark, {
    construct: (real, args, newTarget) => {
      const incarnation = currentIncarnation();
      return incarnation === null
        ? Reflect.construct(real, args, newTarget)
        : createMark(incarnation, args, newTarget);
    },
  });
  for (const target of [globalThis, hooks]) patches.set(target, "PerformanceMark", markClass);
  patches.set(PerformanceMark.prototype, "constructor", markClass);

  patches.method(performance, "mark", (incarnation, ...args: unknown[]) =>
    record(incarnation, createMark(incarnation, args, PerformanceMark)),
  );
  patches.method(performance, "measure", measure);
  patches.method(performance, "clearMarks", clearMarks);
  patches.method(performance, "clearMeasures", (incarnation, name?: string) =>
    clear(incarnation, name, "measure"),
  );
  patches.method(performance, "getEntries", (incarnation) => entriesOf(incarnation));
  patches.method(performance, "getEntriesByName", entriesOf);
  patches.method(performance, "getEntriesByType", (incarnation, type: string) =>
    entriesOf(incarnation, undefined, type),
  );
};
