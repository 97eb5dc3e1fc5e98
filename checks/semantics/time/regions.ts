/**
 * Clock regions (Alur and Dill, 1994). In dense time, only the whole units of the running clocks and
 * the order of their fractions matter. A region is represented by its state whose fractions are the
 * smallest multiples of `1 / MAX_SCALE`, so rules still read plain numbers.
 */
import { InvalidModel } from "../../base/errors.ts";
import { MAX_SCALE } from "../../model/instance/time.ts";

/** The distinct fractions of a unit that some times have, ascending and without 0. */
export const fractionsOf = (times: readonly number[], unit: number): readonly number[] =>
  [...new Set(times.map((time) => time % unit))].filter((one) => one > 0).toSorted((a, b) => a - b);

/**
 * Returns what becomes of each time left in the next region. Clocks at a whole unit leave it; if
 * there are none, those with the smallest fraction reach one.
 * @throws InvalidModel if the clocks have too many distinct fractions.
 */
export const nextRegion = (
  running: readonly number[],
  unit: number,
): ((left: number) => number) => {
  const fractions = fractionsOf(running, unit);
  if (fractions.length + 1 >= MAX_SCALE)
    throw new InvalidModel("too many clocks are running", { rule: "the passing of time" });
  const leavesUnit = running.some((left) => left % unit === 0);
  const tick = unit / MAX_SCALE;
  return (left) => {
    const fraction = left % unit;
    if (left === 0) return 0;
    if (fraction === 0) return left - unit + (fractions.length + 1) * tick;
    return left - fraction + (fractions.indexOf(fraction) + Number(leavesUnit)) * tick;
  };
};
