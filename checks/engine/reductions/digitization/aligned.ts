/**
 * Shows that whole units of time are exact for *aligned* countdowns, which start only at whole
 * instants: initially, or when a timer is due. The view timers of a BFT protocol are an example.
 *
 * All running countdowns then have the same fractional part. So a dense run can be rounded by moving
 * every step back to the last whole instant, which rounds every countdown up. This keeps even a strict
 * comparison such as `left > 0`, which digitization (`constraints.ts`) cannot allow, because it also
 * rounds down. Messages are sent at any instant, but rounding never makes a delay exceed its bound.
 *
 * Invariant: between two whole instants no timer is due, and no countdown starts.
 */
import { runningCountdownsIn } from "../../../model/schema/countdowns.ts";
import { isDueIn } from "../../../semantics/time/clock.ts";
import type { Tables } from "../../states/tables.ts";
import { leadsOfOneCountdown } from "./constraints.ts";
import { effectAt, equalsAfterRetiming, type TimedCall, timesOf } from "./probes.ts";

/**
 * Tests the part of the invariant that the search's own steps show. `keepsAlignment` tests the rest,
 * which needs calls between whole units.
 */
export const mayBeAligned = ({ instance, steps }: Tables): boolean => {
  const { nodes, joint, timing } = instance;
  // Time does not wait for the timer of a faulty node, nor for an overdue one.
  const hasFaultyNode = nodes.some(({ faults }) => Object.values(faults).some((pool) => pool >= 0));
  if (hasFaultyNode || timing.overdue === true || joint.length > 0) return false;

  for (let step = 0; step < steps.size; step++) {
    const node = nodes[steps.node(step)]!;
    const [before, after] = [steps.before(step), steps.after(step)].map((local) =>
      steps.state(node.index, local),
    ) as [object, object];
    const isRunning = (state: object) => runningCountdownsIn(node.shape, state).length > 0;
    const needsWholeInstant = isDueIn(node, after) || (isRunning(after) && !isRunning(before));
    if (needsWholeInstant && !isDueIn(node, before)) return false;
  }
  return true;
};

/**
 * Tests on samples that a function of the model behaves between two whole instants as it does at the
 * earlier one, and that it starts no countdown there.
 */
export const keepsAlignment = (probe: TimedCall, unit: number): boolean => {
  const times = timesOf(probe);
  if (times.length === 0) return true;

  const atWhole = effectAt(probe, times);
  return leadsOfOneCountdown(unit).every((lead) => {
    const effect = effectAt(
      probe,
      times.map((left) => left - lead),
    );
    if (!equalsAfterRetiming(probe, effect, (left) => Math.ceil(left / unit) * unit, atWhole))
      return false;

    const startsCountdown = effect?.states.some((state) =>
      runningCountdownsIn(probe.shapes[0]!, state).some((left) => (left + lead) % unit !== 0),
    );
    return startsCountdown !== true || isDueIn(probe.nodes[0]!, probe.states[0]!);
  });
};
