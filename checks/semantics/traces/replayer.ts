/**
 * Turns a run that a search has found into a reported counterexample. The run is first replayed in
 * a reference interpreter, so that no report relies on the engine's memos and packed states alone.
 */
import { whyOf, type PropertySelection } from "../explanation/why.ts";
import { settles, type Snapshot } from "../../model/properties/evaluate.ts";
import type { Counterexample } from "../../results/report.ts";

/**
 * Replays one kind of run (action sequences or adversary strategies) without memos or packed
 * states.
 */
export interface Replayer<T> {
  /** Returns the trace of a run, whether or not it violates a property. */
  readonly traceOf: (run: T) => Counterexample;
  /** Returns the states that properties observe: initially, and after each step of the trace. */
  readonly snapshots: (run: T) => readonly Snapshot[];
  /**
   * Returns the same run with as few messages as possible labelled as lies. A traitor's message is
   * no lie if a loyal node in its place could have sent it.
   */
  readonly withFewestLies?: (run: T) => T;
}

interface CounterexampleOptions extends PropertySelection {
  /** Whether the run is known to be minimal: first in lies, then in steps. */
  readonly minimal: boolean;
}

/**
 * Returns the counterexample for a violation, with an explanation. Replays the run twice: to
 * confirm the violation, and to build the trace.
 * @throws Error if the replay does not violate the property, which is an engine bug.
 */
export const counterexampleOf = <T>(
  replayer: Replayer<T>,
  found: T,
  { property, properties, minimal }: CounterexampleOptions,
): Counterexample => {
  const run = minimal ? found : (replayer.withFewestLies?.(found) ?? found);
  const snapshots = replayer.snapshots(run);
  if (!settles(snapshots.at(-1)!, property, snapshots.at(-2)))
    throw new Error(
      `the trace found for "${property.name}" does not reproduce the result on replay`,
    );

  const trace = replayer.traceOf(run);
  return { ...trace, minimal, why: whyOf({ property, properties, trace, snapshots }) };
};
