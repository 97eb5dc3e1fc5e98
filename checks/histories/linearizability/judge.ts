/** Checks a client history for linearizability, sequential consistency or a session guarantee. */
import { UsageError } from "../../base/errors.ts";
import { host } from "../../base/host/host.ts";
import { Pacer } from "../../base/pacer.ts";
import type { Json } from "../../results/trace.ts";
import { expectCalls, isRead } from "./calls.ts";
import { smallestConflict } from "./conflicts/smallest.ts";
import { decide, type Limits, takeTurn } from "./decide.ts";
import {
  GUARANTEES,
  inOrder,
  type Judgement,
  type JudgeOptions,
  OBJECTS,
  type Operation,
  type Question,
} from "./history.ts";
import { isOfSession, searchFor } from "./question.ts";
import { riddleOf } from "./sessions.ts";
import { byKey, inventedIn } from "./values.ts";

/** The default time limit in seconds and memory limit in MiB. */
const SECONDS = 60;
const MEMORY = 512;
/**
 * Step limit (base, and per operation) for trying linearizability before sequential consistency.
 */
const STEPS = 2 ** 18;
const STEPS_EACH = 16;

/**
 * Checks whether a history satisfies a consistency model (by default, linearizability).
 * @throws UsageError for an operation that the object does not support.
 */
export const judge = async (
  operations: readonly Operation[],
  options: JudgeOptions,
): Promise<Judgement> => {
  const { object, guarantee = "linearizable" } = options;
  expectOne("object", object, OBJECTS);
  expectOne("guarantee", guarantee, GUARANTEES);
  expectCalls(operations, object);
  const { initial = usualInitial(operations) } = options;
  const judgement = await judgementOf(operations, { ...options, guarantee, initial });
  return object === "register" || object === "store" ? { ...judgement, initial } : judgement;
};

/** The default initial value: `""` if there are appends and no read of null; otherwise null. */
const usualInitial = (operations: readonly Operation[]): Json =>
  operations.some(({ call }) => call.do === "append") &&
  !operations.some(({ call, answer }) => isRead(call.do) && answer === null)
    ? ""
    : null;

const judgementOf = async (
  operations: readonly Operation[],
  options: JudgeOptions & Question,
): Promise<Judgement> => {
  const { object, guarantee, initial, signal, seconds = SECONDS, memory = MEMORY } = options;
  const riddle = isOfSession(guarantee) ? riddleOf(operations, initial) : null;
  if (riddle !== null) return { verdict: "unknown", conflict: null, reason: riddle };
  const keys = byKey(operations);
  const [invented] =
    object === "counter" ? [] : keys.flatMap((part) => inventedIn(part, initial) ?? []);
  if (invented !== undefined)
    return { verdict: "no", conflict: [invented], isFewest: true, reason: null };
  const limits = { pacer: new Pacer(host, { timeout: seconds, signal }), bytes: memory * 2 ** 20 };
  const isImplied = guarantee === "sequential" && areOneAtATime(operations);
  if (isImplied && (await isSoonLinearizable(keys, options, limits)))
    return { verdict: "yes", conflict: null, reason: null };
  // Only linearizability is compositional, so only it can be checked key by key.
  const parts = guarantee === "linearizable" ? keys : [operations];
  const starts = parts.map((part) => () => searchFor(part, options));
  const decision = await decide(starts, limits);
  const { verdict } = decision;
  if (verdict === "yes") return { verdict, conflict: null, reason: null };
  if (verdict === "no")
    return { verdict, ...(await smallestConflict(parts, decision, options, limits)), reason: null };
  const where = parts.length > 1 ? ` for key ${JSON.stringify(parts[decision.part]![0]!.key)}` : "";
  const reasons = {
    time: `${seconds} ${seconds === 1 ? "second was" : "seconds were"} not enough`,
    memory: `${memory} MiB were not enough`,
    interrupt: "interrupted",
  };
  return { verdict, conflict: null, reason: reasons[decision.stopped] + where };
};

/**
 * Shortcut for sequential consistency: a bounded search for a linearization, which implies it and
 * can be found key by key.
 */
const isSoonLinearizable = async (
  keys: readonly (readonly Operation[])[],
  { object, initial }: Question,
  { pacer, bytes }: Limits,
): Promise<boolean> => {
  for (const part of keys) {
    const search = searchFor(part, { object, guarantee: "linearizable", initial });
    const steps = STEPS + STEPS_EACH * part.length;
    if ((await takeTurn(search, steps, pacer, bytes)) !== true) return false;
  }
  return true;
};

/** Whether real-time order includes each client's program order. Coarse clocks can break this. */
const areOneAtATime = (operations: readonly Operation[]): boolean => {
  const ends = new Map<string, number>();
  for (const { client, start, end } of inOrder(operations)) {
    if (start <= (ends.get(client) ?? -Infinity)) return false;
    if (end !== null) ends.set(client, end);
  }
  return true;
};

const expectOne = (option: string, value: string, known: readonly string[]): void => {
  if (!known.includes(value))
    throw new UsageError(`there is no ${option} "${value}": expected ${known.join(", ")}`);
};
