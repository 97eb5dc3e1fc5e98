/** Adds to the report of a declared bug, a mutant or an edit what the correct rules would have done. */
import type { Model } from "../../../models/language/protocol.ts";
import { InvalidModel, unlessThrows, UsageError } from "../../base/errors.ts";
import { picked } from "../../base/values.ts";
import { withoutDefaultEventCap } from "../../model/default-event-cap.ts";
import { type Choice, instanceOf } from "../../model/instance.ts";
import { originOf } from "../../model/mutant.ts";
import type { CheckOptions } from "../../results/check-options.ts";
import type { CheckReport, Counterexample } from "../../results/report.ts";
import { faultyStepOf } from "../../semantics/traces/faulty-step.ts";

type Subject = Pick<CheckReport, "scenario" | "bug">;

/** @param trace the run that violates a property; null if there is none. */
export const faultyRulesFieldsOf = (
  model: Model,
  subject: Subject,
  options: Pick<CheckOptions, "parameters">,
  trace: Counterexample | null,
): Pick<CheckReport, "mutant" | "slip" | "faultyStep"> => {
  const origin = originOf(model);
  // The replay must have the bounds of the run, and keep the messages that it has kept.
  const unchanged = origin && { ...origin.correct, ...picked(model, "scenarios", "obsolete") };
  const correct =
    unchanged && subject.bug === null
      ? { model: unchanged, parameters: {} }
      : withoutBug(unchanged ?? model, subject);

  const find = () => {
    const { scenario, bug } = subject;
    const instanceWith = (rules: Model, choice: Choice) =>
      withoutDefaultEventCap(instanceOf(rules, { scenario, ...choice }, trace!));
    return faultyStepOf(
      instanceWith(model, { ...(bug !== null && { bug }), parameters: { ...options.parameters } }),
      instanceWith(correct!.model, {
        parameters: { ...correct!.parameters, ...options.parameters },
      }),
      trace!,
    );
  };
  // A scenario may exist only for its bug, so the correct rules need not work in it.
  const faultyStep =
    correct && trace && unlessThrows(UsageError, () => unlessThrows(InvalidModel, find));
  return {
    ...origin?.names,
    ...(faultyStep && { faultyStep }),
  };
};

/** Returns the correct counterpart of a bug; null without a bug, or if the bug is in the signatures. */
const withoutBug = (model: Model, { bug: name }: Subject) => {
  const bug = name === null ? undefined : model.bugs[name];
  if (bug === undefined || bug.signatures !== undefined) return null;

  // A bug may consist only of parameters, such as a small quorum, which the correct run must not get.
  // Beside faulty rules, parameters are bounds, such as a third ballot, which that run needs too.
  const hasFaultyRules = (bug.rules ?? bug.joint ?? bug.durable ?? bug.quorum) !== undefined;
  // The replay must keep the messages that the bug's run has kept.
  const obsolete = bug.obsolete && { obsolete: { ...model.obsolete, ...bug.obsolete } };
  return { model: { ...model, ...obsolete }, parameters: hasFaultyRules ? bug.parameters : {} };
};
