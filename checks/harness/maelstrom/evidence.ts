/** Picks from the journal the few messages that explain a conflict between calls. */
import type { Json } from "../../results/trace.ts";
import type { RecordedCall } from "../run/recorder.ts";
import { readJournal } from "./journal.ts";
import { shortened } from "./message.ts";
import { isClient } from "./network.ts";
import { explainedCalls, type JournalEntry, type ProgramRun } from "./report.ts";

const MAX_MESSAGES = 60;
/** Of the messages of one type on one link that carry a call's data, this many are shown. */
const MAX_REPEATS = 2;

interface Suspect {
  readonly call: RecordedCall;
  /** When its effect ended; a call without a response may have one at any time. */
  readonly until: number;
  /** Sets of values. A message that has all of one set plausibly carries the call's data. */
  readonly marks: readonly (readonly string[])[];
  readonly repeats: Map<string, number>;
  /** The replies that the picked messages with such data await, by link and `in_reply_to`. */
  readonly awaited: Set<string>;
}

export const messagesBehind = async (
  folder: string,
  conflict: readonly RecordedCall[],
): Promise<Pick<ProgramRun, "messages" | "omitted">> => {
  if (conflict.length === 0) return { messages: [], omitted: 0 };
  const end = conflict.reduce((last, call) => Math.max(last, call.completedAt ?? 0), 0);
  const suspects = conflict
    .slice(-explainedCalls(conflict.length))
    .map((call) => suspectOf(call, end));
  const nodes = new Set(suspects.map(({ call }) => call.node));
  const times: number[] = [];
  let best: { entry: JournalEntry; score: number; place: number }[] = [];
  await readJournal(folder, [suspects[0]!.call.invokedAt, end], (entry) => {
    const place = times.push(entry.sentAt);
    const values = new Set(valuesOf(entry.body));
    const score = Math.max(...suspects.map((one) => relevanceOf(entry, values, one, nodes)));
    if (score === 0 || (best.length === MAX_MESSAGES && score <= best.at(-1)!.score)) return;
    best = [...best, { entry: shortened(entry), score, place }]
      .toSorted((one, other) => other.score - one.score)
      .slice(0, MAX_MESSAGES);
  });
  const messages = best
    .toSorted((one, other) => one.entry.sentAt - other.entry.sentAt || one.place - other.place)
    .map(({ entry, score }) => ({ ...entry, relevance: score }));
  const [first = 0, last = -1] = [messages[0]?.sentAt, messages.at(-1)?.sentAt];
  const between = times.filter((time) => time >= first && time <= last).length;
  return { messages, omitted: between - messages.length };
};

const suspectOf = (call: RecordedCall, end: number): Suspect => {
  const { do: _, ...fields } = call.request;
  const isTransaction = call.request.do === "txn";
  const marks = isTransaction
    ? (fields.value as Json[][]).filter(([kind]) => kind !== "r").map((step) => step.slice(1))
    : [Object.values(fields)];
  return {
    call,
    until: call.completion?.outcome === "unknown" ? end : call.completedAt!,
    marks: [[call.client], ...marks.map(valuesOf).filter(({ length }) => length > 0)],
    repeats: new Map(),
    awaited: new Set(),
  };
};

/** Fields whose small integers would be mistaken for the data of calls. */
const BOOKKEEPING = /^(?:msg_id|in_reply_to|code|id)$|term|index|commit/i;

/** The scalars in a value, and the names of its fields, which may be keys of a store. */
const valuesOf = (value: Json): string[] => {
  const [values, stack] = [[] as string[], [value]];
  for (let next = stack.pop(); next !== undefined; next = stack.pop())
    if (Array.isArray(next)) for (const item of next) stack.push(item);
    else if (typeof next === "object" && next !== null)
      for (const [name, item] of Object.entries(next)) {
        values.push(name);
        if (typeof item !== "number" || !BOOKKEEPING.test(name)) stack.push(item);
      }
    else if (next !== null) values.push(String(next));
  return values;
};

/** 0 if the message has nothing to do with the call. */
const relevanceOf = (
  { from, to, body, sentAt, receivedAt }: JournalEntry,
  values: ReadonlySet<string>,
  { call, until, marks, repeats, awaited }: Suspect,
  nodes: ReadonlySet<string | null>,
): number => {
  if (sentAt < call.invokedAt) return 0;
  if (isClient(from) || isClient(to))
    return sentAt <= until && [from, to].includes(call.client) ? 100 : 0;
  const carries =
    awaited.delete(`${from} ${to} ${labelOf(body.in_reply_to)}`) ||
    marks.some((mark) => mark.every((value) => values.has(value)));
  const isDuring = sentAt <= call.completedAt! && [from, to].includes(call.node!);
  // A read's data spreads no further once it has returned.
  if (!isDuring && !(carries && (sentAt <= until || !isRead(call)))) return 0;
  const isLost = receivedAt === null;
  const kind = `${from} ${to} ${labelOf(body.type)} ${isLost} ${carries}`;
  const count = (repeats.get(kind) ?? 0) + 1;
  repeats.set(kind, count);
  if (count > (carries ? MAX_REPEATS : 1)) return 0;
  if (carries && body.msg_id !== undefined) awaited.add(`${to} ${from} ${labelOf(body.msg_id)}`);
  const weights = [4 * +carries, 3 * +isDuring, +isLost, +nodes.has(from), +nodes.has(to)];
  return weights.reduce((sum, weight) => sum + weight) / count;
};

const labelOf = (field: Json | undefined): string => (typeof field === "object" ? "" : `${field}`);

const isRead = ({ request }: RecordedCall): boolean => /^(?:get|read|poll|list)/.test(request.do);
