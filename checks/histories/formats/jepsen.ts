/** Converts Jepsen's operation maps to events: one per invocation and one per completion. */
import { cached } from "../../base/collections.ts";
import { isCompound } from "../../base/values.ts";
import type { Json } from "../../results/trace.ts";
import type { Call } from "../linearizability/history.ts";
import { isRead, sortedJson } from "../linearizability/values.ts";
import {
  exchange,
  hasSteps,
  isSteps,
  type Notation,
  NOTATIONS,
  TRANSACTION,
  unsupportedCall,
} from "./calls.ts";
import {
  excerptForError,
  type HistoryEntry,
  isJsonList,
  isPair,
  nodeIn,
  normalName,
  formatError,
  wordOf,
} from "./entry.ts";
import { type CompletionEvent, type Event, type InvocationEvent, Reread } from "./event.ts";
import { interpretFailedCas, isMissingKeyError, reportsComparison } from "./jepsen-errors.ts";
import { hasKafkaSteps, KAFKA_SETUP, KafkaClient } from "./kafka.ts";
import type { Pass } from "./reading.ts";

const KINDS: ReadonlyMap<string, Event["kind"]> = new Map([
  ["invoke", "call"],
  ["ok", "answered"],
  ["fail", "failed"],
  ["info", "unknown"],
]);

/** A Jepsen process with its pending invocation, which is needed to decode the completion. */
interface Client {
  readonly name: string;
  /** The function name (Jepsen's `:f`) of the pending call; null if no call is pending. */
  f: string | null;
  /** Decodes the pending call's values. Null if the call is ignored, or if `kafka` decodes it. */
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

  /** Converts the next record to an event. Returns null for operations that are not checked. */
  eventOf(entry: HistoryEntry): Event | null {
    const { process = null, type = null, f = null } = entry.fields;
    const kind = this.#kindOf(type);
    const isTransaction = this.#pass.purpose === "transactions";
    if (kind === undefined || (process === null && !isTransaction))
      throw unreadableRecordError(entry);

    const client = this.#clientOf(process);
    const name = f === null ? "" : this.#wordOf(f);
    const event = isTransaction
      ? this.#readTransaction(entry, kind, client, name)
      : kind === "call"
        ? this.#readInvocation(entry, client, name)
        : this.#readCompletion(entry, kind, client, name);
    client.f = kind === "call" ? name : null;
    return event;
  }

  /**
   * Reads a record for the transaction checker; returns null unless it is a transaction. As in
   * Elle, any operation with steps such as `[:r 1 nil]` is a transaction, whatever its `:f`.
   */
  #readTransaction(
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
    if (!isTransaction && !isInvoked) this.#pass.ignore(`${excerptForError(f)} call`);
    if (!isTransaction) return null;

