/**
 * Parses a recorded history of client calls into the operations that `checkHistory` takes, and
 * infers the data type that they operate on, such as a register or a queue.
 */
import { UsageError } from "../../base/errors.ts";
import { isRecord } from "../../base/values.ts";
import { OBJECTS } from "../../results/constants.ts";
import type { Json } from "../../results/trace.ts";
import {
  byInvocation,
  type Call,
  type ObjectKind,
  type Operation,
  type OwnObject,
} from "../linearizability/history.ts";
import { isNilStep } from "../linearizability/ambiguous-calls.ts";
import { callsOf } from "../linearizability/validate.ts";
import { isRead } from "../linearizability/values.ts";
import { isAboutRivalOrder } from "../time-warnings.ts";
import { excerptForError, toArithmeticValue, isJsonList } from "./entry.ts";
import type { Event, Ignored, Interpretation, InvocationEvent } from "./event.ts";
import { forEachPair, type Indexed, type EventPair } from "./pairing.ts";
import { readEvents } from "./read-events.ts";

/**
 * The options of `readHistory`: the data type, and how to interpret ambiguous responses.
 * @category Histories
 */
export interface ReadHistoryOptions {
  /** The data type that the history's calls operate on. Default: inferred from the calls. */
  readonly object?: ObjectKind | OwnObject;
  /**
   * Whether a failed compare-and-set in a Jepsen history shows that the value differed (`observed`)
   * or is dropped (`skipped`). The default depends on the format and the error. For an error of
   * unknown meaning, `checkHistory` tries both readings.
   */
  readonly failedCas?: Interpretation;
  /**
   * Whether a read of nil shows that there was no value (`observed`) or is dropped (`skipped`). The
   * default depends on the format. Where it is to drop them, `checkHistory` tries both readings.
   */
  readonly readsOfNil?: Interpretation;
}

/**
 * The recorded calls and responses of clients, as `readHistory` parses them for `checkHistory`.
 * @category Histories
 */
export interface History {
  /** The operations to check, in invocation order. Failed and skipped calls are not included. */
  readonly operations: readonly Operation[];
  /** The data type that the calls operate on, as given or as inferred from them. */
  readonly object: ObjectKind | OwnObject;
  /** The calls that did not take effect. */
  readonly failed: readonly Operation[];
  /**
   * The number of failed compare-and-sets and reads of nil that were left out of the check. In a
   * Jepsen history, such a response need not say anything about the stored value; see the options
   * `failedCas` and `readsOfNil`.
   */
  readonly skipped: number;
  /**
   * The calls with a response that was left out although neither an option nor the format says so.
   * `checkHistory` checks the history with them too.
   */
  readonly ambiguous: readonly Operation[];
  /** Counts of the other records that are not checked, such as `{ "nemesis event": 4 }`. */
  readonly ignored: Ignored;
  /** Guesses that the reader made and that the verdict depends on, such as sorting by timestamp. */
  readonly warnings: readonly string[];
  /**
   * The same history in the order of its timestamps, if they contradict the order of its lines.
   * `checkHistory` checks both.
   */
  readonly byTime?: History | undefined;
}

/**
 * Parses a record of clients' calls and responses (a history), in JSON lines, Jepsen's format or
 * another of docs/code/histories.md. To check it, call `checkHistory(history.operations, history)`.
 *
 * @param text the history, or a function that yields it in chunks; it may be called several times.
 * @throws UsageError prefixed with the line number
 * @example
 * ```ts
 * import { checkHistory, readHistory } from "strategos";
 *
 * declare const text: string; // The contents of a file such as history.jsonl.
 *
 * const history = readHistory(text);
 * const result = await checkHistory(history.operations, history);
 * ```
 * @category Histories
 */
export const readHistory = (
  text: string | (() => Iterable<string>),
  options: ReadHistoryOptions = {},
): History => {
  const chunks = typeof text === "string" ? () => [text.replace(/^\u{feff}/u, "")] : text;
  const history = historyOf(chunks, options);
  if (!history.warnings.some(isAboutRivalOrder)) return history;

  try {
    return { ...history, byTime: historyOf(chunks, options, "time") };
  } catch (error) {
    // Some times are missing, or they put a response before its invocation.
    if (error instanceof UsageError) return history;
    throw error;
  }
};

