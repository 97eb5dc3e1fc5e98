/**
 * The failures that do not end a run: a failing exit status, a defect that the code under test has
 * caught, and an invariant that is false only between two steps.
 *
 * The run goes on, and fails at its end if nothing else has failed. So a stored token whose run has
 * another violation later still replays that violation.
 */
import { NO_UNCAUGHT_ERROR } from "../../results/constants.ts";
import type { Incarnation, Run } from "./interfaces.ts";
import { deepStack } from "./log.ts";

export interface LateFailure {
  readonly property: string;
  readonly uncaught: Run["uncaught"];
  readonly time: number;
  /** The length of the run's log at the failure. */
  readonly entries: number;
}

/** The failures in their order. An exit is kept by its process, and any other by its property. */
const createFailures = () => new Map<Incarnation | string, LateFailure>();

const failureOf = (run: Run, property: string, uncaught: Run["uncaught"]): LateFailure => ({
  property,
  uncaught,
  time: run.now,
  entries: run.log?.entries.length ?? 0,
});

export const addLateFailure = (run: Run, property: string, uncaught: Run["uncaught"] = null) => {
  const failures = run.extension(createFailures);
  if (!failures.has(property)) failures.set(property, failureOf(run, property, uncaught));
};

/**
 * Records the status with which a process exits, or will exit. A later status replaces it. Call it
 * after `kill`, so that the trace includes the exit.
 */
export const setExitStatus = (incarnation: Incarnation, status: number): void => {
  const { run, machine } = incarnation;
  const failures = run.extension(createFailures);
  if (!status || machine.mayExit) return void failures.delete(incarnation);

  const error = deepStack(`exits with code ${status}`);
  const exit = { host: machine.name, error, isExit: true } as const;
  failures.set(incarnation, failureOf(run, NO_UNCAUGHT_ERROR, exit));
};

/** Recognises the errors of `node:assert`, Chai and Vitest by their name, and Jest's by a field. */
export const isFailedAssertion = (error: unknown): boolean =>
  Object(error).name === "AssertionError" || "matcherResult" in Object(error);

/** The messages with which V8 reports a misspelt name or a missing value. */
const SLIP =
  /is not (?:a function|a constructor|defined|iterable)|^Cannot (?:read|set|access|destructure) /;

/** Whether an error is a bug whoever catches it, and no way to refuse a call. */
export const isEvidentBug = (error: unknown): boolean => {
  const { name, message } = Object(error) as Error;
  const isSlip = (name === "TypeError" || name === "ReferenceError") && SLIP.test(message);
  return isSlip || isFailedAssertion(error);
};

/** Counts an error as uncaught, even if the code under test goes on to catch it. */
export const failDespiteCatch = ({ run, machine, isAlive }: Incarnation, error: unknown): void => {
  if (isAlive) addLateFailure(run, NO_UNCAUGHT_ERROR, { host: machine.name, error });
};

/** The virtual time of the first late failure of a property, if it has one. */
export const firstLateFailureTime = (run: Run, name: string): number | undefined =>
  [...run.extension(createFailures).values()].find(({ property }) => property === name)?.time;

/**
 * Makes the first late failure of a finished run its violation, and ends its trace there.
 * @param isKnown whether the run has already gone on past a violation of a property.
 */
export const raiseLateFailure = (
  run: Run,
  isKnown: (property: string) => boolean,
): LateFailure | null => {
  const first = [...run.extension(createFailures).values()].find(
    ({ property, uncaught }) => uncaught?.isExit === true || !isKnown(property),
  );
  if (first === undefined) return null;

  run.uncaught = first.uncaught;
  run.log?.entries.splice(first.entries);
  return first;
};
