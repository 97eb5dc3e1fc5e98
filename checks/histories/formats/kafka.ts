/** Translates the operations of Jepsen's and Maelstrom's Kafka workload to calls of a log. */
import { UsageError } from "../../base/errors.ts";
import { isRecord } from "../../base/values.ts";
import type { Json } from "../../results/trace.ts";
import type { Call } from "../linearizability/history.ts";
import { type Entry, isList, isPair, syntaxError } from "./entry.ts";

/** The operations that only prepare or restart a client. */
export const KAFKA_SETUP: ReadonlySet<string> = new Set([
  "assign",
  "subscribe",
  "crash",
  "debug-topic-partitions",
]);

/** Whether a transaction is one of sends and polls. */
export const hasKafkaSteps = (value: Json): boolean =>
  isList(value) && value.some((step) => isList(step) && (step[0] === "send" || step[0] === "poll"));

/** The arguments of the only step of an operation, such as `[[:send KEY VALUE]]`. */
const stepIn = ({ fields: { value = null }, line }: Entry): readonly Json[] => {
  if (isList(value) && value.length > 1)
    throw new UsageError(`${line}: transactions of several sends or polls are not supported`);
  const step = isList(value) ? value[0] : null;
  if (!isList(step)) throw syntaxError(line, "[[:send KEY VALUE]] or [[:poll]]", value);
  return step;
};

const isSend = ([name]: readonly Json[]): boolean => name === "send" || name === ":send";

/**
 * One client. The history does not record from which offsets it polls: it continues after what it
 * has received, and where that is unknown, the call names no offset.
 */
export class KafkaClient {
  readonly #keyOf: (value: Json) => string;
  #offsets = new Map<string, number>();
  /** Whether the server may move its keys and offsets at any time. */
  #isSubscribed = false;

  constructor(keyOf: (value: Json) => string) {
    this.#keyOf = keyOf;
  }

  /** Takes note of the completion of an operation of `KAFKA_SETUP`, or of a poll that failed. */
  restart(f: string, { fields }: Entry, isOk: boolean): void {
    if (f === "assign" || f === "subscribe") this.#isSubscribed = f === "subscribe";
    const { value, "seek-to-beginning?": rewinds } = fields;
    const keys = isOk && rewinds === true && isList(value) ? value : [];
    this.#offsets = new Map(keys.map((key) => [this.#keyOf(key), 0]));
  }

  invocationOf(entry: Entry): { readonly key: Json; readonly call: Call } {
    const step = stepIn(entry);
    const [, key = null, value = null] = step;
    if (isSend(step)) return { key, call: { do: "send", value } };
    return { key: null, call: { do: "poll", offsets: {} } };
  }

  responseOf(entry: Entry): { readonly answer: Json; readonly call?: Call } {
    const step = stepIn(entry);
    if (isSend(step)) {
      const sent = step[2] ?? null;
      if (isPair(sent)) return { answer: sent[0] };
      throw syntaxError(entry.line, "[OFFSET VALUE] in a completed send", step);
    }
    const answer = step[1] ?? {};
    if (this.#isSubscribed) this.#offsets.clear();
    const offsets = new Map(this.#offsets);
    for (const [key, messages] of Object.entries(isRecord(answer) ? answer : {}))
      for (const [offset] of isList(messages) ? messages.filter(isPair) : []) {
        if (typeof offset !== "number") continue;
        this.#offsets.set(key, Math.max(offset + 1, this.#offsets.get(key) ?? 0));
      }
    return { answer, call: { do: "poll", offsets: Object.fromEntries(offsets) } };
  }
}
