/** Translates Jepsen's operations (`:f` and `:value`) to this checker's calls and responses. */
import { UsageError } from "../../base/errors.ts";
import { isRecord } from "../../base/values.ts";
import type { Json } from "../../results/trace.ts";
import type { Call } from "../linearizability/history.ts";
import { briefly, type HistoryEntry, isJsonList, isNumeric, isPair, formatError } from "./entry.ts";

/** Decodes Jepsen's `value` field, which holds both an operation's arguments and its result. */
export interface Notation {
  /** @throws UsageError if the value is not a valid argument for this operation */
  readonly callOf: (value: Json, line: number) => Call;
  readonly responseOf: (value: Json) => Json;
  /**
   * `none`: its value is nil, so `[KEY nil]` shows that values have keys. `repeated`: the completion
   * has it too, and may know it better.
   */
  readonly argument?: "none" | "repeated";
}

const returnsNothing = (): null => null;
const returnsValue = (value: Json): Json => value;

const command = (name: string): Notation => ({
  callOf: () => ({ do: name }),
  responseOf: returnsNothing,
  argument: "none",
});
const query = (name: string): Notation => ({ ...command(name), responseOf: returnsValue });
const change = (name: string): Notation => ({
  callOf: (value) => ({ do: name, value }),
  responseOf: returnsNothing,
  argument: "repeated",
});

/** A call whose value is its argument, and then its response. */
export const exchange = (name: string): Notation => ({
  callOf: (value) => ({ do: name, value }),
  responseOf: returnsValue,
});

const compareAndSet: Notation = {
  callOf: (value, line) => {
    const pair = value ?? [null, null];
    if (!isPair(pair)) throw formatError(line, "[FROM, TO] of a compare-and-set", value);
    return { do: "compare-and-set", from: pair[0], to: pair[1] };
  },
  responseOf: (value) => value !== false,
  argument: "repeated",
};

/** Adds a number to a counter, unless the history turns out to be that of a set. */
const add: Notation = {
  ...change("add"),
  callOf: (value) =>
    value === null || isNumeric(value) ? { do: "add", amount: value ?? 1 } : { do: "add", value },
};

const increment: Notation = {
  callOf: (value) => ({ do: "increment", amount: value ?? 1 }),
  responseOf: returnsValue,
};

/** A keyword has its colon if the history also has a string of that name. */
const fieldOf = (map: Json, name: string): Json | undefined =>
  isRecord(map) ? (map[name] ?? map[`:${name}`]) : undefined;

const transfer: Notation = {
  callOf: (value, line) => {
    const [from, to, amount] = ["from", "to", "amount"].map((name) => fieldOf(value, name));
    if (from === undefined || to === undefined || amount === undefined)
      throw formatError(line, "from, to and amount of a transfer", value);
    return { do: "transfer", from, to, amount };
  },
  responseOf: returnsNothing,
};

/** Maelstrom records the whole body of the reply. */
const echo: Notation = {
  ...exchange("echo"),
  responseOf: (value) =>
    fieldOf(value, "type") === "echo_ok" ? (fieldOf(value, "echo") ?? null) : value,
};

const STEP_NAMES: ReadonlyMap<Json | undefined, string> = new Map(
  Object.entries({ r: "r", read: "r", w: "w", write: "w", append: "append" }).flatMap(
    ([written, name]) => [[written, name] as const, [`:${written}`, name] as const],
  ),
);

const isStep = (step: Json): boolean => isJsonList(step) && STEP_NAMES.has(step[0]);

/** Whether a value has the form of a transaction, such as `[[:r 1 nil] [:append 2 3]]`. */
export const isSteps = (value: Json): boolean =>
  isJsonList(value) && value.length > 0 && value.every(isStep);

/** Whether a value holds a step, even beside unknown ones or under a key. */
export const hasSteps = (value: Json): boolean =>
  isJsonList(value) && value.some((item) => isStep(item) || isSteps(item));

const hasOtherName = (step: Json): step is readonly Json[] =>
  isJsonList(step) && step[0] !== "r" && step[0] !== "append" && step[0] !== "w" && isStep(step);

/** Names the steps of a transaction `r`, `w` and `append`. */
const stepsOf = (value: Json): Json =>
  isJsonList(value) && value.some(hasOtherName)
    ? value.map((step) => (hasOtherName(step) ? step.with(0, STEP_NAMES.get(step[0])!) : step))
    : value;

