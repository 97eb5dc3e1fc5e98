/**
 * Reads the native JSON history format, whose fields are those of `Operation`:
 *
 *     {"client": "ann", "do": "write", "value": 3}
 *     {"client": "ann", "answer": null}
 *
 * Instead of `answer`, a completion may have `"outcome": "failed"` (the call did not take effect)
 * or `"outcome": "unknown"`. With the times `start` and `end`, one line can hold both events.
 */
import { cached } from "../../base/collections.ts";
import { UsageError } from "../../base/errors.ts";
import type { Json } from "../../results/trace.ts";
import type { Call } from "../linearizability/history.ts";
import { hasSteps } from "./calls.ts";
import {
  excerptForError,
  nodeIn,
  normalName,
  formatError,
  type HistoryEntry,
  type EntryFields,
} from "./entry.ts";
import type { CompletionEvent, Event, InvocationEvent } from "./event.ts";
import { rereadBy, type Span, parseTime } from "./order.ts";
import type { Pass } from "./reading.ts";

export const isNative = ({ fields }: HistoryEntry): boolean =>
  "client" in fields && !("process" in fields && "type" in fields && "f" in fields);

export class NativeReader {
  readonly #pass: Pass;
  readonly #clientOf = cached(normalName);
  readonly #callNamed = cached((name: Json) => normalName(name).toLowerCase());
  /** The clients whose pending invocation was skipped, so that their completion is skipped too. */
  readonly #ignored = new Set<string>();

  constructor(pass: Pass) {
    this.#pass = pass;
  }

  /** Converts the next record to an event. Returns null for operations that are not checked. */
  eventOf(entry: HistoryEntry): Event | null {
    const { fields } = entry;
    if (fields["do"] === undefined) return this.#readCompletion(entry);
    if (fields["answer"] === undefined && fields["outcome"] === undefined)
      return this.#readInvocation(entry);
    if (fields["start"] !== undefined) rereadBy(this.#pass.layout, "spans");
    throw severalEventsError(entry, `; a whole call on one line needs the times "start" and "end"`);
  }

  /**
   * Converts a record with `start` and `end` times to its invocation and, if any, its completion.
   * Returns null for operations that are not checked.
   */
  spanOf(entry: HistoryEntry): Span | null {
    const { fields, written, line } = entry;
    const start = parseTime(fields["start"]);
    const end = parseTime(fields["end"]);
    if (start === undefined || fields["do"] === undefined)
      throw formatError(line, `a call with a time as "start", like the other lines`, written);

    const invocation = this.#readInvocation(entry);
    // `"answer": null` is a valid response. It means "no response" only if `end` is null too.
    const ending = [fields["end"], fields["answer"], fields["outcome"]];
    const isPending = ending.every(
      (field) => field === undefined || (field === null && ending[0] === null),
    );
    const completion = isPending ? null : this.#readCompletion(entry);
    if (invocation === null) return null;

    const invoked = { event: invocation, time: start };
    if (completion === null) return [invoked];
    if (end === undefined ? completion.kind === "answered" : end < start)
      throw formatError(line, `a time as "end" that is not before "start"`, written);
    return [invoked, { event: completion, time: end ?? start }];
  }

  #readInvocation(entry: HistoryEntry): InvocationEvent | null {
    const { fields, written, line, index } = entry;
    const { purpose, layout, keyOf, ignore } = this.#pass;
    const client = this.#clientIn(entry);
    // As in Elle, any call with steps is a transaction, whatever its name.
    const isTransaction = purpose === "transactions" && hasSteps(fields["value"] ?? null);
    const name = isTransaction ? "txn" : this.#callNamed(fields["do"]!);
    if (purpose === "transactions" && name !== "txn") {
      this.#ignored.add(client);
      ignore(`${excerptForError(name)} call`);
      return null;
    }
    if (this.#ignored.size > 0) this.#ignored.delete(client);

    const { key = null, final } = fields;
    if (purpose === "transactions" && key !== null)
      throw formatError(line, 'a transaction whose keys are in its steps, without "key"', written);
    return {
      kind: "call",
      client,
      line,
      index,
      key: key === null ? null : keyOf(key),
      call: purpose === "own" ? ownCallIn(entry, layout.order === "spans") : callIn(name, fields),
      node: nodeIn(fields),
      isFinal: final === true,
      isNative: true,
    };
  }

  #readCompletion(entry: HistoryEntry): CompletionEvent | null {
    const { fields, line, index } = entry;
    const { answer, outcome } = fields;
    const client = this.#clientIn(entry);
    if (this.#ignored.size > 0 && this.#ignored.delete(client)) return null;

    if (answer !== undefined && outcome !== undefined) throw severalEventsError(entry, "");
    if (answer !== undefined) return { kind: "answered", client, line, index, answer };
    if (outcome !== "failed" && outcome !== "unknown") throw unreadableRecordError(entry);
    return { kind: outcome, client, line, index, answer: null };
  }

  #clientIn(entry: HistoryEntry): string {
    const { client = null } = entry.fields;
    if (client === null) throw unreadableRecordError(entry);
    return this.#clientOf(client);
  }
}

const severalEventsError = ({ fields, line }: HistoryEntry, advice: string): UsageError => {
  const present = ["do", "answer", "outcome"].filter((name) => fields[name] !== undefined);
  return new UsageError(
    `${line}: expected only one of do, answer and outcome on a line; ` +
      `actual ${present.join(", ")}${advice}`,
  );
};

const unreadableRecordError = ({ written, line }: HistoryEntry): UsageError =>
  formatError(line, "do, answer, or outcome (failed or unknown) beside client", written);

const callIn = (name: string, { value, from, to, amount, offsets, keys }: EntryFields): Call => {
  // Put `value`, or `from` and `to`, directly into the object literal. Most calls have these
  // fields, and V8 uses several times more memory for a property that is added later.
  const call: { do: string; [field: string]: Json } =
    value !== undefined
      ? { do: name, value }
      : from !== undefined && to !== undefined
        ? { do: name, from, to }
        : { do: name };
  if (from !== undefined) call["from"] = from;
  if (to !== undefined) call["to"] = to;
  if (amount !== undefined) call["amount"] = amount;
  if (offsets !== undefined) call["offsets"] = offsets;
  if (keys !== undefined) call["keys"] = keys;
  return call;
};

const FORMAT_FIELD = /^(?:do|key|answer|outcome|error)$/i;
/** The fields of the format that a user's object could take for arguments. */
const RESERVED_FIELD = /^(?:client|node|final|time)$/i;
const SPAN_FIELD = /^(?:start|end)$/i;

/**
 * Builds a call of a user-defined object. Names keep their case, and every field that the history
 * format does not reserve is an argument. Reading a reserved field throws, because an object that
 * got undefined for it might allow any response.
 */
const ownCallIn = ({ fields, written }: HistoryEntry, isSpan: boolean): Call => {
  const isReserved = (name: string) =>
    RESERVED_FIELD.test(name) || (isSpan && SPAN_FIELD.test(name));
  const given = Object.entries(written).filter(([name]) => !FORMAT_FIELD.test(name));
  const call = {
    do: normalName(fields["do"]!),
    ...Object.fromEntries(given.filter(([name]) => !isReserved(name))),
  };
  for (const [name] of given)
    if (isReserved(name)) Object.defineProperty(call, name, refusingGetter(name));
  return call;
};

const refusingGetter = cached((name: string): PropertyDescriptor => ({
  get() {
    throw new UsageError(
      `the history's format reserves the field "${name}": give the argument another name`,
    );
  },
}));