const historyOf = (
  chunks: () => Iterable<string>,
  options: ReadHistoryOptions,
  order?: "time",
): History => {
  const purpose = typeof options.object === "object" ? "own" : "built-in";
  const read = readEvents(chunks, purpose, (events) => operationsOf(events, options), order);

  const { result } = read;
  const others = [...result.failed, ...result.absences];
  const object =
    options.object ??
    inferObject(others.length === 0 ? result.operations : [...result.operations, ...others]);
  const { operations, failed, skipped, strays } = classifyAbsentReads(result, object, options);
  const { ambiguous } = result;
  if (typeof object === "string")
    for (const group of [operations, failed, ambiguous]) adaptTo(object, group);

  const ignored = {
    ...(failed.length > 0 && { "failed call": failed.length }),
    ...(strays > 0 && { "unpaired outcome": strays }),
    ...read.ignored,
  };
  return { operations, object, failed, skipped, ambiguous, ignored, warnings: read.warnings };
};

/**
 * Decides what a read that failed with "key does not exist" means. For a register or a key-value
 * store, it is a successful read of null, subject to the option `readsOfNil`. For any other data
 * type, it is a failed call.
 */
const classifyAbsentReads = (
  paired: Operations,
  object: ObjectKind | OwnObject,
  { readsOfNil }: ReadHistoryOptions,
): Operations => {
  const { operations, failed, absences, skipped } = paired;
  if (absences.length === 0) return paired;
  if (object !== "register" && object !== "store") {
    const failedReads = absences.map((read) => ({ ...read, answer: undefined, isFailed: true }));
    return { ...paired, failed: [...failed, ...failedReads] };
  }
  return readsOfNil === "skipped"
    ? { ...paired, skipped: skipped + absences.length }
    : { ...paired, operations: byInvocation([...operations, ...absences]) };
};

interface Operations extends Pick<History, "operations" | "failed" | "skipped" | "ambiguous"> {
  /** The reads that failed because their key does not exist, recorded with the response null. */
  readonly absences: readonly Operation[];
  /**
   * The number of `:info` records without an invocation, which is how Jepsen logs network events.
   */
  readonly strays: number;
}

/** Turns the events of a history into the operations that a consistency check takes. */
const operationsOf = (events: Iterable<Event>, policy: ReadHistoryOptions): Operations => {
  const operations: Operation[] = [];
  const failed: Operation[] = [];
  const absences: Operation[] = [];
  const ambiguous: Operation[] = [];
  let skipped = 0;
  let strays = 0;

  const addFailedCas = (operation: Operation, byDefault: Interpretation): void => {
    if ((policy.failedCas ?? byDefault) === "observed") return void operations.push(operation);
    skipped++;
    if (policy.failedCas === undefined) ambiguous.push(operation);
  };
  const addNilRead = (operation: Operation): void => {
    if (policy.readsOfNil === undefined) ambiguous.push(operation);
  };

  const add = ({ invoked, completed }: EventPair): void => {
    if (completed === null || completed.event.kind === "unknown") {
      if (invoked === null) strays++;
      else operations.push(createOperation(invoked, undefined, null));
      return;
    }

    const { event, at } = completed;
    if (invoked === null)
      throw new UsageError(
        `${event.line}: client ${excerptForError(event.client)} has a response without an invocation`,
      );

    const { answer, defaultInterpretation, isAbsent = false, call = invoked.event.call } = event;
    if (event.kind === "failed") {
      // Jepsen defines a bare `:fail` as a call without an effect, so by default it is not ambiguous.
      const isPlainFailure =
        event.isBare === true &&
        defaultInterpretation === "skipped" &&
        policy.failedCas === undefined;
      if (isAbsent && isRead(call.do)) absences.push(createOperation(invoked, null, at));
      else if (defaultInterpretation === undefined || isPlainFailure)
        failed.push({ ...createOperation(invoked, undefined, at), isFailed: true });
      else
        addFailedCas(
          createOperation(invoked, isAbsent ? "absent" : false, at),
          defaultInterpretation,
        );
    } else if ((policy.readsOfNil ?? defaultInterpretation) !== "skipped")
      operations.push(createOperation(invoked, answer, at, call));
    else if (answer === null && isRead(call.do)) {
      skipped++;
      addNilRead(createOperation(invoked, answer, at, call));
    } else if (call.do === "txn" && isJsonList(answer) && isJsonList(call["value"])) {
      const isKept = (step: Json, place: number): boolean =>
        !(isJsonList(step) && step[0] === "r" && isNilStep(answer[place]));
      const steps = answer.filter(isKept);
      skipped += answer.length - steps.length;
      if (steps.length < answer.length) addNilRead(createOperation(invoked, answer, at, call));
      if (steps.length > 0 || answer.length === 0)
        operations.push(
          createOperation(invoked, steps, at, { ...call, value: call["value"].filter(isKept) }),
        );
    } else operations.push(createOperation(invoked, answer, at, call));
  };

  forEachPair(events, add, rejectOverlap);
  return { operations: sortByStart(operations), failed, absences, skipped, ambiguous, strays };
};

