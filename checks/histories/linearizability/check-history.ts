/** Checks a client history for linearizability, sequential consistency or a session guarantee. */
import { UsageError } from "../../base/errors.ts";
import { host } from "../../base/host/host.ts";
import { Pacer } from "../../base/pacer.ts";
import type { Json } from "../../results/trace.ts";
import { checkInvariants, defaultGuarantee } from "../invariants/check-invariants.ts";
import { validateOperations, isRead } from "./validate.ts";
import { smallestConflict } from "./conflicts/smallest.ts";
import { decide, type Limits, takeTurn } from "./decide.ts";
import {
  GUARANTEES,
  byInvocation,
  type CheckHistoryResult,
  type CheckHistoryOptions,
  OBJECTS,
  type Operation,
  type HistorySpec,
} from "./history.ts";
import { isSessionGuarantee, searchFor } from "./dispatch.ts";
import { unsupportedReason } from "./sessions.ts";
import { byKey, findGarbageRead } from "./values.ts";

/** The default time limit in seconds and memory limit in MiB. */
const SECONDS = 60;
const MEMORY = 512;
/**
 * Step limit (base, and per operation) for trying linearizability before sequential consistency.
 */
const STEPS = 2 ** 18;
const STEPS_PER_OPERATION = 16;

/**
 * Checks whether a history satisfies a consistency model (by default, linearizability).
 * @throws UsageError for an operation that the object does not support.
 */
export const checkHistory = async (
  operations: readonly Operation[],
  options: CheckHistoryOptions,
): Promise<CheckHistoryResult> => {
  const { object, guarantee = defaultGuarantee(object) } = options;
  expectOne("object", object, OBJECTS);
  expectOne("guarantee", guarantee, GUARANTEES);
  validateOperations(operations, object);
  const checked = checkInvariants(operations, { ...options, guarantee });
  if (checked !== null) return checked;
  const { initial = defaultInitial(operations) } = options;
  const result = await checkValidated(operations, { ...options, guarantee, initial });
  return object === "register" || object === "store" ? { ...result, initial } : result;
};

/** The default initial value: `""` if there are appends and no read of null; otherwise null. */
const defaultInitial = (operations: readonly Operation[]): Json =>
  operations.some(({ call }) => call.do === "append") &&
  !operations.some(({ call, answer }) => isRead(call.do) && answer === null)
    ? ""
    : null;

const checkValidated = async (
  operations: readonly Operation[],
  options: CheckHistoryOptions & HistorySpec,
): Promise<CheckHistoryResult> => {
  const { object, guarantee, initial, signal, seconds = SECONDS, memory = MEMORY } = options;
  const unsupported = isSessionGuarantee(guarantee) ? unsupportedReason(operations, initial) : null;
  if (unsupported !== null) return { verdict: "unknown", conflict: null, reason: unsupported };
  const keys = byKey(operations);
  const [garbageRead] =
    object === "counter" ? [] : keys.flatMap((part) => findGarbageRead(part, initial) ?? []);
  if (garbageRead !== undefined)
    return { verdict: "no", conflict: [garbageRead], isFewest: true, reason: null };
  const limits = { pacer: new Pacer(host, { timeout: seconds, signal }), bytes: memory * 2 ** 20 };
  const isImplied = guarantee === "sequential" && areClientsSequential(operations);
  if (isImplied && (await findsLinearizationQuickly(keys, options, limits)))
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
const findsLinearizationQuickly = async (
  keys: readonly (readonly Operation[])[],
  { object, initial }: HistorySpec,
  { pacer, bytes }: Limits,
): Promise<boolean> => {
  for (const part of keys) {
    const search = searchFor(part, { object, guarantee: "linearizable", initial });
    const steps = STEPS + STEPS_PER_OPERATION * part.length;
    if ((await takeTurn(search, steps, pacer, bytes)) !== true) return false;
  }
  return true;
};

/** Whether real-time order includes each client's program order. Coarse clocks can break this. */
const areClientsSequential = (operations: readonly Operation[]): boolean => {
  const ends = new Map<string, number>();
  for (const { client, start, end } of byInvocation(operations)) {
    if (start <= (ends.get(client) ?? -Infinity)) return false;
    if (end !== null) ends.set(client, end);
  }
  return true;
};

const expectOne = (option: string, value: string, known: readonly string[]): void => {
  if (!known.includes(value))
    throw new UsageError(`there is no ${option} "${value}": expected ${known.join(", ")}`);
};
