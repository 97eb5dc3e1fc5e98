/**
 * A *failure* is an error of the model together with the run in which it happens. This file has
 * what the failures of asynchronous and synchronous models share.
 */
import { attempt, InvalidModel } from "../../base/errors.ts";
import { throwLocation } from "../../base/host/host.ts";
import { isModelPart } from "../../model/model-part.ts";
import { type CheckedProperty, propertyScope } from "../../model/properties/checked-property.ts";
import { letterIn, settles, type Snapshot } from "../../model/properties/evaluate.ts";
import type { Counterexample, Problem } from "../../results/report.ts";
import { satisfiesWithin } from "./state-bounds.ts";

export interface Failure {
  /** The error as the reference interpreter has met it. */
  readonly error: InvalidModel;
  /** Ends with a step that is marked `fails`, or else in the state on which a property fails. */
  readonly trace: Counterexample;
}

/** The error that a run should lead to. */
export interface SoughtError {
  /** The name of the function that fails, such as `server.Vote` or `property exclusive`. */
  readonly rule: string;
  readonly matches: (error: InvalidModel) => boolean;
  /** The properties whose observations and predicates may be the function that fails. */
  readonly properties: readonly CheckedProperty[];
}

/** Whether a function's name is that of an observation or a predicate, which takes no step. */
export const isOfProperty = (rule: string): boolean =>
  isModelPart(rule, "property", "observation", "within");

/** Runs some calls of the model, and returns their error if it is the one sought; else null. */
export const soughtErrorOf = (sought: SoughtError, call: () => unknown): InvalidModel | null => {
  const result = attempt(call);
  return result instanceof InvalidModel && sought.matches(result) ? result : null;
};

/**
 * Evaluates the properties and the state constraint in a state, and returns the error sought if one
 * of them raises it.
 * @param before the previous state, which properties of steps need; absent in an initial state.
 */
export const propertyErrorIn = (
  sought: SoughtError,
  snapshot: Snapshot,
  before?: Snapshot,
): InvalidModel | null => {
  for (const property of sought.properties) {
    const error = soughtErrorOf(sought, () =>
      propertyScope(property) === "run"
        ? letterIn(snapshot, property)
        : settles(snapshot, property, before),
    );
    if (error !== null) return error;
  }

  return soughtErrorOf(sought, () => satisfiesWithin(snapshot));
};

/** Returns the line that has thrown, as a field of a `Problem`; no field if it is unknown. */
export const thrownAtOf = ({ cause }: InvalidModel): Pick<Problem, "thrownAt"> => {
  const thrownAt = Error.isError(cause) ? throwLocation(cause) : null;
  return thrownAt === null ? {} : { thrownAt };
};

/** Returns the fields of a `Problem` that describe its run. */
export const problemFieldsOf = ({
  error,
  trace,
}: Failure): Pick<Problem, "thrownAt" | "node" | "state" | "trace"> => {
  const last = trace.steps.at(-1);
  const isOfNode = last?.fails === true && last.node !== null;
  return { ...thrownAtOf(error), ...(isOfNode && { node: last.node, state: last.state }), trace };
};

/** Describes a failure that the reference interpreter has met outside a check. */
export const problemOfFailure = (failure: Failure): Problem => {
  const { message, advice, rule, event, field } = failure.error;
  const last = failure.trace.steps.at(-1);
  const source = last?.fails && last.rule === rule ? last.source : null;
  return { message, ...advice, rule, event, field, source, ...problemFieldsOf(failure) };
};
