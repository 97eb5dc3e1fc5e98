/**
 * Finds and advances the countdowns in a node's state. A *countdown* is a number, such as the
 * remaining time of a lease, that decreases to 0 as time passes.
 */
import { CountdownId, equal, type Schema as S } from "../../../models/language/protocol.ts";
import { containsAnnotation } from "../../../models/language/schema-tree.ts";
import { leavesOf, type Leaves } from "./map-leaves.ts";
import { isSignedShape, mapParts, partsOf, type Shape } from "./shape.ts";

const isCountdown = (shape: Shape): boolean => shape.kind === "int" && shape.countdown === true;

const COUNTDOWNS: Leaves<number> = leavesOf(isCountdown, (value) => typeof value === "number");

export const holdsCountdown: Leaves<number>["occurIn"] = COUNTDOWNS.occurIn;

/** Unlike `holdsCountdown`, this works before the model's parameters are known. */
export const declaresCountdown = (schema: S.Struct.Field): boolean =>
  containsAnnotation(schema, CountdownId);

/** The largest value of any countdown in a schema; 0 if it has none. */
export const longestCountdown = (shape: Shape): number =>
  shape.kind === "int" && isCountdown(shape)
    ? shape.max
    : Math.max(0, ...partsOf(shape).map(longestCountdown));

/**
 * Whether a schema has a countdown inside a signed value or a map's key. Time must not change such
 * a countdown, since that would forge a signature or merge two keys.
 */
export const holdsFixedCountdown = (shape: Shape): boolean =>
  (isSignedShape(shape) && holdsCountdown(shape)) ||
  (shape.kind === "map" && holdsCountdown(shape.key)) ||
  partsOf(shape).some(holdsFixedCountdown);

/** The countdowns in a state that have not reached 0. */
export const runningCountdownsIn = (shape: Shape, state: object): readonly number[] => {
  const running: number[] = [];
  COUNTDOWNS.mapperOf(shape)(state, (left) => {
    if (left > 0) running.push(left);
    return left;
  });
  return running;
};

/** Returns a node's state with every countdown decreased by `duration`, but not below 0. */
export const runDown = (shape: Shape, state: object, duration: number): object =>
  mapCountdowns(shape, state, (left) => Math.max(0, left - duration));

export const mapCountdowns = (shape: Shape, state: object, map: (left: number) => number): object =>
  COUNTDOWNS.mapperOf(shape)(state, map) as object;

/** Whether `later` equals `earlier` with all countdowns run down by the same time, possibly 0. */
export const isRunDownFrom = (shape: Shape, later: unknown, earlier: unknown): boolean => {
  if (!holdsCountdown(shape)) return equal(later, earlier);
  const longestIn = (value: unknown) => Math.max(0, ...runningCountdownsIn(shape, value as object));
  const passed = longestIn(earlier) - longestIn(later);
  return passed >= 0 && equal(later, runDown(shape, earlier as object, passed));
};

/** Returns a copy of a schema whose countdowns accept fractions: any multiple of `1 / scale`. */
export const withFractions = (shape: Shape, scale: number): Shape => {
  if (scale === 1 || !holdsCountdown(shape)) return shape;
  return shape.kind === "int"
    ? { ...shape, scale }
    : mapParts(shape, (part) => withFractions(part, scale));
};
