/** Validates a history's operations against the object's interface before checking starts. */
import { lineError } from "../../base/errors.ts";
import { isRecord } from "../../base/values.ts";
import type { Json } from "../../results/trace.ts";
import type { ObjectKind, Operation, OwnObject } from "./history.ts";
import { isRead, sortedJson } from "./values.ts";

type Kind = keyof typeof KINDS;

interface Signature {
  readonly fields: Readonly<Record<string, Kind>>;
  readonly answer: Kind;
  /** Whether the response may also be null, which only acknowledges the call. */
  readonly isAnswerOptional?: true;
}

const read: Signature = { fields: {}, answer: "value" };
const write: Signature = { fields: { value: "value" }, answer: "null" };
const compareAndSet: Signature = { fields: { from: "value", to: "value" }, answer: "success" };
const command: Signature = { fields: {}, answer: "null" };
const increment: Signature = { fields: { amount: "number" }, answer: "number" };

const SIGNATURES: Readonly<Record<ObjectKind, Readonly<Record<string, Signature>>>> = {
  register: { read, write, "compare-and-set": compareAndSet, delete: command, increment },
  store: {
    get: read,
    put: write,
    append: { fields: { value: "text" }, answer: "null" },
    "compare-and-set": compareAndSet,
    delete: command,
    increment,
  },
  queue: { enqueue: write, dequeue: read },
  lock: { acquire: command, release: command },
  mutex: { acquire: command, release: command },
  counter: {
    add: { ...increment, isAnswerOptional: true },
    read: { fields: {}, answer: "number" },
    increment,
  },
  "multi-register": { txn: { fields: { value: "list" }, answer: "list" } },
  set: { add: write, read: { fields: {}, answer: "list" } },
  bank: {
    transfer: { fields: { from: "value", to: "value", amount: "number" }, answer: "null" },
    read: { fields: {}, answer: "map of balances" },
  },
  log: {
    send: { fields: { value: "value" }, answer: "whole number" },
    poll: { fields: { offsets: "map of offsets" }, answer: "map of [offset, value] lists" },
    "commit-offsets": { fields: { offsets: "map of offsets" }, answer: "null" },
    "list-committed-offsets": { fields: { keys: "list" }, answer: "map of offsets" },
  },
  echo: { echo: { fields: { value: "value" }, answer: "value" } },
  ids: { generate: read },
};

export const callsOf = (object: ObjectKind): readonly string[] => Object.keys(SIGNATURES[object]);

/**
 * Whether an operation leaves the object's state unchanged in every order that fits its response.
 * Besides reads, this includes a dequeue that found the queue empty, and a failed compare-and-set.
 */
export const isReadOnly = ({ call, answer }: Operation): boolean =>
  isRead(call.do) ||
  call.do === "query" ||
  (call.do === "dequeue" && answer === null) ||
  (call.do === "compare-and-set" && (answer === false || call["from"] === call["to"]));

/** Whether an operation is a pending dequeue (no response), which may have removed any element. */
export const isPendingDequeue = ({ call, end }: Operation): boolean =>
  call.do === "dequeue" && end === null;

/** @throws UsageError for the first operation that is invalid for this type of object. */
export const validateOperations = (
  operations: readonly Operation[],
  object: ObjectKind | OwnObject,
): void => {
  const isKeyed = operations.some(({ key }) => key !== null);
  for (const operation of operations) {
    const error =
      keyErrorOf(operation, object, isKeyed) ??
      (typeof object === "string" ? callErrorOf(operation, object) : null) ??
      timeErrorOf(operation);
    if (error !== null) throw lineError(operation.line, error);
  }
};

/**
 * Returns an error message if an operation needs a key and has none; otherwise null. Without this
 * check, a misspelt `key` field would silently make all operations act on a single object.
 * @param isKeyed whether any operation has a key.
 */
