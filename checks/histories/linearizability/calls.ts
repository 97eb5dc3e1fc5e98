/** Refuses operations that an object does not have, before anybody wonders about a verdict. */
import { UsageError } from "../../base/errors.ts";
import type { Json } from "../../results/trace.ts";
import type { ObjectKind, Operation } from "./history.ts";

type Kind = "value" | "text" | "number" | "boolean" | "null";

interface Form {
  readonly fields: Readonly<Record<string, Kind>>;
  readonly answer: Kind;
}

const read: Form = { fields: {}, answer: "value" };
const write: Form = { fields: { value: "value" }, answer: "null" };
const swap: Form = { fields: { from: "value", to: "value" }, answer: "boolean" };
const done: Form = { fields: {}, answer: "null" };

const FORMS: Readonly<Record<ObjectKind, Readonly<Record<string, Form>>>> = {
  register: { read, write, "compare-and-set": swap },
  store: {
    get: read,
    put: write,
    append: { fields: { value: "text" }, answer: "null" },
    "compare-and-set": swap,
  },
  queue: { enqueue: write, dequeue: read },
  lock: { acquire: done, release: done },
  counter: {
    add: { fields: { amount: "number" }, answer: "null" },
    read: { fields: {}, answer: "number" },
  },
};

export const callsOf = (object: ObjectKind): readonly string[] => Object.keys(FORMS[object]);

export const isRead = (name: string): boolean => name === "read" || name === "get";

/** Whether an operation never changes the object, in whatever state it takes effect. */
export const isObservation = ({ call, answer }: Operation): boolean =>
  isRead(call.do) ||
  (call.do === "dequeue" && answer === null) ||
  (call.do === "compare-and-set" && (answer === false || call["from"] === call["to"]));

/** Whether an operation is a dequeue without an answer, which may have taken any element. */
export const isLostDequeue = ({ call, end }: Operation): boolean =>
  call.do === "dequeue" && end === null;

/** Whether what a call does depends on who calls: only the holder of a lock can release it. */
export const isPersonal = ({ call }: Operation): boolean =>
  call.do === "acquire" || call.do === "release";

/** @throws UsageError for the first operation that the object does not have. */
export const expectCalls = (operations: readonly Operation[], object: ObjectKind): void => {
  const isKeyed = operations.some(({ key }) => key !== null);
  for (const operation of operations) {
    const fault = keyFaultOf(operation, object, isKeyed) ?? faultOf(operation, object);
    if (fault !== null) throw new UsageError(`line ${operation.line}: ${fault}`);
  }
};

/**
 * Calls without a key would all concern one value, which nobody means who has misspelt it.
 * @param isKeyed whether some call has a key.
 */
const keyFaultOf = (
  { key, call }: Operation,
  object: ObjectKind,
  isKeyed: boolean,
): string | null => {
  if (key !== null) return null;
  if (isKeyed) return `${call.do} without a "key", which other calls have`;
  if (object !== "store" || !callsOf(object).includes(call.do)) return null;
  return `${call.do} without a "key": an object of one value has the calls read and write`;
};

const faultOf = ({ call, answer, start, end }: Operation, object: ObjectKind): string | null => {
  const forms = FORMS[object];
  const form = Object.hasOwn(forms, call.do) ? forms[call.do] : undefined;
  if (form === undefined)
    return `a ${object} has no "${call.do}": expected ${Object.keys(forms).join(", ")}`;
  for (const [field, kind] of Object.entries(form.fields))
    if (!fits(call[field], kind)) return `${call.do} without a ${kind} as "${field}"`;
  if (answer !== undefined && !fits(answer, form.answer))
    return `${call.do} was answered ${JSON.stringify(answer)}: ${adviceOn(answer, form.answer)}`;
  if (object === "queue" && call["value"] === null)
    return "enqueue of null, which stands for the answer of an empty queue";
  if ((answer === undefined) !== (end === null))
    return `${call.do} has ${end === null ? "an answer but no end" : "an end but no answer"}`;
  return end !== null && end < start ? `${call.do} ends before it starts` : null;
};

/** Systems answer "OK" or true where a history only says that a call is done. */
const adviceOn = (answer: Json, expected: Kind): string => {
  if (expected !== "null") return `expected a ${expected}`;
  return answer === false
    ? 'write "outcome": "failed" if it did not take effect'
    : 'write "answer": null if it is done';
};

const fits = (value: Json | undefined, kind: Kind): boolean => {
  if (value === undefined) return false;
  if (kind === "value") return true;
  if (kind === "null") return value === null;
  return typeof value === (kind === "text" ? "string" : kind);
};