    const { line, index } = entry;
    return kind === "call"
      ? invocation(entry, client, null, TRANSACTION.callOf(value, line))
      : { kind, client: client.name, line, index, answer: TRANSACTION.responseOf(value) };
  }

  #readInvocation(entry: HistoryEntry, client: Client, f: string): InvocationEvent | null {
    const { purpose, layout, keyOf } = this.#pass;
    let { key = null, value = null } = entry.fields;
    const notation = f === "txn" && hasKafkaSteps(value) ? undefined : NOTATIONS.get(f);
    client.notation = notation ?? null;
    if (notation === undefined && purpose === "built-in")
      return this.#readKafkaInvocation(entry, client, f);

    // For a user-defined object, names such as `add` lose their built-in meaning.
    if (purpose === "own")
      client.notation = exchange(normalName(entry.fields["f"] ?? "").replace(/^:/, ""));
    if (key === null && isPair(value)) {
      if (layout.hasKeys === true) [key, value] = value;
      else if (layout.hasKeys === null && showsKeys(notation, f, value)) this.#reread(true);
    }
    if (purpose === "built-in" && isSteps(value) && isRead(f)) client.notation = TRANSACTION;

    client.key = key;
    client.value = value;
    const call = client.notation!.callOf(value, entry.line);
    // Warn of an unexpected argument, except in reads: some tools copy the result of a read into
    // its invocation.
    if (value !== null && client.notation!.argument === "none" && !isRead(f) && f !== "dequeue")
      this.#pass.warn(entry.line, `the value of ${f} is ignored; a key is written as [KEY nil]`);
    if (call.do === "add") layout.spellings.areSetsLists = true;
    return invocation(entry, client, key === null ? null : keyOf(key), call);
  }

  #readKafkaInvocation(entry: HistoryEntry, client: Client, f: string): InvocationEvent | null {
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

  #readCompletion(
    entry: HistoryEntry,
    kind: CompletionEvent["kind"],
    client: Client,
    f: string,
  ): CompletionEvent | null {
    const { line, index } = entry;
    const { name, notation, kafka } = client;
    // This record completes a call that was never invoked. Jepsen logs network events like that: as
    // `:info` without an `:invoke`.
    if (client.f === null) return { kind, client: name, line, index, answer: null };
    if (f !== client.f && kind === "answered" && NOTATIONS.get(f) !== notation)
      throw formatError(line, `the response to the ${client.f} of process ${name}`, entry.written);

    if (notation === null) {
      const isSetup = KAFKA_SETUP.has(client.f);
      if (isSetup || (kind !== "answered" && f !== "send"))
        kafka!.resetOffsets(f, entry, kind === "answered", this.#pass.keyOf);
      const response = kind === "answered" && !isSetup ? kafka!.complete(entry) : { answer: null };
      return isSetup ? null : { kind, client: name, line, index, ...response };
    }

    let answer: Json = null;
    let call: Call | undefined;
    let defaultInterpretation: CompletionEvent["defaultInterpretation"];
    if (kind === "answered") {
      const value = this.#valueIn(entry, client);
      answer = notation.responseOf(value);
      if (notation.argument === "repeated") call = this.#correctedCall(value, client, line);
      else defaultInterpretation = this.#pass.defaultInterpretation;
    } else if (kind === "failed") {
      const error = errorIn(entry);
      if (notation === NOTATIONS.get("cas") && isPair(client.value))
        defaultInterpretation = interpretFailedCas(
          error,
          client.value[0],
          this.#pass.defaultInterpretation,
        );
      const isAbsent =
        (defaultInterpretation !== undefined || isRead(client.f)) && isMissingKeyError(error);
      const isBare = error === null;
      return { kind, client: name, line, index, answer, defaultInterpretation, isAbsent, isBare };
    }
    return { kind, client: name, line, index, answer, call, defaultInterpretation };
  }

  /**
   * The `:value` of a successful completion, unwrapped from `[KEY VALUE]` if the history has keys.
   */
  #valueIn({ fields, written, line }: HistoryEntry, { f, key, value: invoked }: Client): Json {
    const { value = null } = fields;
    if (this.#pass.layout.hasKeys !== true || key === null || !isJsonList(value)) return value;
    if (fields["key"] !== undefined && fields["key"] !== null) return value;
    if (!isPair(value)) return isRead(f!) ? this.#reread(false) : value;
    if (isEqual(value[0], key)) return value[1];
    if (isEqual(value, invoked)) return value;
    throw formatError(line, `a response for the key ${excerptForError(key)}`, written);
  }

  /**
   * Returns the call with the completion's value as its argument, as Knossos does when the two
   * records differ. Returns undefined to keep the invocation's argument, for example if the
   * completion's value is only an acknowledgement such as `:ok`.
   */
  #correctedCall(
    value: Json,
    { f, notation, value: invoked }: Client,
    line: number,
  ): Call | undefined {
    if (value === null || isEqual(value, invoked)) return undefined;
    if (invoked === null) return notation!.callOf(value, line);
    if (shapeOf(value) !== shapeOf(invoked) || wordOf(value) === "ok") return undefined;

    // An `add` or `append` may complete with the object's new value, which is not its argument.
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
 * Whether an invocation's value can only be a `[KEY VALUE]` pair, as tests with
 * `jepsen.independent` write them. `[1 2]` proves nothing, since it may be a plain compare-and-set.
 * The unambiguous forms are `[KEY nil]` for a call without an argument, `[KEY [FROM TO]]` for a
 * compare-and-set, and `[KEY STEPS]` for a transaction.
 */
const showsKeys = (
  notation: Notation | undefined,
  f: string,
  [key, argument]: readonly [Json, Json],
): boolean => {
  if (notation?.argument === "none") return argument === null;
  const isNested = f === "txn" || notation === NOTATIONS.get("cas");
  return isNested && !isJsonList(key) && isJsonList(argument);
};

const ERROR_FIELD = /err|reason|cause|exception|message|msg|why|code|status|result/;

/**
 * The error of a failed operation. Old Jepsen tests put it in `:value`, as in `:fail :cas :timed-out`,
 * and some clients in a field of their own, such as `:reason`.
 */
const errorIn = ({ fields }: HistoryEntry): Json => {
  const { error, value } = fields;
  const inOwnField = (): Json => {
    const others = Object.entries(fields).filter(
      ([name, text]) => !["key", "value"].includes(name) && text !== null,
    );
    const found =
      others.find(([, text]) => reportsComparison(text)) ??
      others.find(([name]) => ERROR_FIELD.test(name));
    return found?.[1] ?? null;
  };
  return error ?? (typeof value === "string" ? value : inOwnField());
};

const shapeOf = (value: Json): string | number => (isJsonList(value) ? value.length : typeof value);

const isEqual = (left: Json, right: Json): boolean =>
  isJsonList(left) && isJsonList(right)
    ? left.length === right.length && left.every((item, at) => isEqual(item, right[at]!))
    : left === right || (isCompound(left) && sortedJson(left) === sortedJson(right));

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
  node: nodeIn(fields),
  isFinal: fields["final?"] === true,
});

const unreadableRecordError = ({ fields, written, line }: HistoryEntry): Error =>
  formatError(
    line,
    fields["process"] === undefined && fields["type"] === undefined
      ? '{"client": "ann", "do": "write", "value": 1}, then {"client": "ann", "answer": null}, ' +
          "or a history of Jepsen"
      : "process, type (invoke, ok, fail or info), f and value",
    written,
  );