const keyErrorOf = (
  { key, call }: Operation,
  object: ObjectKind | OwnObject,
  isKeyed: boolean,
): string | null => {
  if (key !== null) return null;
  if (object === "log") return call.do === "send" ? 'send without a "key"' : null;
  if (isKeyed) return `${call.do} without a "key", which other calls have`;
  if (object !== "store" || !callsOf(object).includes(call.do)) return null;
  return `${call.do} without a "key": an object of one value has the calls read and write`;
};

/** What is wrong with the name, the fields or the response of a call, if anything. */
export const callErrorOf = (
  { call, answer }: Pick<Operation, "call" | "answer">,
  object: ObjectKind,
): string | null => {
  const signatures = SIGNATURES[object];
  const signature = Object.hasOwn(signatures, call.do) ? signatures[call.do] : undefined;
  if (signature === undefined)
    return `a ${object} has no "${call.do}": expected ${Object.keys(signatures).join(", ")}`;

  for (const field in signature.fields) {
    const kind = signature.fields[field]!;
    if (!fits(call[field], kind)) return `${call.do} without a ${kind} as "${field}"`;
  }

  const isAcknowledged = answer === null && signature.isAnswerOptional === true;
  if (answer !== undefined && !isAcknowledged && !fits(answer, signature.answer))
    return `${call.do} returned ${JSON.stringify(answer)}: ${adviceOn(answer, signature.answer)}`;
  if (object === "queue" && call["value"] === null)
    return "enqueue of null, which is reserved for a dequeue from an empty queue";
  return object === "multi-register"
    ? stepsErrorOf(call["value"] as Json[], answer as Json[])
    : null;
};

const isStep = (step: Json): step is readonly Json[] =>
  Array.isArray(step) && step.length === 3 && (step[0] === "r" || step[0] === "w");

const stepsErrorOf = (steps: readonly Json[], answered = steps): string | null => {
  if (!steps.every(isStep) || !answered.every(isStep))
    return 'txn on a multi-register: expected steps like ["r", KEY, VALUE] or ["w", KEY, VALUE]';
  const [requested, given] = [steps, answered].map((all) =>
    sortedJson(all.map((step) => (step[0] === "r" ? step.slice(0, 2) : step))),
  );
  return requested === given ? null : "txn returned other steps than it was invoked with";
};

const timeErrorOf = ({ call, answer, start, end }: Operation): string | null => {
  if ((answer === undefined) !== (end === null))
    return `${call.do} has ${end === null ? "an answer but no end" : "an end but no answer"}`;
  return end !== null && end < start ? `${call.do} ends before it starts` : null;
};

/** The hint for a response of the wrong type, such as "OK" or true where null is expected. */
const adviceOn = (answer: Json, expected: Kind): string => {
  if (expected === "success") return 'expected a boolean, "absent" or "mismatch"';
  if (expected !== "null") return `expected a ${expected}`;
  return answer === false
    ? 'write "outcome": "failed" if it did not take effect'
    : 'write "answer": null if it is done';
};

const fits = (value: Json | undefined, kind: Kind): boolean =>
  value !== undefined && (KINDS[kind] as Test)(value);

type Test = (value: unknown) => boolean;

const mapOf =
  (test: Test): Test =>
  (value) =>
    isRecord(value) && Object.values(value).every(test);

const isMessage: Test = (pair) =>
  Array.isArray(pair) && pair.length === 2 && Number.isSafeInteger(pair[0]);

/** The type tests for arguments and responses, keyed by the type's name in error messages. */
const KINDS = {
  value: () => true,
  null: (value) => value === null,
  text: (value) => typeof value === "string",
  number: (value) => typeof value === "number",
  success: (value) => typeof value === "boolean" || value === "absent" || value === "mismatch",
  list: Array.isArray,
  "whole number": Number.isSafeInteger,
  // Accept null balances here, so that the bank checker reports them as a bug of the tested system,
  // instead of the history being rejected as malformed.
  "map of balances": mapOf((balance) => balance === null || typeof balance === "number"),
  "map of offsets": mapOf(Number.isSafeInteger),
  "map of [offset, value] lists": mapOf((list) => Array.isArray(list) && list.every(isMessage)),
} satisfies Record<string, Test>;
