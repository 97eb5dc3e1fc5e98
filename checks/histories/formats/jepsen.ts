/** Converts Jepsen's operation maps to events: one per invocation and one per completion. */
import { cached } from "../../base/collections.ts";
import { isCompound } from "../../base/values.ts";
import type { Json } from "../../results/trace.ts";
import type { Call } from "../linearizability/history.ts";
import { isRead, sortedJson } from "../linearizability/values.ts";
import {
  exchange,
  hasKafkaSteps,
  hasSteps,
  isSteps,
  KAFKA_SETUP,
  KafkaClient,
  type Notation,
  NOTATIONS,
  TRANSACTION,
  unsupportedCall,
} from "./calls.ts";
import {
  briefly,
  type HistoryEntry,
  isJsonList,
  isPair,
  normalName,
  formatError,
  wordOf,
} from "./entry.ts";
import {
  type CompletionEvent,
  type Event,
  type Interpretation,
  type InvocationEvent,
  Reread,
} from "./event.ts";
import type { Pass } from "./reading.ts";

const KINDS: ReadonlyMap<string, Event["kind"]> = new Map([
  ["invoke", "call"],
  ["ok", "answered"],
  ["fail", "failed"],
  ["info", "unknown"],
]);

/** A process, and its call in progress. */
interface Client {
  readonly name: string;
  /** The `:f` of the call; null if there is none. */
  f: string | null;
  /** Null if the call is not checked, or is Kafka's. */
  notation: Notation | null;
  key: Json;
  value: Json;
  kafka: KafkaClient | null;
}

