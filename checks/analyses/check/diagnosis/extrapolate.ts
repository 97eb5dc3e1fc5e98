/**
 * Finds the end of a growth that is too far away to reach by repeating its cycle, such as a guard
 * `count < 1_000_000`. If the numbers of a state rise by the same amount in each iteration, the state
 * after any number of iterations can be computed, and the cycle tried there. Such a state was not
 * reached by a run, so it only ever weakens a claim, from "unbounded" to "large".
 */
import { isRecord } from "../../../base/values.ts";
import { checkedState } from "../../../model/instance.ts";
import type { Action } from "../../../semantics/actions.ts";
import type { GlobalState } from "../../../semantics/interpreter/world.ts";
import { type GrowthMeter, unlessRefused } from "./growth-meter.ts";
import { growsInNumbers, repeatCycle, type CycleRepetition } from "./repeat-cycle.ts";

/**
 * The most repetitions of a cycle that are skipped by extrapolation. The limit is modest, since a
 * rule may run a loop as many times as an extrapolated counter says.
 */
const MAX_JUMP = 2 ** 21;
/**
 * Extrapolation is first tested by skipping this many repetitions of the cycle. If the cycle causes
 * no growth from the resulting state, the growth is taken to be non-linear.
 */
const CONTROL_JUMP = 2;

/** Estimates how often a cycle can be repeated before its growth ends; null if no end was found. */
export const findEndOfGrowth = (
  meter: GrowthMeter,
  cycle: readonly Action[],
  repetition: CycleRepetition,
): number | null => {
  const { iterations, increases, hasEnded } = repetition;
  if (hasEnded) return iterations;

  const bySchema = Math.min(
    ...increases.map(({ from, amount, max }) => ((max - from) / (amount - from)) * iterations),
  );
  const end = Math.min(bySchema, iterations + iterationsLeft(meter, cycle, repetition));
  return end === Infinity ? null : Math.max(iterations, Math.round(end));
};

/** Finds by bisection the number of further iterations after which nothing grows any more. */
const iterationsLeft = (
  meter: GrowthMeter,
  cycle: readonly Action[],
  repetition: CycleRepetition,
): number => {
  const growsAfter = (jump: number): boolean => {
    const world = unlessRefused(() => jumpAhead(meter, repetition.last, jump));
    const { increases = [] } = world === null ? {} : repeatCycle(meter, world, cycle, 1);
    return increases.some(({ name }) => repetition.increases.some((known) => known.name === name));
  };
  if (!repetition.isSteady || !growsInNumbers(repetition)) return Infinity;
  if (!growsAfter(CONTROL_JUMP) || growsAfter(MAX_JUMP)) return Infinity;

  let low = CONTROL_JUMP;
  let high = MAX_JUMP;
  while (high - low > 1) {
    const middle = (low + high) >> 1;
    if (growsAfter(middle)) low = middle;
    else high = middle;
  }
  return high;
};

const jumpAhead = (
  { instance, interpreter }: GrowthMeter,
  [before, after]: CycleRepetition["last"],
  jump: number,
): GlobalState => {
  const { envelopes, rules } = interpreter;
  const place = { rule: "extrapolation" };
  const states = instance.nodes.map((node) =>
    checkedState(
      node,
      aheadRecord(before.states[node.index]!, after.states[node.index]!, jump),
      place,
    ),
  );

  const inboxes = after.inboxes.map((inbox, node) =>
    Array.from(inbox, (envelope, at) => {
      const earlier = before.inboxes[node]![at] ?? envelope;
      if (earlier === envelope) return envelope;
      const payload = ahead(envelopes.payload(earlier), envelopes.payload(envelope), jump);
      const { sender, tag, round } = envelopes;
      return envelopes.intern(sender(envelope), node, tag(envelope), payload, round(envelope));
    }),
  );

  const { history } = after;
  const laterHistory =
    history &&
    rules.canonicalHistory("history", () => aheadRecord(before.history ?? {}, history, jump));
  return { ...after, states, inboxes, history: laterHistory };
};

/** Continues each number of a value in a straight line, `jump` times as far as its last change. */
const ahead = (before: unknown, after: unknown, jump: number): unknown => {
  if (typeof before === "number" && typeof after === "number")
    return after + jump * (after - before);
  if (Array.isArray(before) && Array.isArray(after)) return aheadList(before, after, jump);
  if (before instanceof Set && after instanceof Set)
    return new Set(aheadList([...before], [...after], jump));
  if (before instanceof Map && after instanceof Map)
    return new Map(
      [...after].map(([key, value], at) => [key, ahead([...before][at]?.[1], value, jump)]),
    );
  return isRecord(before) && isRecord(after) ? aheadRecord(before, after, jump) : after;
};

const aheadList = (before: readonly unknown[], after: readonly unknown[], jump: number) =>
  after.map((item, at) => ahead(before[at], item, jump));

const aheadRecord = (before: object, after: object, jump: number): object =>
  Object.fromEntries(
    Object.entries(after).map(([name, part]) => [
      name,
      ahead(Reflect.get(before, name), part, jump),
    ]),
  );
