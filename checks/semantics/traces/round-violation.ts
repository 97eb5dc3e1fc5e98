/**
 * Finds the violation that a strategy of the traitors causes in synchronous rounds, and removes
 * needless lies from it. A run can have thousands of messages, so its trace needs no second run.
 */
import { ddmin } from "../../base/ddmin.ts";
import { isPastDeadline } from "../../base/replay-deadline.ts";
import type { Instance } from "../../model/instance.ts";
import { type CheckedProperty, propertyScope } from "../../model/properties/checked-property.ts";
import { settles, type Snapshot } from "../../model/properties/evaluate.ts";
import type { Counterexample } from "../../results/trace.ts";
import { type Strategy, strategyMessageOf } from "../adversary/strategy.ts";
import { whyOf } from "../explanation/why.ts";
import { MAX_ROUNDS, RoundRun } from "../rounds/run.ts";
import { isFalseOn, withLivenessEnding } from "./lasso-check.ts";
import { recordTrace } from "./round-counterexample.ts";

export interface RoundViolation {
  readonly property: CheckedProperty;
  /** The run, up to the violation. */
  readonly run: RoundRun;
  readonly snapshots: readonly Snapshot[];
  readonly trace: () => Counterexample;
}

/**
 * Runs a strategy until it violates one of the properties, of which none may be `alwaysPossible`.
 * @param maxRounds how long the run may go on after the traitors' last message.
 * @throws InvalidModel
 */
export const findViolation = (
  instance: Instance,
  strategy: Strategy,
  properties: readonly CheckedProperty[],
  maxRounds = MAX_ROUNDS,
): RoundViolation | null => {
  const run = new RoundRun(instance, strategy);
  const trace = recordTrace(run);
  const snapshots: Snapshot[] = [];
  const isViolated = (property: CheckedProperty): boolean => {
    if (propertyScope(property) !== "run")
      return settles(snapshots.at(-1)!, property, snapshots.at(-2));
    return run.hasEnded && isFalseOn(property, snapshots, snapshots.length - 1);
  };

  const lastRound = maxRounds + strategy.said.reduce((last, { round }) => Math.max(last, round), 0);
  while (!run.hasEnded && run.round < lastRound) {
    snapshots.push(run.run(snapshots.length).snapshot);
    const property = properties.find(isViolated);
    if (property !== undefined) return { property, run, snapshots, trace };
  }
  return null;
};

/** Replaces lies by the truth for as long as the violation remains, in at most `maxRuns` runs. */
export const withFewerLies = (found: RoundViolation, maxRuns: number): RoundViolation => {
  const { instance, envelopes, strategy, turns } = found.run;
  const heard = turns
    .flatMap((turn) => turn.heard)
    .filter(
      ({ from }) => strategy.traitors.includes(from) || instance.scenario.inboxOrder === "any",
    );
  const lies = heard.filter(({ lie }) => lie);

  let best = found;
  let left = maxRuns;
  const tryLies = (kept: readonly (typeof lies)[number][]) => {
    if (left-- <= 0 || isPastDeadline()) return null;
    const isKept = new Set(kept);
    const messages = heard.flatMap(
      (read) => (!read.lie || isKept.has(read) ? read.envelope : read.truth) ?? [],
    );
    // Several lies in one slot have the same truth, which is sent only once.
    const truths = new Set(lies.map(({ truth }) => truth));
    const said = messages
      .filter((envelope, at) => !truths.has(envelope) || messages.indexOf(envelope) === at)
      .map((envelope) => strategyMessageOf(envelopes, envelope));

    const violation = findViolation(
      instance,
      { ...strategy, said, isInOrder: true },
      [found.property],
      found.run.round + 1,
    );
    if (violation !== null && violation.run.lies <= best.run.lies) best = violation;
    return violation && kept;
  };
  ddmin(lies, tryLies);
  return best.run.lies < found.run.lies && left > 0 ? withFewerLies(best, left) : best;
};

/** Returns the trace of a violation, with its explanation. */
export const explainViolation = (
  violation: RoundViolation,
  properties: readonly CheckedProperty[],
): Counterexample => {
  const { property, snapshots } = violation;
  const trace = violation.trace();
  return propertyScope(property) === "run"
    ? withLivenessEnding(trace, snapshots, { property, properties }, { loop: trace.steps.length })
    : { ...trace, why: whyOf({ property, properties, trace, snapshots }) };
};