/**
 * Sorts operations by `start` in linear time. Starts are distinct event positions, so each can
 * index an array.
 */
const sortByStart = (operations: readonly Operation[]): readonly Operation[] => {
  const last = operations.reduce((max, { start }) => Math.max(max, start), 0);
  const numbers = new Uint32Array(last + 1);
  for (let at = 0; at < operations.length; at++) numbers[operations[at]!.start] = at + 1;

  const sorted: Operation[] = [];
  for (let at = 0; at <= last; at++)
    if (numbers[at]! > 0) sorted.push(operations[numbers[at]! - 1]!);
  return sorted;
};

const createOperation = (
  { event, at: start }: Indexed<InvocationEvent>,
  answer: Operation["answer"],
  end: number | null,
  call: Call = event.call,
): Operation => {
  const { client, key, line, index, node, isFinal } = event;
  const plain = event.hasIndex
    ? { client, key, call, answer, start, end, line, index }
    : { client, key, call, answer, start, end, line };
  if (node === undefined && !isFinal) return plain;
  const where = { ...(node !== undefined && { node }), ...(isFinal && { isFinal }) };
  return { ...plain, ...where };
};

const rejectOverlap = (
  { client, call, line: since }: InvocationEvent,
  { line }: InvocationEvent,
): never => {
  throw new UsageError(
    `${line}: client ${excerptForError(client)} calls again, but its ${excerptForError(call.do)} of line ${since} ` +
      'has no outcome: if it is unknown, record that first ("outcome": "unknown"; for Jepsen, ' +
      "type info)",
  );
};

/** Maps the names of a register's calls to their equivalents in a key-value store. */
const STORE_NAMES: ReadonlyMap<string, string> = new Map([
  ["read", "get"],
  ["write", "put"],
]);

/**
 * Infers a history's data type: the first built-in type that supports all calls of the history. If
 * there is no such type, only the history's first call is considered.
 *
 * The names of calls do not tell a set from a counter (both have `add`), nor a register from a bank
 * if there are only reads. In these cases the values in the history decide.
 */
const inferObject = (operations: readonly Operation[]): ObjectKind => {
  const names = new Set<string>();
  for (const { call } of operations) names.add(call.do);
  const isKeyed = operations.some(({ key }) => key !== null);

  const supports = (object: ObjectKind, name: string): boolean =>
    callsOf(object).includes(
      object === "store" && isKeyed ? (STORE_NAMES.get(name) ?? name) : name,
    );
  const candidates = OBJECTS.filter((object) => object !== "register" || !isKeyed);
  const withCalls = (callNames: readonly string[]): ObjectKind | undefined =>
    candidates.find((object) => callNames.every((name) => supports(object, name)));
  const fallback = isKeyed ? "store" : "register";
  const object = withCalls([...names]) ?? withCalls([...names].slice(0, 1)) ?? fallback;

  if (object === "counter" && !names.has("increment") && operations.some(isSetOperation))
    return "set";
  const onlyReads = object === "register" && names.size === 1 && names.has("read");
  return onlyReads && operations.some(({ answer }) => isBalances(answer)) ? "bank" : object;
};

const isSetOperation = ({ call, answer }: Operation): boolean =>
  isJsonList(answer) || call["value"] !== undefined;

const isBalances = (answer: Json | undefined): boolean => {
  const accounts = isRecord(answer) ? Object.entries(answer) : [];
  return (
    accounts.length > 1 &&
    accounts.every(([account, balance]) => /^\d+$/.test(account) && typeof balance === "number")
  );
};

/**
 * Rewrites calls and responses to the form that `object` expects: `read` becomes a store's `get`,
 * for example. It works in place, because a copy would double the history's memory.
 * @throws UsageError for a number too large for arithmetic, or a transaction that appends to a list
 */
const adaptTo = (object: ObjectKind, operations: readonly Operation[]): void => {
  for (const operation of operations) {
    const { key, call, answer, line } = operation;
    const name = object === "store" && key !== null ? STORE_NAMES.get(call.do) : undefined;
    if (name !== undefined) (call as { do: string }).do = name;
    if (call.do === "txn" && isJsonList(call["value"]) && call["value"].some(isAppend))
      throw new UsageError(`${line}: this is a transaction, which strategos transactions checks`);

    const { amount } = call;
    if (object === "set" && amount !== undefined)
      Object.assign(operation, { call: { do: call.do, value: amount } });
    else if (typeof amount === "string")
      Object.assign(call, { amount: toArithmeticValue(amount, line) });
    if (typeof answer === "string" && (object === "counter" || call.do === "increment"))
      Object.assign(operation, { answer: toArithmeticValue(answer, line) });
  }
};

const isAppend = (step: Json): boolean => isJsonList(step) && step[0] === "append";