export class JepsenReader {
  readonly #pass: Pass;
  readonly #wordOf = cached(wordOf);
  readonly #kindOf = cached((type: Json) => KINDS.get(wordOf(type)));
  readonly #clientNamed = cached((name: Json): Client => ({
    name: normalName(name),
    f: null,
    notation: null,
    key: null,
    value: null,
    kafka: null,
  }));
  readonly #clientOf = cached((process: Json) => this.#clientNamed(normalName(process)));

  constructor(pass: Pass) {
    this.#pass = pass;
  }

  /** Null if the event is not checked. */
  eventOf(entry: HistoryEntry): Event | null {
    const { process = null, type = null, f = null } = entry.fields;
    const kind = this.#kindOf(type);
    const isTransaction = this.#pass.purpose === "transactions";
    if (kind === undefined || (process === null && !isTransaction)) throw unreadable(entry);
    const client = this.#clientOf(process);
    const name = f === null ? "" : this.#wordOf(f);
    const event = isTransaction
      ? this.#transactionOf(entry, kind, client, name)
      : kind === "call"
        ? this.#invocationOf(entry, client, name)
        : this.#completionOf(entry, kind, client, name);
    client.f = kind === "call" ? name : null;
    return event;
  }

  /** As in Elle, every operation with steps is a transaction, whatever its `:f`. */
  #transactionOf(
    entry: HistoryEntry,
    kind: Event["kind"],
    client: Client,
    f: string,
  ): Event | null {
    const { value = null } = entry.fields;
    const isInvoked = kind !== "call" && client.f !== null;
    const isTransaction =
      f === "txn" || f === "" || (isInvoked && client.notation !== null) || hasSteps(value);
    client.notation = isTransaction ? TRANSACTION : null;
    if (!isTransaction && !isInvoked) this.#pass.ignore(`${briefly(f)} call`);
    if (!isTransaction) return null;
    const { line, index } = entry;
    return kind === "call"
      ? invocation(entry, client, null, TRANSACTION.callOf(value, line))
      : { kind, client: client.name, line, index, answer: TRANSACTION.responseOf(value) };
  }

  #invocationOf(entry: HistoryEntry, client: Client, f: string): InvocationEvent | null {
    const { purpose, layout, keyOf } = this.#pass;
    let { key = null, value = null } = entry.fields;
    const notation = f === "txn" && hasKafkaSteps(value) ? undefined : NOTATIONS.get(f);
    client.notation = notation ?? null;
    if (notation === undefined && purpose === "built-in")
      return this.#kafkaInvocationOf(entry, client, f);
    // A name such as `add` has no meaning of ours in an object of the user's own.
    if (purpose === "own")
      client.notation = exchange(normalName(entry.fields["f"] ?? "").replace(/^:/, ""));
    if (key === null && isPair(value)) {
      if (layout.hasKeys === true) [key, value] = value;
      else if (layout.hasKeys === null && showsKeys(notation, f, value)) this.#reread(true);
    }
    if (purpose === "built-in" && isSteps(value) && isRead(f)) client.notation = TRANSACTION;
    [client.key, client.value] = [key, value];
    const call = client.notation!.callOf(value, entry.line);
    // Some tools copy the result of a read into its invocation.
    if (value !== null && client.notation!.argument === "none" && !isRead(f) && f !== "dequeue")
      this.#pass.warn(entry.line, `the value of ${f} is ignored; a key is written as [KEY nil]`);
    if (call.do === "add") layout.spellings.areSetsLists = true;
    return invocation(entry, client, key === null ? null : keyOf(key), call);
  }

  #kafkaInvocationOf(entry: HistoryEntry, client: Client, f: string): InvocationEvent | null {
    const { keyOf, ignore } = this.#pass;
    client.kafka ??= new KafkaClient();
    if (KAFKA_SETUP.has(f)) {
      ignore(`${f} call`);
      return null;
    }
    if (f !== "send" && f !== "poll" && f !== "txn") throw unsupportedCall(f, entry.line);
    const { key, call } = client.kafka.invocationOf(entry);
    return invocation(entry, client, key === null ? null : keyOf(key), call);
  }

  #completionOf(
    entry: HistoryEntry,
    kind: CompletionEvent["kind"],
    client: Client,
    f: string,
  ): CompletionEvent | null {
    const { line, index } = entry;
    const { name, notation, kafka } = client;
    // Jepsen also logs events of the network as `:info`, at any time.
    if (client.f === null) return { kind, client: name, line, index, answer: null };
    if (f !== client.f && kind === "answered" && NOTATIONS.get(f) !== notation)
      throw formatError(line, `the response to the ${client.f} of process ${name}`, entry.written);
    if (notation === null) {
      const isSetup = KAFKA_SETUP.has(client.f);
      if (isSetup || (kind !== "answered" && f !== "send"))
        kafka!.restart(f, entry, kind === "answered", this.#pass.keyOf);
      const response =
        kind === "answered" && !isSetup ? kafka!.responseOf(entry) : { answer: null };
      return isSetup ? null : { kind, client: name, line, index, ...response };
    }
    let answer: Json = null;
    let call: Call | undefined;
    let usually: CompletionEvent["usually"];
    if (kind === "answered") {
      const value = this.#valueIn(entry, client);
      answer = notation.responseOf(value);
      if (notation.argument === "repeated") call = this.#betterCall(value, client, line);
      else usually = this.#pass.usually;
    } else if (kind === "failed") {
      const error = errorIn(entry);
      if (notation === NOTATIONS.get("cas") && isPair(client.value))
        usually = interpretationOf(error, client.value[0], this.#pass.usually);
      const isAbsent = (usually !== undefined || isRead(client.f)) && isMissing(error);
      return { kind, client: name, line, index, answer, usually, isAbsent };
    }
    return { kind, client: name, line, index, answer, call, usually };
  }

  /** The value of a successful completion, without its key. */
  #valueIn({ fields, written, line }: HistoryEntry, { f, key, value: invoked }: Client): Json {
    const { value = null } = fields;
    if (this.#pass.layout.hasKeys !== true || key === null || !isJsonList(value)) return value;
    if (fields["key"] !== undefined && fields["key"] !== null) return value;
    if (!isPair(value)) return isRead(f!) ? this.#reread(false) : value;
    if (isEqual(value[0], key)) return value[1];
    if (isEqual(value, invoked)) return value;
    throw formatError(line, `a response for the key ${briefly(key)}`, written);
  }

  /** Like Knossos, takes the argument from the completion, unless that is a mere acknowledgement. */
  #betterCall(
    value: Json,
    { f, notation, value: invoked }: Client,
    line: number,
  ): Call | undefined {
    if (value === null || isEqual(value, invoked)) return undefined;
    if (invoked === null) return notation!.callOf(value, line);
    if (shapeOf(value) !== shapeOf(invoked) || wordOf(value) === "ok") return undefined;
    // What an `add` or an `append` returns may be the result.
    const overrides = f !== "add" && f !== "append";
    const effect = overrides ? "overrides it" : "is not checked";
    this.#pass.warn(line, `a completion has another value than its invocation, and ${effect}`);
    return overrides ? notation!.callOf(value, line) : undefined;
  }

  #reread(hasKeys: boolean): never {
    this.#pass.layout.hasKeys = hasKeys;
    throw new Reread();
  }
}

