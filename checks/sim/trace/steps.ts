/** Converts a group of entries of the log to a step of a trace. */
import { truncated } from "../../base/text.ts";
import type { ActionKind, WorldEvent } from "../../results/constants.ts";
import type { Message } from "../../results/trace.ts";
import type { WorldStep } from "../../results/world-report.ts";
import type { Entry, RunLog, Sending } from "../kernel/log.ts";
import { isAnswer, notesOf } from "./outline.ts";
import { placeOf } from "./places.ts";
import { placeOfRequest } from "./request-places.ts";

const MAX_TEXT = 300;
const MAX_NOTES = 50;

/** The nearest action of a model. A model expresses a pause or a wrong clock as a false suspicion. */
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

/** The fields of a step that do not depend on other steps. */
export const stepOf = (
  log: RunLog,
  group: readonly number[],
): Omit<WorldStep, "sends" | "cause" | "deviations"> => {
  const { entries } = log;
  const first = entries[group[0]!]!;
  const { kind, host, from, time, side, label } = first;
  const notes = group.flatMap((at) => notesOf(entries[at]!));
  const more = notes.length - MAX_NOTES;
  return {
    action: kind === "start" && label === "restarts" ? "restart" : ACTIONS[kind],
    event: kind,
    time,
    text: shortened(textOf(entries, first)),
    node: host,
    from,
    message: first.origin === null ? null : { tag: shortened(label), payload: {} },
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
    notes: [...notes.slice(0, MAX_NOTES).map(shortened), ...(more > 0 ? [`… ${more} more`] : [])],
  };
};

export const sentMessageOf = ({ from, to, label }: Sending): Message => ({
  from,
  to,
  tag: shortened(label()),
  payload: {},
});

const shortened = (text: string): string => truncated(text, MAX_TEXT);

const textOf = (entries: readonly Entry[], entry: Entry): string => {
  const { kind, host, from, label, origin, notes } = entry;
  if (kind === "disk") return [`${host}: ${label}`, ...notes].join(": ");
  if (isAnswer(entries, entry)) return `${host} continues after ${label}`;
  if (kind === "message") return `${from} → ${host}: ${label}`;
  if (kind === "immediate" && label === "immediate") return `${host} continues`;
  return kind === "start" || origin === null
    ? `${host ?? "the network"} ${label}`
    : `${host}: ${label}`;
};

/**
 * Some events are scheduled by no code of the host. A response then has the place of its request, and
 * a restart or an interval that of its first occurrence.
 */
const sourceOf = (entries: readonly Entry[], entry: Entry): string | null => {
  const { kind, host, origin } = entry;
  const cause = entries[origin?.cause ?? -1];
  const own = placeOfEntry(entry);
  if (own !== null) return own;
  if (kind === "message") return cause?.from === host ? placeOfEntry(cause) : null;
  if (kind === "timer") return placeOfEntry(firstTick(entries, entry));
  return kind === "start"
    ? placeOfEntry(entries.find((one) => one.host === host && one.kind === kind))
    : null;
};

const placeOfEntry = (entry: Entry | undefined): string | null =>
  placeOf(entry?.origin?.stack ?? null);

/** Saves walking back through all ticks of an interval for each of them. */
const firstTicks = new WeakMap<Entry, Entry>();

const firstTick = (entries: readonly Entry[], tick: Entry): Entry => {
  let first = tick;
  for (;;) {
    const cause = entries[first.origin?.cause ?? -1];
    if (cause?.label !== tick.label) break;
    first = firstTicks.get(cause) ?? cause;
  }
  firstTicks.set(tick, first);
  return first;
};
