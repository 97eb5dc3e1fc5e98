/**
 * Replaying, which every reported trace goes through: the model runs on plain values again, so no
 * report rests on memos and packed states alone.
 */
import { whyOf } from "../explanation/why.ts";
import type { Claim } from "../../model/properties/claims.ts";
import { settles, type Snapshot } from "../../model/properties/evaluate.ts";
import type { Counterexample } from "../../results/report.ts";

/** Replays runs of one kind, without memos or packing: paths, or strategies of traitors. */
export interface Replayer<T> {
  /** The trace of a run, whatever it leads to. */
  readonly traceOf: (run: T) => Counterexample;
  /** Views for properties: of the initial state, and after each step of the trace. */
  readonly snapshots: (run: T) => readonly Snapshot[];
  /** Marks as true those messages of traitors that a loyal node could have sent, too. */
  readonly withFewestLies?: (run: T) => T;
}

export interface CounterexampleOptions {
  readonly claim: Claim;
  /** All claims that are judged. */
  readonly claims: readonly Claim[];
  /** Whether the run is known to have the fewest lies, and then the fewest steps. */
  readonly minimal: boolean;
}

/**
 * The trace of a violation, with an explanation. Runs it twice: once to judge it, once to tell it.
 * @throws Error if the replay does not end in a violation of the claim: that is an engine bug.
 */
export const counterexampleOf = <T>(
  replayer: Replayer<T>,
  found: T,
  { claim, claims, minimal }: CounterexampleOptions,
): Counterexample => {
  const run = minimal ? found : (replayer.withFewestLies?.(found) ?? found);
  const snapshots = replayer.snapshots(run);
  if (!settles(snapshots.at(-1)!, claim, snapshots.at(-2)))
    throw new Error(
      `the trace found for "${claim.name}" does not bear it out when it is run again`,
    );
  const trace = replayer.traceOf(run);
  return { ...trace, minimal, why: whyOf({ claim, claims, trace, snapshots }) };
};
