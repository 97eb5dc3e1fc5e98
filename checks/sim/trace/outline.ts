/**
 * Decides which entries of a simulated run's log become which steps of its trace. A log has an
 * entry for every callback, which is too much to read. So immediates (callbacks such as those of
 * `setImmediate`) are merged into earlier steps of their host, the entries after the violation are
 * dropped, and a very long trace loses most of its middle.
 */
import { isInjectedEvent } from "../../results/constants.ts";
import type { Deviation } from "../kernel/choices.ts";
import type { RunLogEntry, RunLog } from "../kernel/log.ts";
import { siteWords, traitsOf } from "./deviation-text.ts";
import type { Recording } from "./recording.ts";

/**
 * How many steps of a very long trace are shown: the `first` steps, the `last` steps, and up to
 * `notable` steps in between that have something to show, such as a note or a changed variable.
 * Steps with faults, delays and marks are always shown.
 */
const KEPT = { first: 200, notable: 800, last: 1_000 };

/** The indices of the log entries, all of one host, that form a step. The first gives its text. */
type Group = readonly [number, ...number[]];

/**
 * Says how a simulated run's log, which has an entry for every callback, is condensed into the
 * steps of the trace that users see. It refers to log entries by index.
 */
export interface Outline {
  /** The log up to the violation. */
  readonly entries: readonly RunLogEntry[];
  /**
   * The steps that the trace shows. `group` has the indices of the log entries merged into the
   * step. `skipped` counts the steps omitted just before it, to shorten a very long trace.
   */
  readonly steps: readonly { readonly group: Group; readonly skipped: number }[];
  /** Maps the index of each log entry that the trace keeps to its step number, counted from 1. */
  readonly numbers: ReadonlyMap<number, number>;
  /**
   * Maps the index of a log entry to descriptions of the deviations from the fault-free run, such
   * as delays, that take effect in that entry.
   */
  readonly remarks: ReadonlyMap<number, readonly string[]>;
  /**
   * The indices of the log entries that show a violation found after the run: the starts and ends
   * of the client calls that violate a consistency guarantee, or the printing of a line that the
   * model rejects.
   */
  readonly conflicting: readonly number[];
}

export const outlineOf = (recording: Recording): Outline => {
  const { stage, log, observed, met, positions } = recording;
  const { remarks, delayed } = remarksOf(log);
  const witnessing = new Set(met.values());
  const isEssential = (at: number): boolean =>
    remarks.has(at) || isFaultOrRecovery(log.entries[at]!) || log.entries[at]!.marks.length > 0;
  const isNotable = (at: number): boolean =>
    isEssential(at) ||
    observed.has(at) ||
    witnessing.has(at) ||
    notesOf(log.entries[at]!).length > 0;

  const conflicting = (stage.history.result?.conflict ?? []).flatMap(({ start, end }) =>
    [start, end ?? start].map((position) => positions[position] ?? log.entries.length - 1),
  );
  const { failingEntry } = stage.logs;
  if (failingEntry !== undefined) conflicting.push(failingEntry);

  // A violation in the clients' history or the hosts' output is found only after the run has ended,
  // so the rest of the run may be irrelevant. Cut the trace after the violation's last event, or
  // after the last delay, reordering or fault if that is later.
  const lastDeviating = log.entries.findLastIndex(
    ({ kind }, at) => remarks.has(at) || isInjectedEvent(kind),
  );
  const end = conflicting.length === 0 ? Infinity : Math.max(lastDeviating, ...conflicting);
  const entries = log.entries.slice(0, end + 1);

  const groups = foldIntoSteps(entries, isNotable, (at) => delayed.has(at));
  const steps = keptOf(groups, isNotable, isEssential).map((index, at, kept) => ({
    group: groups[index]!,
    skipped: index - (kept[at - 1] ?? -1) - 1,
  }));
  const numbers = new Map(steps.flatMap(({ group }, at) => group.map((entry) => [entry, at + 1])));
  return { entries, steps, numbers, remarks, conflicting };
};

/**
 * Whether a log entry is a host's start, a fault, or the end of a fault. The last two are
 * recognised by their null `origin`: the simulator injects them, and no step of a host causes them.
 */
const isFaultOrRecovery = ({ kind, origin }: RunLogEntry): boolean =>
  origin === null || kind === "start";

/**
 * The indices of the steps that the trace keeps: all of them, unless there are more than `KEPT`.
 */
const keptOf = (
  groups: readonly Group[],
  isNotable: (at: number) => boolean,
  isEssential: (at: number) => boolean,
): readonly number[] => {
  const indices = [...groups.keys()];
  if (groups.length <= KEPT.first + KEPT.notable + KEPT.last) return indices;

  const middle = indices.slice(KEPT.first, -KEPT.last);
  const notable = new Set(middle.filter((at) => groups[at]!.some(isNotable)).slice(-KEPT.notable));
  const keptMiddle = middle.filter((at) => notable.has(at) || groups[at]!.some(isEssential));
  return [...indices.slice(0, KEPT.first), ...keptMiddle, ...indices.slice(-KEPT.last)];
};