/**
 * Whether an invocation has a form that only Jepsen's independent keys explain: `[KEY nil]` for a
 * call without an argument, `[KEY [FROM TO]]`, or `[KEY STEPS]`.
 */
const showsKeys = (
  notation: Notation | undefined,
  f: string,
  [key, own]: readonly [Json, Json],
): boolean => {
  if (notation?.argument === "none") return own === null;
  const isNested = f === "txn" || notation === NOTATIONS.get("cas");
  return isNested && !isJsonList(key) && isJsonList(own);
};

/** Early tests put the error in place of the value, as in `:fail :cas :timed-out`. */
const errorIn = ({ fields: { error, value } }: HistoryEntry): Json =>
  error ?? (typeof value === "string" ? value : null);

const shapeOf = (value: Json): string | number => (isJsonList(value) ? value.length : typeof value);

const isEqual = (one: Json, other: Json): boolean =>
  isJsonList(one) && isJsonList(other)
    ? one.length === other.length && one.every((item, at) => isEqual(item, other[at]!))
    : one === other || (isCompound(one) && sortedJson(one) === sortedJson(other));

const invocation = (
  { fields, line, index }: HistoryEntry,
  { name }: Client,
  key: string | null,
  call: Call,
): InvocationEvent => ({
  kind: "call",
  client: name,
  line,
  index,
  hasIndex: Number(fields["index"] ?? Number.NaN) === index,
  key,
  call,
  node: typeof fields["node"] === "string" ? fields["node"] : undefined,
  isFinal: fields["final?"] === true,
});

const unreadable = ({ fields, written, line }: HistoryEntry): Error =>
  formatError(
    line,
    fields["process"] === undefined && fields["type"] === undefined
      ? '{"client": "ann", "do": "write", "value": 1}, then {"client": "ann", "answer": null}, ' +
          "or a history of Jepsen"
      : "process, type (invoke, ok, fail or info), f and value",
    written,
  );

// Tells from Jepsen's `:error` whether a failed call has seen another value, or none.

const MISMATCH = /^(?:(?:precondition|compare|cas|test)-failed|(?:(?:value|cas)-)?mismatch)$/;
const MISSING = /^(?:(?:key-)?not-found|key-does-not-exist|no-such-key)$/;
const REFUSAL =
  /unavailable|time.{0,2}out|leader|connect|refused|abort|conflict|crash|node|supported|malformed/;

/**
 * The default interpretation of a failed compare-and-set; undefined if it is not ambiguous, since
 * the server never compared. If there is an error, it is the same in all formats.
 * @param error a name, a list that starts with one, or either as a log prints it.
 * @param usually the interpretation if there is no error.
 */
const interpretationOf = (
  error: Json,
  from: Json,
  usually: Interpretation,
): Interpretation | undefined => {
  if (error === null) return usually;
  const word = wordIn(error);
  if (MISMATCH.test(word)) return "observed";
  if (MISSING.test(word)) return from === null ? undefined : "observed";
  return REFUSAL.test(word) ? undefined : "skipped";
};

/** Whether an error says that the key does not exist. */
const isMissing = (error: Json): boolean => error !== null && MISSING.test(wordIn(error));

const wordIn = (error: Json): string => {
  const text = briefly(isJsonList(error) ? error[0] : error).toLowerCase();
  const name = /^\["?:?([^\s"\]]+)/.exec(text)?.[1] ?? text;
  return name.replaceAll(/^:|"/g, "").replaceAll(/[ _]/g, "-");
};
