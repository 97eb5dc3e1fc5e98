/** Checks a client history for linearizability, sequential consistency or a session guarantee. */
import { UsageError } from "../../base/errors.ts";
import { host } from "../../base/host/host.ts";
import { Pacer } from "../../base/pacer.ts";
import { OBJECTS, GUARANTEES } from "../../results/constants.ts";
import type { Json } from "../../results/trace.ts";
import { checkInvariants, defaultGuarantee } from "../invariants/check-invariants.ts";
import { smallestConflict } from "./conflicts/smallest.ts";
import { searchParts, type OrderLimits, takeTurn } from "./decide.ts";
import { isSessionGuarantee, refuteWithoutSearch, searchFor } from "./dispatch.ts";
import {
  assumptionsOfReading,
  byInvocation,
  type CheckHistoryOptions,
  type CheckHistoryResult,
  type HistorySpec,
  type Operation,
  takesInitial,
} from "./history.ts";
import type { RegisterStep } from "./multi-register.ts";
import { normalFormOf } from "./normal-form.ts";
import { validateOwnObject } from "./own-object.ts";
import { unsupportedReason } from "./sessions.ts";
import { validateOperations } from "./validate.ts";
import { byKey, findGarbageRead, valueSeenBy } from "./values.ts";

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
  if (typeof object === "string") expectOne("object", object, OBJECTS);
  else validateOwnObject(object);
  expectOne("guarantee", guarantee, GUARANTEES);
  validateOperations(operations, object);
  return checkValidHistory(operations, { ...options, guarantee });
};

/** `checkHistory` for options and operations that are already validated. */
export const checkValidHistory = async (
  operations: readonly Operation[],
  options: CheckHistoryOptions & Pick<HistorySpec, "guarantee">,
): Promise<CheckHistoryResult> => {
  const { guarantee } = options;
  const result = checkInvariants(operations, options) ?? (await checkOrder(operations, options));
  if (result.verdict !== "yes") return result;
  const { assumptions: ofCheck = [], ...bare } = result;
  if (operations.some(hasSucceeded)) {
    const assumptions = [...ofCheck, ...assumptionsOfReading(options)];
    return { ...bare, ...(assumptions.length > 0 && { assumptions }) };
  }
  const holds = guarantee === "linearizable" ? guarantee : "consistent";
  return { ...bare, verdict: "vacuous", reason: `no call succeeded, so it is trivially ${holds}` };
};

/** A refused compare-and-set does not count, since some formats drop it and others keep it. */
const hasSucceeded = ({ call, answer }: Operation): boolean =>
  call.do === "compare-and-set" ? answer === true : answer !== undefined;

/** The options of a search for an order, with their defaults. */
type OrderOptions = CheckHistoryOptions & HistorySpec & { seconds: number; memory: number };

const checkOrder = async (
  operations: readonly Operation[],
  options: CheckHistoryOptions & Pick<HistorySpec, "guarantee">,
): Promise<CheckHistoryResult> => {
  const hasInitial = takesInitial(options.object);
  const { initial = hasInitial ? defaultInitial(operations) : null } = options;
  const { seconds = SECONDS, memory = MEMORY } = options;
  const spec = { ...options, initial, seconds, memory };
  const normal = normalFormOf(operations, spec);
  const result = await checkNormal(normal, spec, (one) => operations[normal.indexOf(one)]!.key);
  const originals = result.conflict && new Map(normal.map((one, at) => [one, operations[at]!]));
  const conflict = result.conflict?.map((one) => originals!.get(one)!) ?? null;
  const isGuessed = result.verdict === "yes" && options.initial === undefined && initial !== null;
  const isAssumed = isGuessed && (await needsInitial(operations, spec));
  return {
    ...result,
    conflict,
    ...(hasInitial && { initial }),
    ...(isAssumed && { assumptions: [`the initial value is ${JSON.stringify(initial)}`] }),
  };
};

/** Whether a pass may rest on the initial value: a write of the same value can make it needless. */
const needsInitial = async (
  operations: readonly Operation[],
  options: OrderOptions,
): Promise<boolean> => {
  if (!operations.some((operation) => observes(operation, options.initial))) return false;
  const spec = { ...options, initial: null };
  const keys = byKey(normalFormOf(operations, spec));
  if (refuteWithoutSearch(keys, spec) !== null) return true;
  return !(await findsLinearizationQuickly(keys, spec, limitsOf(options)));
};

const limitsOf = ({ signal, seconds, memory }: OrderOptions): OrderLimits => ({
  pacer: new Pacer(host, { timeout: seconds, signal }),
  bytes: memory * 2 ** 20,
});

/** @param keyOf the key that an operation had before it was put in normal form. */
const checkNormal = async (
  operations: readonly Operation[],
  options: OrderOptions,
  keyOf: (operation: Operation) => string | null,
): Promise<CheckHistoryResult> => {
  const { object, guarantee, initial, seconds, memory } = options;
  const unsupported = isSessionGuarantee(guarantee) ? unsupportedReason(operations, initial) : null;
  if (unsupported !== null) return { verdict: "unknown", conflict: null, reason: unsupported };
  const keys = byKey(operations);
  const lost = refuteWithoutSearch(keys, options);
  // Where the sweep for lost data applies and finds nothing, there is no garbage read either.
  const isSwept = lost === null && guarantee === "linearizable" && object !== "queue";
  const [garbageRead] =
    !isSwept && (object === "register" || object === "store" || object === "queue")
      ? keys.flatMap((part) => findGarbageRead(part, initial) ?? [])
      : [];
  if (garbageRead !== undefined)
    return { verdict: "no", conflict: [garbageRead], isFewest: true, reason: null };
  const limits = limitsOf(options);
  const isImplied = guarantee === "sequential" && areClientsSequential(operations);
  if (isImplied && (await findsLinearizationQuickly(keys, options, limits)))
    return { verdict: "yes", conflict: null, reason: null };
  // Only linearizability is compositional, so only it can be checked key by key.
  const parts = guarantee === "linearizable" ? keys : [operations];
  const starts = parts.map((part) => () => searchFor(part, options));
  const decision = lost ?? (await searchParts(starts, limits));
  const { verdict } = decision;
  if (verdict === "yes") return { verdict, conflict: null, reason: null };
  if (verdict === "no")
    return { verdict, ...(await smallestConflict(parts, decision, options, limits)), reason: null };
  const key = parts.length > 1 ? keyOf(parts[decision.part]![0]!) : null;
  const where = key === null ? "" : ` for key ${JSON.stringify(key)}`;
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
  limits: OrderLimits,
): Promise<boolean> => {
  for (const part of keys) {
    const search = searchFor(part, { object, guarantee: "linearizable", initial });
    const steps = STEPS + STEPS_PER_OPERATION * part.length;
    if ((await takeTurn(search, steps, limits)) !== true) return false;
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

/**
 * Guesses the value that registers start with: null, unless no call observes it and the calls suggest
 * that a missing value reads as "" or 0.
 */
const defaultInitial = (operations: readonly Operation[]): Json => {
  const has = (name: string): boolean => operations.some(({ call }) => call.do === name);
  if (operations.some((one) => one.answer !== undefined && observes(one, null))) return null;
  if (has("append")) return "";
  return has("increment") || has("txn") ? 0 : null;
};

/** Whether an operation, if it took effect, found a value that is no list or record. */
const observes = (operation: Operation, value: Json): boolean => {
  if (operation.call.do !== "txn") return valueSeenBy(operation) === value;
  const steps = (operation.answer ?? []) as readonly RegisterStep[];
  return steps.some(([kind, , read]) => kind === "r" && read === value);
};
