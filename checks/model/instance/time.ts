/**
 * Derives how time passes in a model instance, and validates the options that concern time. A model
 * is timed if some node state has a countdown, or the scenario bounds message delays with `delay`.
 */
import type { Model, Scenario, Role } from "../../../models/language/protocol.ts";
import { UsageError } from "../../base/errors.ts";
import { grouped } from "../../base/text.ts";
import type { TraceTiming } from "../../results/trace.ts";
import type { AnyRule } from "../apply.ts";
import { isStabilising } from "../faults/budgets.ts";
import { refuseUnsound } from "../faults/soundness.ts";
import { resolveBounds } from "../schema/bounds.ts";
import { holdsCountdown, holdsFixedCountdown, longestCountdown } from "../schema/countdowns.ts";
import { shapeOf } from "../schema/read.ts";
import type { Node } from "./node.ts";

export interface Time {
  /** The smallest step of time. Time advances by multiples of this duration. */
  readonly resolution: number;
  /** The power of two by which fractional durations are multiplied to encode them as integers. */
  readonly scale: number;
  /** The largest countdown or message delay. */
  readonly longest: number;
  /**
   * Whether time may jump several units at once, past a moment at which some action is enabled.
   * False under strong fairness: a run that always jumps past that moment would never see the
   * action enabled, and would count as fair without ever taking it.
   */
  readonly mayJump: boolean;
}

/**
 * Overrides of a scenario's time settings. After a timed check passes, the checker repeats it with
 * such overrides, for example a finer resolution, to confirm that the result does not depend on
 * them.
 */
export interface TimeOverrides extends TraceTiming {
  /**
   * Set to search in dense (real-valued) time, where each `elapse` action leads to the next clock
   * region. Such a search yields no traces.
   */
  readonly regions?: true;
  /** Set if this search must not be followed by another search with a finer time resolution. */
  readonly isLast?: true;
}

/**
 * The finest time step is 1/64 of a unit. This also limits the search in dense time, which encodes
 * the order of the clocks' fractional parts as multiples of 1/64: at most 63 distinct non-zero
 * fractions fit.
 */
export const MAX_SCALE = 64;

/**
 * Returns the power of two by which durations must be multiplied to become integers.
 * @throws UsageError if the resolution, which may come from an edited trace, is not a positive
 * multiple of `1 / MAX_SCALE`.
 */
export const scaleOf = ({ resolution = 1, regions }: TimeOverrides): number => {
  if (resolution <= 0 || !Number.isInteger(resolution * MAX_SCALE))
    refuse(`timing.resolution: expected a multiple of 1/${MAX_SCALE}, actual ${resolution}`);

  let scale = regions === true ? MAX_SCALE : 1;
  while (!Number.isInteger(resolution * scale)) scale *= 2;
  return scale;
};

/**
 * Returns a scenario with the overrides applied: another time resolution, and no limit on how often
 * the actions named in `unlimited` may fire.
 */
export const withTiming = (
  scenario: Scenario,
  { resolution, unlimited = [] }: TimeOverrides,
): Scenario => ({
  ...scenario,
  ...(resolution !== undefined && { resolution }),
  ...(unlimited.length > 0 && {
    limits: { ...scenario.limits, ...Object.fromEntries(unlimited.map((tag) => [tag, Infinity])) },
  }),
});

export const timeUnitsText = (resolution: number): string =>
  resolution === 1 ? "whole units" : `multiples of ${grouped(resolution)}`;

/** Returns the positive amounts in `faults.drift`: the durations by which clocks may drift. */
export const driftsOf = ({ faults }: Scenario): readonly number[] =>
  (typeof faults?.drift === "object" ? Object.values(faults.drift) : [faults?.drift]).flatMap(
    (amount) => (typeof amount === "number" && amount > 0 ? [amount] : []),
  );

/**
 * The maximum length of a countdown or delay, in units of the time resolution. The search may need
 * a state for each unit.
 */
export const MAX_UNITS = 100_000;

/** Evaluates a duration that refers to a parameter, such as `"lease + 1"`. @throws UsageError */
export const namedDuration = (name: string, parameters: object, path = ""): number =>
  resolveBounds({ min: name, max: name }, parameters, path).min;

/**
 * A scenario may give `delay` and the budgets of `drift`, `crash` and `crashMidStep` as the name of
 * a parameter. This returns the scenario with each such name replaced by `valueOf(name)`.
 */
export const resolveDelayAndBudgets = <Timed extends Pick<Scenario, "delay" | "faults">>(
  scenario: Timed,
  valueOf: (name: string, path: string) => number | string,
): Timed => {
  const { delay, faults } = scenario;
  const named = (["drift", "crash", "crashMidStep"] as const).flatMap((fault) => {
    const budget = faults?.[fault];
    return typeof budget === "string" ? [[fault, valueOf(budget, `faults.${fault}`)] as const] : [];
  });
  return {
    ...scenario,
    ...(typeof delay === "string" && { delay: valueOf(delay, "delay") }),
    ...(named.length > 0 && { faults: { ...faults, ...Object.fromEntries(named) } }),
  };
};

