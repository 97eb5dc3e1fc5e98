/** Repeats a cycle of steps in the interpreter, to see what it increases, and for how long. */
import { isInOrder } from "../../../model/instance/network-kinds.ts";
import { actsOnMessage } from "../../../results/constants.ts";
import type { Action } from "../../../semantics/actions.ts";
import type { GlobalState } from "../../../semantics/interpreter/world.ts";
import type { Measure, GrowthMeter } from "./growth-meter.ts";

/** A quantity that a cycle has increased; `amount` is its last value. */
export interface Increase extends Measure {
  /** The amount before the first iteration. */
  readonly from: number;
  /** By how much it rose the first time. */
  readonly stride: number;
}

export interface CycleRepetition {
  /** The number of iterations up to the last in which a quantity reached a new maximum. */
  readonly iterations: number;
  /** The quantities that reached a new maximum in that iteration. */
  readonly increases: readonly Increase[];
  /** Whether a step became impossible, or nothing grew any more. */
  readonly hasEnded: boolean;
  /** Whether each of the `increases` grew in every iteration after the first. */
  readonly isSteady: boolean;
  /** The states before and after the last of the iterations. */
  readonly last: readonly [GlobalState, GlobalState];
}

/** A collection of this size ends a repetition, since one that doubles would fill the memory. */
const MAX_SIZE = 5_000;

/** Runs one iteration of a cycle; null if one of its steps is impossible. */
export const iterateOnce = (
  meter: GrowthMeter,
  start: GlobalState,
  cycle: readonly Action[],
): GlobalState | null =>
  cycle.reduce<GlobalState | null>((world, action) => world && meter.retake(world, action), start);

/** Repeats a cycle until it has grown for `wanted` iterations, or has stopped growing. */
export const repeatCycle = (
  meter: GrowthMeter,
  start: GlobalState,
  cycle: readonly Action[],
  wanted: number,
): CycleRepetition => {
  const first = meter.measuresOf(start);
  const records = new Map(
    [...first].map(([key, { amount }]) => [key, { amount, times: 0, stride: 0 }]),
  );
  let result: CycleRepetition = {
    iterations: 0,
    increases: [],
    hasEnded: true,
    isSteady: false,
    last: [start, start],
  };

  // Growth may pause, as when an inner counter must catch up before an outer one rises.
  let world = start;
  for (let iteration = 1; iteration <= 2 + 1.5 * result.iterations; iteration++) {
    const next = iterateOnce(meter, world, cycle);
    if (next === null) break;

    const risen = [...meter.measuresOf(next)].filter(
      ([key, { amount }]) => amount > (records.get(key)?.amount ?? 0),
    );
    for (const [key, { amount }] of risen) {
      const { amount: before = 0, times = 0, stride = 0 } = records.get(key) ?? {};
      records.set(key, { amount, times: times + 1, stride: stride || amount - before });
    }
    if (risen.length > 0) {
      const increases = risen.map(([key, now]) => ({
        ...now,
        from: first.get(key)?.amount ?? 0,
        stride: records.get(key)!.stride,
      }));
      const isSteady = risen.every(([key]) => records.get(key)!.times >= iteration - 1);
      result = { iterations: iteration, increases, hasEnded: true, isSteady, last: [world, next] };
      if (iteration >= wanted || increases.some(isHuge)) return { ...result, hasEnded: false };
    }
    world = next;
  }
  return result;
};

const isNumber = ({ reading }: Measure): boolean => reading === "value" || reading === "negated";

const isHuge = (measure: Measure): boolean => !isNumber(measure) && measure.amount > MAX_SIZE;

/** Whether only numbers have grown, and no collection or channel. */
export const growsInNumbers = ({ increases }: CycleRepetition): boolean =>
  increases.every(isNumber);

/**
 * Whether a cycle can certainly be repeated forever. That is so if its last iteration has only added
 * messages: rules are pure, and more messages in a bag disable no step (Karp and Miller, 1969). The
 * argument fails with caps, with time, and if the cycle takes messages from a queue.
 */
export const repeatsForever = (
  meter: GrowthMeter,
  cycle: readonly Action[],
  { last: [before, after] }: CycleRepetition,
): boolean => {
  const { time, scenario } = meter.instance;
  const { envelopes } = meter.interpreter;
  const readsQueue = cycle.some(
    ({ kind, subject }) => actsOnMessage(kind) && isInOrder(envelopes.kind(subject)),
  );
  if (time !== null || scenario.caps !== undefined || readsQueue) return false;

  const copies = meter.copiesIn(after);
  return (
    meter.hasSameNodes(before, after) &&
    [...meter.copiesIn(before)].every(([envelope, count]) => (copies.get(envelope) ?? 0) >= count)
  );
};