export const TRANSACTION: Notation = {
  callOf: (value) => ({ do: "txn", value: stepsOf(value) }),
  responseOf: stepsOf,
};

export const NOTATIONS: ReadonlyMap<string, Notation> = new Map([
  ["read", query("read")],
  ["write", change("write")],
  ["cas", compareAndSet],
  ["compare-and-set", compareAndSet],
  ["get", query("get")],
  ["put", change("put")],
  ["append", change("append")],
  ["delete", command("delete")],
  ["increment", increment],
  ["incr", increment],
  ["inc", increment],
  ["enqueue", change("enqueue")],
  ["dequeue", query("dequeue")],
  ["acquire", command("acquire")],
  ["release", command("release")],
  ["add", add],
  ["broadcast", change("add")],
  ["transfer", transfer],
  ["echo", echo],
  ["generate", query("generate")],
  ["txn", TRANSACTION],
]);

export const unsupportedCall = (name: string, line: number): UsageError =>
  new UsageError(
    `${line}: expected one of the calls ${[...NOTATIONS.keys()].join(", ")}, send, poll; ` +
      `actual ${briefly(name)}, which is not supported without an object of your own (--object FILE)`,
  );

// Translates the operations of Jepsen's and Maelstrom's Kafka workload to calls of a log.

/** The operations that only prepare or restart a client. */
export const KAFKA_SETUP: ReadonlySet<string> = new Set([
  "assign",
  "subscribe",
  "crash",
  "debug-topic-partitions",
]);

/** Whether a transaction is one of sends and polls. */
export const hasKafkaSteps = (value: Json): boolean =>
  isJsonList(value) &&
  value.some((step) => isJsonList(step) && (step[0] === "send" || step[0] === "poll"));

/** The arguments of the only step of an operation, such as `[[:send KEY VALUE]]`. */
const stepIn = ({ fields: { value = null }, line }: HistoryEntry): readonly Json[] => {
  if (isJsonList(value) && value.length > 1)
    throw new UsageError(`${line}: transactions of several sends or polls are not supported`);
  const step = isJsonList(value) ? value[0] : null;
  if (!isJsonList(step)) throw formatError(line, "[[:send KEY VALUE]] or [[:poll]]", value);
  return step;
};

const isSend = ([name]: readonly Json[]): boolean => name === "send" || name === ":send";

/**
 * One client. The history does not record from which offsets it polls: it continues after what it
 * has received, and where that is unknown, the call names no offset.
 */
export class KafkaClient {
  #offsets = new Map<string, number>();
  /** Whether the server may move its keys and offsets at any time. */
  #isSubscribed = false;

  /** Takes note of the completion of an operation of `KAFKA_SETUP`, or of a poll that failed. */
  restart(f: string, { fields }: HistoryEntry, isOk: boolean, keyOf: (key: Json) => string): void {
    if (f === "assign" || f === "subscribe") this.#isSubscribed = f === "subscribe";
    const { value, "seek-to-beginning?": rewinds } = fields;
    const keys = isOk && rewinds === true && isJsonList(value) ? value : [];
    this.#offsets = new Map(keys.map((key) => [keyOf(key), 0]));
  }

  invocationOf(entry: HistoryEntry): { readonly key: Json; readonly call: Call } {
    const step = stepIn(entry);
    const [, key = null, value = null] = step;
    if (isSend(step)) return { key, call: { do: "send", value } };
    return { key: null, call: { do: "poll", offsets: {} } };
  }

  responseOf(entry: HistoryEntry): { readonly answer: Json; readonly call?: Call } {
    const step = stepIn(entry);
    if (isSend(step)) {
      const sent = step[2] ?? null;
      if (isPair(sent)) return { answer: sent[0] };
      throw formatError(entry.line, "[OFFSET VALUE] in a completed send", step);
    }
    const answer = step[1] ?? {};
    if (this.#isSubscribed) this.#offsets.clear();
    const offsets = new Map(this.#offsets);
    for (const [key, messages] of Object.entries(isRecord(answer) ? answer : {}))
      for (const [offset] of isJsonList(messages) ? messages.filter(isPair) : []) {
        if (typeof offset !== "number") continue;
        this.#offsets.set(key, Math.max(offset + 1, this.#offsets.get(key) ?? 0));
      }
    return { answer, call: { do: "poll", offsets: Object.fromEntries(offsets) } };
  }
}
