/**
 * Chooses a change to a scenario that stops a *pump* after a few iterations. A pump is a cycle of
 * actions that makes part of the state grow, and an iteration is one pass through that cycle.
 */
import type { Growth } from "../../../results/diagnosis-report.ts";
import { inFlight } from "../../../semantics/interpreter/world.ts";
import { eventOf, followPath } from "../../../semantics/traces/counterexample.ts";
import { type FailingRun, isLimitable, type Pump } from "./find-pump.ts";
import type { GrowthMeter } from "./growth-meter.ts";
import { type Increase, iterateOnce } from "./repeat-cycle.ts";
import { numbersIn, type Variant } from "./variant.ts";

/** How many iterations of a pump the recommended bound allows. */
export const USUAL_ITERATIONS = 3;

export interface PumpBound {
  readonly field: NonNullable<Growth["boundedBy"]>;
  /** Returns the change that lets the pump take about `iterations` iterations. */
  readonly allowing: (iterations: number) => Partial<Variant>;
}

/**
 * Returns the bound that is easiest to read: on what drives the cycle if possible, and otherwise on
 * what grows. Returns null if only a field of a message grows, which no scenario can observe.
 */
export const boundPump = (
  meter: GrowthMeter,
  pump: Pump,
  grown: readonly Increase[],
): PumpBound | null =>
  limitInput(meter, pump) ??
  limitFault(meter, pump) ??
  boundField(grown) ??
  capMessages(meter, pump, grown);

/** Limits a timer of the cycle, or else a request or a joint step. */
const limitInput = ({ interpreter }: GrowthMeter, { cycle }: Pump): PumpBound | null => {
  const [action] = ["timer", "suspect", "request", "joint"].flatMap((wanted) =>
    cycle.filter(({ kind }) => kind === wanted),
  );
  const tag = action && eventOf(interpreter, action)?.tag;
  return tag === undefined ? null : limitOf(tag);
};

export const limitOf = (tag: string, most = Infinity): PumpBound => ({
  field: "limits",
  allowing: (iterations) => ({
    settings: [{ path: ["limits", tag], value: Math.min(iterations, most) }],
  }),
});

/**
 * Returns a limit on the event that drove a run to an error. This covers a counter with a small
 * range, such as a term, which exceeds its schema before it can be seen to grow without bound. Only
 * events that have no limit and fired more than `USUAL_ITERATIONS` times are considered. The event of
 * the failing rule is preferred, and otherwise the most frequent one.
 */
export const boundFailure = (meter: GrowthMeter, { run, error }: FailingRun): PumpBound | null => {
  const { instance, interpreter } = meter;
  const events = run.actions
    .filter(isLimitable)
    .flatMap((action) => eventOf(interpreter, action) ?? [])
    .filter(({ tag }) => (instance.scenario.limits?.[tag] ?? Infinity) === Infinity);
  const frequent = [...Map.groupBy(events, ({ tag }) => tag).values()]
    .filter(({ length }) => length > USUAL_ITERATIONS)
    .toSorted((a, b) => b.length - a.length)
    .flat();
  const event = frequent.find(({ name }) => name === error.rule) ?? frequent[0];
  return event === undefined ? null : limitOf(event.tag);
};

/** Gives a finite budget to a fault of the cycle. */
const limitFault = (meter: GrowthMeter, { prefix: { world }, cycle }: Pump): PumpBound | null => {
  // Spending from an infinite budget leaves it unchanged. To see which budget the cycle spends, run
  // the cycle once with finite budgets.
  const left = world.left.map((amount) => Math.min(amount, Number.MAX_SAFE_INTEGER));
  const after = iterateOnce(meter, { ...world, left }, cycle);
  const { budgets, scenario } = meter.instance;
  const pool = budgets.pools.find((_, at) => after !== null && after.left[at]! < left[at]!);
  const infinite = numbersIn(scenario.faults, ["faults"]).filter(
    ({ path, value }) => path[1] === pool?.unusedName && value === Infinity,
  );
  if (infinite.length === 0) return null;
  return {
    field: "faults",
    allowing: (value) => ({ settings: infinite.map(({ path }) => ({ path, value })) }),
  };
};

const boundField = (grown: readonly Increase[]): PumpBound | null => {
  const field = grown.find(({ owner }) => owner !== null);
  if (field === undefined || field.owner === null) return null;

  const { owner, from, stride } = field;
  return {
    field: "within",
    allowing: (iterations) => ({ bounds: [{ ...field, owner, most: from + iterations * stride }] }),
  };
};

const capMessages = (
  { interpreter }: GrowthMeter,
  { prefix, cycle }: Pump,
  grown: readonly Increase[],
): PumpBound | null => {
  if (!grown.some(({ kind }) => kind === "channel")) return null;

  const run = followPath(interpreter, { ...prefix, actions: [...prefix.actions, ...cycle] });
  const peak = Math.max(...run.map(({ world }) => inFlight(world, interpreter.envelopes).length));
  return {
    field: "caps",
    allowing: (iterations) => ({
      settings: [{ path: ["caps", "inFlight"], value: peak + iterations - 1 }],
    }),
  };
};

/** Combines the bounds on several pumps. */
export const variantAllowing = (bounds: readonly PumpBound[], iterations: number): Variant => {
  const changes = bounds.map(({ allowing }) => allowing(iterations));
  return {
    settings: changes.flatMap(({ settings = [] }) => settings),
    bounds: changes.flatMap((change) => change.bounds ?? []),
  };
};
