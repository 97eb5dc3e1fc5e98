/** `judge`: whether an object that clients share kept a guarantee, by what they saw. */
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

/** The limits unless the caller sets others: seconds, and MiB. */
const SECONDS = 60;
const MEMORY = 512;
/** The most steps to find out that a key is linearizable, and more for each operation. */
const STEPS = 2 ** 18;
const STEPS_EACH = 16;

/**
 * Whether clients saw what a guarantee allows.
 * @throws UsageError for an operation that the object does not have.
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

/** Nothing, or an empty text where texts grow, unless somebody has read that there is nothing. */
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
  // What concerns a single key may be judged by itself only in real time.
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
 * Whether an order in real time is found soon, which is also one for each client. In real time each
 * key can be judged by itself.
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

/** Whether real time orders the calls of each client. With a coarse clock two of them may touch. */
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
