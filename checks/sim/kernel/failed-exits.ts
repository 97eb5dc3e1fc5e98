/**
 * Treats a failing exit status as an uncaught error, unless a supervisor restarts the process.
 *
 * The run goes on after the exit, and fails at its end if nothing else has failed. So a stored token
 * whose run violates a property after an exit still replays that violation.
 */
import type { Incarnation, Run } from "./interfaces.ts";
import { deepStack } from "./log.ts";

interface Exit {
  readonly error: Error;
  /** The length of the run's log at the exit. */
  readonly entries: number;
}

const createExits = () => new Map<Incarnation, Exit>();

/**
 * Records the status with which a process exits, or will exit. A later status replaces it. Call it
 * after `kill`, so that the trace includes the exit.
 */
export const setExitStatus = (incarnation: Incarnation, status: number): void => {
  const { run, machine } = incarnation;
  const exits = run.extension(createExits);
  if (!status || machine.mayExit) return void exits.delete(incarnation);

  const error = deepStack(`exits with code ${status}`);
  exits.set(incarnation, { error, entries: run.log?.entries.length ?? 0 });
};

/**
 * Makes the first failing exit of a finished run its uncaught error, and ends its trace there.
 * Returns whether there was one.
 */
export const tryRaiseFailedExit = (run: Run): boolean => {
  const [first] = run.extension(createExits);
  if (first === undefined) return false;

  const [{ machine }, { error, entries }] = first;
  run.uncaught = { host: machine.name, error, isExit: true };
  run.log?.entries.splice(entries);
  return true;
};
