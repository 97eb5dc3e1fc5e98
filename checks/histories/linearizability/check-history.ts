/**
 * Checks a client history for linearizability, sequential consistency or a session guarantee.
 *
 * A history is linearizable if its operations can be put in a sequence that the object allows, with
 * each taking effect between its invocation and its response. The general problem is NP-complete,
 * so the cheap methods come first:
 *
 * 1. Sets, banks, logs and the like have dedicated checkers (`../invariants`).
 * 2. One sweep finds reads of values that were certainly overwritten (`lost-data.ts`).
 * 3. Registers and queues with distinct values need no search (`fast-paths`).
 * 4. Anything else takes a depth-first search for a valid order (`search.ts`).
 *
 * A violation found by steps 2 to 4 is reduced to a smallest set of operations (`conflicts`).
 */
import { UsageError } from "../../base/errors.ts";
import { host } from "../../base/host/host.ts";
import { Pacer } from "../../base/pacer.ts";
import { counted } from "../../base/text.ts";
import { picked } from "../../base/values.ts";
import { validateAccepts } from "../../results/accepts-option.ts";
import { conclusionOfReport } from "../../results/conclusion.ts";
import { OBJECTS, GUARANTEES } from "../../results/constants.ts";
import {
  HISTORY_ACCEPTS,
  type HistoryCaveat,
  historyCaveat,
  historyCaveatFields,
} from "../../results/history-caveats.ts";
import type { Json } from "../../results/trace.ts";
import { checkInvariants, defaultGuarantee } from "../invariants/check-invariants.ts";
import { isAboutRivalOrder } from "../time-warnings.ts";
import { ambiguityOf, countAmbiguousResponses, withAmbiguousCalls } from "./ambiguous-calls.ts";
import { smallestConflict } from "./conflicts/smallest.ts";
import { searchParts, type OrderLimits, runSlice } from "./decide.ts";
import { isSessionGuarantee, refuteWithoutSearch, searchFor } from "./dispatch.ts";
import {
  byInvocation,
  type CheckHistoryOptions,
  type CheckHistoryResult,
  type HistorySpec,
  type Operation,
  type QualifiedResult,
  takesInitial,
} from "./history.ts";
import type { RegisterStep } from "./multi-register.ts";
import { normalFormOf } from "./normal-form.ts";
import { validateOwnObject } from "./own-object.ts";
import { unsupportedReason } from "./sessions.ts";
import { caveatsOfVacuity } from "./vacuity.ts";
import { validateOperations } from "./validate.ts";
import { byKey, findGarbageRead, valueSeenBy } from "./values.ts";

const DEFAULT_SECONDS = 60;
const DEFAULT_MEMORY_MIB = 512;
/**
 * A quick attempt to find a linearization gets `STEPS + STEPS_PER_OPERATION * n` search steps for a
 * key with n operations.
 */
const STEPS = 2 ** 18;
const STEPS_PER_OPERATION = 16;

/**
 * Checks whether the recorded calls and responses of clients (a history) satisfy a consistency
 * guarantee, by default linearizability. The verdict `yes` is a pass only if `refused` is absent.
 *
 * @throws UsageError for an operation that the object does not support.
 * @example
 * ```ts
 * import { checkHistory, readHistory } from "strategos";
 *
 * // Bob reads the old value after Ann's write has completed.
 * const history = readHistory(`
 *   {"client": "ann", "do": "write", "value": 1}
 *   {"client": "ann", "answer": null}
 *   {"client": "bob", "do": "read"}
 *   {"client": "bob", "answer": 0}`);
 * // The options include the history, which says what the reader has skipped or guessed.
 * const { verdict } = await checkHistory(history.operations, { ...history, initial: 0 });
 * verdict; // => "no"
 * ```
 * @category Histories
 */
export const checkHistory = async (
  operations: readonly Operation[],
  options: CheckHistoryOptions,
): Promise<CheckHistoryResult> => {
  const { object, guarantee = defaultGuarantee(object) } = options;
  if (typeof object === "string") expectOneOf("object", object, OBJECTS);
  else validateOwnObject(object);
  expectOneOf("guarantee", guarantee, GUARANTEES);
  validateAccepts(options.accepts, HISTORY_ACCEPTS);
  validateOperations(operations, object);

  return checkValidHistory(operations, { ...options, guarantee });
};

type ValidOptions = CheckHistoryOptions & Pick<HistorySpec, "guarantee">;