/**
 * Finds the log entry in which each deviation from the fault-free run, such as a delay, takes
 * effect. Returns the descriptions of the deviations by entry index (`remarks`), and the indices of
 * the entries that were `delayed`.
 */
const remarksOf = (log: RunLog) => {
  const { entries, sendings, affected } = log;
  const remarks = new Map<number, readonly string[]>();
  const delayed = new Set<number>();
  // The timeline of a run with marks omits most arrivals, so there a remark quotes its message.
  const hasMarks = entries.some(({ marks }) => marks.length > 0);

  const place = (deviation: Deviation, chosenAt: number): void => {
    const [word, host] = siteWords(deviation);
    const { shownAt, text } = traitsOf(deviation);
    if (shownAt === "own entry") return;

    const moved = shownAt === "moved event" ? affected.get(deviation) : undefined;
    // A replay may plan a stall at a place that no goroutine reaches.
    if (word === "stall" && moved === undefined) return;
    const later = entries.findIndex((entry, at) =>
      shownAt === "next step" ? at > chosenAt && entry.host === host : entry.origin === moved,
    );
    const sending = sendings.find(({ origin }) => later < 0 && origin === moved);
    const arrival = hasMarks && moved !== undefined ? entries[later] : undefined;
    const quote = arrival?.from ? `from ${arrival.from}, ${arrival.label}` : sending?.label();
    const at = later < 0 ? chosenAt : later;
    delayed.add(later);
    const isAboutMessage = quote !== undefined && word !== "lie" && word !== "stall";
    const remark = isAboutMessage ? `${text}: ${quote}` : text;
    remarks.set(at, [...(remarks.get(at) ?? []), remark]);
  };

  for (const [at, { deviations }] of [log, ...entries].entries())
    for (const deviation of deviations) place(deviation, at - 1);
  return { remarks, delayed };
};

/**
 * Groups a run's log entries, one per callback, into fewer steps for the trace. A callback such as
 * that of `setImmediate` joins its host's latest step, and a disk call's callback joins the step of
 * that call. A real database server's work on a request stays a separate step.
 *
 * Joining a step moves an entry ahead of the steps in between, which must not mislead. So an entry
 * for which `isNotable` holds may move ahead of disk calls only. An entry with `notes`, such as
 * printed output, may not move ahead of any step.
 * @param isNotable whether the trace shows something for an entry, such as a changed variable.
 * @param isDelayed whether the search has delayed an entry, which is then a step of its own.
 */
const foldIntoSteps = (
  entries: readonly RunLogEntry[],
  isNotable: (at: number) => boolean,
  isDelayed: (at: number) => boolean,
): readonly Group[] => {
  const groups: [number, ...number[]][] = [];
  const groupOf: number[] = [];
  /** For each host, the index of its latest step. A fault of the host clears it. */
  const latest = new Map<string | null, number>();
  /**
   * A log entry with a visible effect, such as a changed variable, may be merged only into the
   * trace step with this index or a later one. Otherwise the trace would show effects out of order.
   */
  let barrier = 0;

  for (const [at, entry] of entries.entries()) {
    const { kind, host, origin, notes } = entry;
    const hostStep =
      kind === "immediate" && origin?.request === undefined ? latest.get(host) : undefined;
    const group =
      hostStep !== undefined && isDiskCallback(entries, entry) ? groupOf[origin!.cause] : hostStep;
    const mustStayInPlace = notes.length > 0 || at === entries.length - 1;
    const earliest = mustStayInPlace ? groups.length - 1 : isNotable(at) ? barrier : 0;
    const joins = group !== undefined && group >= earliest && !isDelayed(at);

    if (joins) groups[group]!.push(at);
    else groups.push([at]);
    groupOf.push(joins ? group : groups.length - 1);

    if (isNotable(at) || (!joins && kind !== "disk")) barrier = Math.max(barrier, groupOf[at]!);
    if (origin === null) latest.delete(host);
    else if (!joins) latest.set(host, groups.length - 1);
  }
  return groups;
};

/** Whether an entry is the callback of a disk call. */
export const isDiskCallback = (
  entries: readonly RunLogEntry[],
  { kind, origin }: RunLogEntry,
): boolean => kind === "immediate" && entries[origin?.cause ?? -1]?.kind === "disk";

/**
 * The notes to show below a step. A disk call has none: its notes hold its result, which is shown
 * in the step's text.
 */
export const notesOf = ({ kind, notes }: RunLogEntry): readonly string[] =>
  kind === "disk" ? [] : notes;
