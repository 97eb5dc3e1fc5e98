/** Converts a group of entries of the log to a step of a trace. */
import { truncated } from "../../base/text.ts";
import type { ActionKind, WorldEvent } from "../../results/constants.ts";
import type { Message } from "../../results/trace.ts";
import type { StepDiskCall, WorldStep } from "../../results/world-report.ts";
import type { RunLogEntry, RunLog, LoggedSend } from "../kernel/log.ts";
import { isDiskCallback, notesOf } from "./outline.ts";
import { placeOf } from "../kernel/places.ts";
import { placeOfRequest } from "./request-places.ts";

const MAX_TEXT = 300;
const MAX_NOTES = 50;

/**
 * For each kind of simulated event, the closest kind of action in the trace format of models.
 * Models express a pause or a wrong clock as a false suspicion by a failure detector.
 */
const ACTIONS: Readonly<Record<WorldEvent, ActionKind>> = {
  start: "request",
  timer: "timer",
  immediate: "request",
  message: "deliver",
  disk: "request",
  crash: "crash",
  exit: "crash",
  "power-loss": "power-loss",
  pause: "suspect",
  resume: "request",
  partition: "partition",
  "one-way": "one-way",
  heal: "heal",
  clock: "suspect",
};

/**
 * Builds a trace step from the log entries in `group`, without `sends`, `cause` and `deviations`,
 * which the caller adds.
 */
export const stepOf = (
  log: RunLog,
  group: readonly number[],
): Omit<WorldStep, "sends" | "cause" | "deviations"> => {
  const { entries } = log;
  const first = entries[group[0]!]!;
  const { kind, host, from, time, side, label } = first;
  const notes = group.flatMap((at) => notesOf(entries[at]!));
  const fullText = shorten(label).includes("…") ? first.origin?.fullText : undefined;
  const omittedNotes = notes.length - MAX_NOTES;
  const diskCalls = diskCallsOf(group.map((at) => entries[at]!));
  const marks = group
    .flatMap((at) => entries[at]!.marks)
    .map(({ text, ...mark }) => ({ ...mark, ...(text !== undefined && { text: shorten(text) }) }));
  const segment = first.origin?.segment;

  return {
    action: kind === "start" && label === "restarts" ? "restart" : ACTIONS[kind],
    event: kind,
    time,
    text: shorten(textOf(entries, first)),
    ...(fullText !== undefined && { fullText }),
    node: host,
    from,
    message: first.origin === null ? null : { tag: shorten(label), payload: {} },
    rule: null,
    section: null,
    source: first.origin?.request
      ? placeOfRequest(log, first.origin.request)
      : sourceOf(entries, first),
    lie: false,
    round: null,
    reads: [],
    state: null,
    unsent: null,
    side,
    partners: [],
    notes: [
      ...notes.slice(0, MAX_NOTES).map(shorten),
      ...(omittedNotes > 0 ? [`… ${omittedNotes} more`] : []),
    ],
    ...(marks.length > 0 && { marks }),
    ...(diskCalls.length > 0 && { diskCalls }),
    ...(segment !== undefined && { segment }),
  };
};

/** Joins the disk calls of a step's entries, except for those whose notes the step omits. */
const diskCallsOf = (entries: readonly RunLogEntry[]): readonly StepDiskCall[] => {
  const calls: StepDiskCall[] = [];
  let earlierNotes = 0;
  for (const entry of entries) {
    const noteCount = notesOf(entry).length;
    for (const { paths, isChange, note } of entry.diskCalls) {
      const call = { paths: paths.map(shorten), isChange };
      if (note === undefined || noteCount === 0) calls.push(call);
      else if (earlierNotes + note < MAX_NOTES) calls.push({ ...call, note: earlierNotes + note });
    }
    earlierNotes += noteCount;
  }
  return calls;
};

export const sentMessageOf = ({ from, to, label }: LoggedSend): Message => ({
  from,
  to,
  tag: shorten(label()),
  payload: {},
});

const shorten = (text: string): string => truncated(text, MAX_TEXT);

const textOf = (entries: readonly RunLogEntry[], entry: RunLogEntry): string => {
  const { kind, host, from, label, origin, notes } = entry;
  if (kind === "disk") return [`${host}: ${label}`, ...notes].join(": ");
  if (isDiskCallback(entries, entry)) return `${host} continues after ${label}`;
  if (kind === "message") return `${from} → ${host}: ${label}`;
  if (kind === "immediate" && label === "immediate") return `${host} continues`;
  return kind === "start" || origin === null
    ? `${host ?? "the network"} ${label}`
    : `${host}: ${label}`;
};

/**
 * The source line that scheduled an event. If its stack trace shows none, a response gets the line
 * of its request, and a restart or an interval's tick gets the line of its first occurrence.
 */
const sourceOf = (entries: readonly RunLogEntry[], entry: RunLogEntry): string | null => {
  const { kind, host, origin } = entry;
  const cause = entries[origin?.cause ?? -1];
  const place = placeOfEntry(entry);
  if (place !== null) return place;

  if (kind === "message") return cause?.from === host ? placeOfEntry(cause) : null;
  if (kind === "timer") return placeOfEntry(firstTick(entries, entry));
  return kind === "start"
    ? placeOfEntry(entries.find((other) => other.host === host && other.kind === kind))
    : null;
};

const placeOfEntry = (entry: RunLogEntry | undefined): string | null =>
  placeOf(entry?.origin?.stack ?? null);

/** Maps each tick of an interval to its first tick. Walking back each time would be quadratic. */
const firstTicks = new WeakMap<RunLogEntry, RunLogEntry>();

const firstTick = (entries: readonly RunLogEntry[], tick: RunLogEntry): RunLogEntry => {
  let first = tick;
  for (;;) {
    const cause = entries[first.origin?.cause ?? -1];
    if (cause?.label !== tick.label) break;
    first = firstTicks.get(cause) ?? cause;
  }
  firstTicks.set(tick, first);
  return first;
};