/** `checkHistory` for options and operations that are already validated. */
export const checkValidHistory = async (
  operations: readonly Operation[],
  options: ValidOptions,
): Promise<CheckHistoryResult> => {
  const { guarantee, accepts } = options;
  const { caveats = [], ...result } = await checkReading(operations, options);
  if (result.verdict !== "yes") return result;
  if (!operations.some(hasSucceeded)) {
    const holds = guarantee === "linearizable" ? guarantee : "consistent";
    const reason = `no call succeeded, so it is trivially ${holds}`;
    return { ...result, verdict: "vacuous", reason };
  }

  const all = [
    ...caveatsOfVacuity(operations, options, result.initial),
    ...caveats,
    ...(await caveatsOfSkipping(operations, options)),
    ...(await unsettledGuesses(options)).map((warning) => historyCaveat("file-guess", warning)),
  ];
  return { ...result, ...historyCaveatFields(all, accepts) };
};

const checkReading = async (
  operations: readonly Operation[],
  options: ValidOptions,
): Promise<QualifiedResult> =>
  checkInvariants(operations, options) ?? checkOrder(operations, options);

/**
 * The guesses of `readHistory` on which a pass depends. If the lines and the timestamps give different
 * orders, and the history passes in both, the choice between them is no such guess.
 */
const unsettledGuesses = async ({
  byTime,
  warnings = [],
  ...options
}: ValidOptions): Promise<readonly string[]> => {
  if (byTime === undefined) return warnings;
  const other = await checkValidHistory(byTime.operations, {
    ...options,
    ...picked(byTime, "failed", "skipped", "ambiguous"),
  });
  const isSettled = conclusionOfReport(other) === "passed";
  return isSettled ? warnings.filter((warning) => !isAboutRivalOrder(warning)) : warnings;
};

/**
 * The caveats of a pass for which ambiguous responses were dropped. Those that were dropped by
 * default cause none if the history passes with them too.
 */
const caveatsOfSkipping = async (
  operations: readonly Operation[],
  options: ValidOptions,
): Promise<readonly HistoryCaveat[]> => {
  const { skipped = 0, ambiguous = [] } = options;
  const others = skipped - countAmbiguousResponses(ambiguous);
  const caveats =
    others > 0 ? [historyCaveat("skipped-responses", counted(others, "ambiguous response"))] : [];
  const doubt = ambiguous.length > 0 ? await doubtWith(ambiguous, operations, options) : null;
  if (doubt === null) return caveats;

  // Name only the kind of response that causes the doubt, if one does so alone.
  const kinds = [...Map.groupBy(ambiguous, ambiguityOf)];
  const culprits: HistoryCaveat[] = [];
  for (const [kind, calls] of kinds.length > 1 ? kinds : []) {
    const alone = await doubtWith(calls, operations, options);
    if (alone !== null) culprits.push(historyCaveat(kind, alone));
  }
  const open = culprits.length > 0 ? culprits : kinds.map(([kind]) => historyCaveat(kind, doubt));
  return [...open, ...caveats];
};

/** Says why a history does not pass once these skipped calls are restored; null if it does. */
const doubtWith = async (
  skipped: readonly Operation[],
  operations: readonly Operation[],
  options: ValidOptions,
): Promise<string | null> => {
  try {
    validateOperations(skipped, options.object);
    const restored = withAmbiguousCalls(operations, skipped);
    const { verdict, conflict, reason } = await checkReading(restored, options);
    if (verdict === "yes") return null;
    if (verdict !== "no") return `with them it is undecided (${reason})`;

    const inConflict = new Set(conflict);
    const call = skipped.find((operation) => inConflict.has(operation));
    return call ? `the one in line ${call.line} is a violation` : "with them it has a violation";
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    return `with them it is invalid (line ${error.message})`;
  }
};

/**
 * Whether an operation got a successful response. A compare-and-set that did not write does not
 * count: some file formats drop those, and the verdict should not depend on the format.
 */
const hasSucceeded = ({ call, answer }: Operation): boolean =>
  call.do === "compare-and-set" ? answer === true : answer !== undefined;

/** The options of `checkHistory` after all defaults have been filled in. */
type OrderOptions = CheckHistoryOptions & HistorySpec & { seconds: number; memory: number };

