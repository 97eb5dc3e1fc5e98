/** Recognises the histories of registers, queues and counters that no system could have failed. */
import { type HistoryCaveat, historyCaveat } from "../../results/history-caveats.ts";
import type { Json } from "../../results/trace.ts";
import { withAmbiguousCalls } from "./ambiguous-calls.ts";
import {
  type CheckHistoryOptions,
  type Guarantee,
  type Operation,
  takesInitial,
} from "./history.ts";
import type { RegisterStep } from "./multi-register.ts";
import { isRead, sortedJson } from "./values.ts";

/**
 * The caveat of a history that has a valid order, if it lacks successful reads or writes, or the
 * sessions that its guarantee is about.
 * @param initial the value with which the registers start.
 */
export const caveatsOfVacuity = (
  operations: readonly Operation[],
  { object, guarantee = "linearizable", ambiguous = [] }: CheckHistoryOptions,
  initial: Json = object === "counter" ? 0 : null,
): readonly HistoryCaveat[] => {
  if (!takesInitial(object) && object !== "queue" && object !== "counter") return [];

  const all = (test: (operation: Operation) => boolean): boolean =>
    [operations, ambiguous].every((calls) =>
      calls.every((operation) => operation.answer === undefined || test(operation)),
    );
  if (all(isBlindWrite)) return [historyCaveat("no-reads")];
  const isInitial = (value: Json) => value === null || sortedJson(value) === sortedJson(initial);
  if (all((operation) => showsNoWrite(operation, isInitial))) return [historyCaveat("no-writes")];

  const needsSessions = guarantee !== "linearizable" && takesInitial(object);
  return needsSessions && !hasSession(withAmbiguousCalls(operations, ambiguous), guarantee)
    ? [historyCaveat("no-sessions", SESSIONS[guarantee] ?? "reads after another call")]
    : [];
};

/** What a client must do to test a guarantee, unless that is to read after any other call. */
const SESSIONS: Partial<Record<Guarantee, string>> = {
  sequential: "makes two calls",
  "read-your-writes": "reads a key after writing it",
  "monotonic-reads": "reads a key twice",
};

/** Whether some client makes two successful calls that the guarantee relates. */
const hasSession = (operations: readonly Operation[], guarantee: Guarantee): boolean => {
  const isByKey = guarantee === "read-your-writes" || guarantee === "monotonic-reads";
  const begun = new Set<string>();
  for (const { client, key, call, answer } of operations) {
    if (answer === undefined) continue;
    const session = sortedJson([client, isByKey ? key : null]);
    const reads = isRead(call.do);
    if (begun.has(session) && (reads || guarantee === "sequential")) return true;
    if (!isByKey || reads === (guarantee === "monotonic-reads")) begun.add(session);
  }
  return false;
};

const stepsOf = ({ answer }: Operation) => answer as readonly RegisterStep[];

/** Whether a call is a write that returns nothing, and so fits any order. */
const isBlindWrite = (operation: Operation): boolean => {
  const { call, answer } = operation;
  if (call.do === "txn") return stepsOf(operation).every(([kind]) => kind !== "r");
  if (call.do === "add" || call.do === "increment") return answer === null;
  return ["write", "put", "append", "delete", "enqueue"].includes(call.do);
};

/** Whether a system that ignores every write could have given this response. */
const showsNoWrite = (operation: Operation, isInitial: (value: Json) => boolean): boolean => {
  const { call, answer = null } = operation;
  if (call.do === "txn")
    return stepsOf(operation).every(([kind, , value]) => kind === "r" && isInitial(value));
  if (call.do === "compare-and-set") return answer !== true;
  return (isRead(call.do) || call.do === "dequeue") && isInitial(answer);
};