/**
 * Returns the longest time that a message of this type may stay in flight. A type that the scenario
 * lists as `unfair` need never arrive, so its delay is `Infinity`.
 */
export const delayOf = ({ delay = Infinity, unfair = [] }: Scenario, tag: string): number =>
  unfair.includes(tag) ? Infinity : Number(delay);

/**
 * Validates the time options of a scenario, and returns how time passes. Returns null if the model
 * is untimed: no state has a countdown, and the scenario has no `delay`.
 * @throws UsageError for options that cannot be combined with time, or that need time and lack it.
 */
export const instanceTimeOf = (
  { vocabulary }: Model,
  scenario: Scenario,
  nodes: readonly Node[],
  parameters: object,
  timing: TimeOverrides,
): Time | null => {
  const { delay, resolution = 1, stronglyFair = [] } = scenario;
  if (vocabulary.history !== undefined && holdsCountdown(shapeOf(vocabulary.history, parameters)))
    refuse("the history variable has a countdown, but only those of nodes run down; use int");
  if (isStabilising(scenario) && delay === undefined) refuse("timely: needs a delay");

  if (delay === undefined && !nodes.some(({ shape }) => holdsCountdown(shape))) {
    if (scenario.resolution !== undefined) refuse(`resolution: ${NO_TIME}`);
    if (scenario.discrete !== undefined) refuse(`discrete: ${NO_TIME}`);
    if (nodes.some(({ faults }) => faults.pause >= 0)) refuse(`faults.pause: ${NO_TIME}`);
    if (nodes.some(({ faults }) => faults.drift >= 0)) refuse(`faults.drift: ${NO_TIME}`);
    return null;
  }

  if (vocabulary.synchronous) refuse("synchronous rounds have no countdown: count rounds instead");
  // Reject the reductions that are unsound for timed models. The table in `faults/soundness.ts` has
  // no entry for time itself, but the same reductions are unsound under the faults `drift` and
  // `pause`. So look these faults up, even if the scenario has neither.
  refuseUnsound(scenario, ["drift", "pause"], refuse);
  if (resolution < 1 && timing.resolution === undefined)
    refuse(`resolution: expected 1 or more, actual ${resolution}`);
  const misalignedDrift = driftsOf(scenario).find((amount) => amount % resolution > 0);
  if (scenario.discrete && misalignedDrift !== undefined)
    refuse(
      `faults.drift: expected a multiple of the resolution ${resolution}, actual ${misalignedDrift}`,
    );
  if (delay !== undefined) validateDelay(scenario, nodes);

  const nodeWithFixedCountdown = nodes.find(({ shape }) => holdsFixedCountdown(shape));
  if (nodeWithFixedCountdown !== undefined)
    refuse(
      `a ${nodeWithFixedCountdown.role} has a countdown that is signed or is a key, and so cannot run down`,
    );
  const longest = Math.max(
    Number(delay ?? 0),
    ...nodes.map(({ shape }) => longestCountdown(shape)),
  );
  if (longest > MAX_UNITS * resolution)
    refuse(`a duration of ${longest} has more than ${MAX_UNITS} units: raise resolution`);
  return { resolution, scale: scaleOf(timing), longest, mayJump: stronglyFair.length === 0 };
};

const NO_TIME = "needs time: a countdown in some state, or a delay";

const validateDelay = (
  { delay, resolution = 1, lossy }: Scenario,
  nodes: readonly Node[],
): void => {
  if (Number(delay) < 1 || Number(delay) % resolution !== 0)
    refuse(`delay: expected a positive multiple of the resolution ${resolution}, actual ${delay}`);
  if (lossy) refuse("lossy: a lost message would stay in flight past its delay; use faults.drop");

  const messages = nodes.flatMap(({ receives }) => receives);
  if (messages.length === 0) refuse("delay: the model has no messages");
  const persistent = messages.find(({ network }) => network === "set");
  if (persistent !== undefined)
    refuse(`delay: a set network keeps ${persistent.tag} forever; use bag and faults.duplicate`);
};

/**
 * Validates the rules of a role that are declared with `timeout` or `deadline`.
 * @throws UsageError if such a rule is not a timer, is a failure detector, or belongs to a role
 * without a countdown. Its deadline could not be enforced then.
 */
export const validateDeadlines = (
  { role, shape, timers = {} }: Pick<Node, "role" | "shape"> & Pick<Role, "timers">,
  rules: Readonly<Record<string, AnyRule>>,
  { perfect = [], silence = [] }: Scenario,
): void => {
  for (const [tag, rule] of Object.entries(rules)) {
    if (rule.left === undefined) continue;
    const where = `${role}.${tag} has a timeout or deadline`;
    if (!(tag in timers)) refuse(`${where}, but is not declared in timers`);
    if (!holdsCountdown(shape)) refuse(`${where}, but the state of a ${role} has no countdown`);
    if ([...perfect, ...silence].includes(tag))
      refuse(`${where}, so it cannot be in perfect or silence`);
  }
};

const refuse = (message: string): never => {
  throw new UsageError(message);
};