const checkOrder = async (
  operations: readonly Operation[],
  options: ValidOptions,
): Promise<QualifiedResult> => {
  const hasInitial = takesInitial(options.object);
  const { initial = hasInitial ? defaultInitial(operations) : null } = options;
  const { seconds = DEFAULT_SECONDS, memory = DEFAULT_MEMORY_MIB } = options;
  const spec = { ...options, initial, seconds, memory };

  const normal = normalFormOf(operations, spec);
  const result = await checkNormalized(
    normal,
    spec,
    (operation) => operations[normal.indexOf(operation)]!.key,
  );
  const originals =
    result.conflict && new Map(normal.map((operation, at) => [operation, operations[at]!]));
  const conflict = result.conflict?.map((operation) => originals!.get(operation)!) ?? null;

  const isGuessed = result.verdict === "yes" && options.initial === undefined && initial !== null;
  const isAssumed = isGuessed && (await needsInitial(operations, spec));
  return {
    ...result,
    conflict,
    ...(hasInitial && { initial }),
    ...(isAssumed && { caveats: [historyCaveat("initial-value", JSON.stringify(initial))] }),
  };
};

/**
 * Whether a pass depends on the guessed initial value of the registers, such as 0, and so must
 * state that guess. Returns false if no operation has read that value, or if the history is also
 * found to be linearizable with registers that start as null.
 */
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

/**
 * Checks operations that `normalFormOf` has rewritten, and minimizes any counterexample.
 * @param keyOf returns an operation's key in the original history, for messages.
 */
const checkNormalized = async (
  operations: readonly Operation[],
  options: OrderOptions,
  keyOf: (operation: Operation) => string | null,
): Promise<CheckHistoryResult> => {
  const { object, guarantee, initial, seconds, memory } = options;
  const unsupported = isSessionGuarantee(guarantee) ? unsupportedReason(operations, initial) : null;
  if (unsupported !== null) return { verdict: "unknown", conflict: null, reason: unsupported };

  const keys = byKey(operations);
  const refutation = refuteWithoutSearch(keys, options);
  // Look for a garbage read: a read of a value that was never written. When checking
  // linearizability of anything but a queue, `refuteWithoutSearch` detects garbage reads too. So if
  // it has found no violation, there is no need to look again.
  const isSwept = refutation === null && guarantee === "linearizable" && object !== "queue";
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
  const searchFactories = parts.map((part) => () => searchFor(part, options));
  const decision = refutation ?? (await searchParts(searchFactories, limits));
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
 * Searches each key for a linearization, within a small step limit; false is inconclusive. This is
 * a shortcut for sequential consistency, which linearizability implies.
 */
const findsLinearizationQuickly = async (
  keys: readonly (readonly Operation[])[],
  { object, initial }: HistorySpec,
  limits: OrderLimits,
): Promise<boolean> => {
  for (const part of keys) {
    const search = searchFor(part, { object, guarantee: "linearizable", initial });
    const steps = STEPS + STEPS_PER_OPERATION * part.length;
    if ((await runSlice(search, steps, limits)) !== true) return false;
  }
  return true;
};

/**
 * Whether each client invokes every operation strictly after its previous response, so that
 * real-time order implies program order. Coarse timestamps can break this, by giving a response and
 * the client's next invocation the same time.
 */
const areClientsSequential = (operations: readonly Operation[]): boolean => {
  const ends = new Map<string, number>();
  for (const { client, start, end } of byInvocation(operations)) {
    if (start <= (ends.get(client) ?? -Infinity)) return false;
    if (end !== null) ends.set(client, end);
  }
  return true;
};

const expectOneOf = (option: string, value: string, known: readonly string[]): void => {
  if (!known.includes(value))
    throw new UsageError(`there is no ${option} "${value}": expected ${known.join(", ")}`);
};

/**
 * Guesses the registers' initial value from a history. The first match wins:
 * - null, if any call has read null;
 * - "", if there are appends;
 * - 0, if there are increments or transactions;
 * - otherwise null.
 */
const defaultInitial = (operations: readonly Operation[]): Json => {
  const hasCall = (name: string): boolean => operations.some(({ call }) => call.do === name);
  if (operations.some((operation) => operation.answer !== undefined && observes(operation, null)))
    return null;
  if (hasCall("append")) return "";
  return hasCall("increment") || hasCall("txn") ? 0 : null;
};

/** Whether an operation, if it took effect, saw `value` in a register. `value` must be a scalar. */
const observes = (operation: Operation, value: Json): boolean => {
  if (operation.call.do !== "txn") return valueSeenBy(operation) === value;
  const steps = (operation.answer ?? []) as readonly RegisterStep[];
  return steps.some(([kind, , read]) => kind === "r" && read === value);
};
