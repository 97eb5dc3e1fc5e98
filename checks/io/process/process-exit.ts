/**
 * Ends the process, and turns the error that ends a command into a message and an exit status. A
 * user's module may end the process before there is a result, which must never look like success.
 */
import { writeSync } from "node:fs";
import { UsageError } from "../../base/errors.ts";
import { platformRefusal } from "../../base/host/platform-support.ts";
import { throwLocation } from "../../base/host/stack.ts";
import { describeValue } from "../../model/schema/print.ts";
import { sanitize } from "../../base/text.ts";
import { errorLine, printError } from "./print-error.ts";

/** Exit status for errors in the user's code; the same as for usage errors. */
const USER_ERROR = 2;
/** Exit status for a bug in Strategos itself: `EX_SOFTWARE` of sysexits.h. */
const INTERNAL_ERROR = 70;
/** Exit statuses of a process ended by SIGINT and by SIGTERM: 128 + the signal's number. */
export const INTERRUPTED = 130;
export const TERMINATED = 143;

/** If the process ends amid a simulation, the global `process` may be that of a host. */
const realProcess = process;

let isExpected = false;
/** Whether the event loop has run empty. */
let isIdle = false;

export const exitWith = (status?: number): never => {
  isExpected = true;
  // `process.exit()` keeps `process.exitCode`, but `process.exit(undefined)` would reset it.
  return status === undefined ? process.exit() : process.exit(status);
};

/** Turns every exit that bypasses `exitWith` into a failure with a one-line message. */
export const reportUnexpectedExits = (): void => {
  process.on("beforeExit", () => (isIdle = true));
  process.on("exit", () => {
    if (isExpected) return;
    realProcess.exitCode = USER_ERROR;
    const place = throwLocation(new Error("ended here")) ?? "a module";
    const why = isIdle
      ? "a module awaits a promise that never settles, so there is no result"
      : `${place} ended the process, so there is no result`;
    writeStderr(lineOf(why));
  });
  process.on("unhandledRejection", exitOnUncaught);
  process.on("uncaughtException", exitOnUncaught);
};

const exitOnUncaught = (reason: unknown): void => {
  const { text, status } = describeUncaught(reason, " (unhandled)");
  writeStderr(text);
  exitWith(status);
};

/**
 * The message and exit status for an uncaught error: one line if a user's module threw it or the
 * platform is not supported, otherwise a stack trace for a bug report.
 * @param suffix a suffix for the one-line message.
 */
const describeUncaught = (reason: unknown, suffix = "") => {
  const error = Error.isError(reason) ? reason : new Error(describeValue(reason));
  const place = throwLocation(error);
  if (place !== null || !Error.isError(reason)) {
    const line = `${place ?? "a module"}: ${error.name}: ${error.message}${suffix}`;
    return { text: lineOf(line), status: USER_ERROR };
  }
  const refusal = platformRefusal(`this command (${error.message.split(/\n|\. /)[0]})`);
  if (refusal !== null) return { text: lineOf(refusal), status: USER_ERROR };

  const stack = (error.stack ?? error.message).split("\n").map(sanitize).join("\n");
  return { text: `${lineOf(INTERNAL_BUG)}${stack}\n`, status: INTERNAL_ERROR };
};

const INTERNAL_BUG =
  "this is a bug in strategos, not in your model; please report it with these lines:";

const lineOf = (text: string): string => errorLine(text.replaceAll(/\s+/g, " "));

/** Writes synchronously, since the process may be about to exit. */
const writeStderr = (text: string): void => void writeSync(2, text);

/** Prints one line, or a stack trace for a bug in Strategos, and returns the exit status. */
export const reportError = (error: unknown): number => {
  if (error instanceof UsageError || isNamed(error, "NodeError") || isNamed(error, "WorkerFailure"))
    printError(error.message);
  else if (isNamed(error, "InvalidModel")) printError(`invalid model: ${whereAndWhat(error)}`);
  else {
    const { text, status } = describeUncaught(error);
    process.stderr.write(text);
    return status;
  }
  return USER_ERROR;
};

const isNamed = (error: unknown, name: string): error is Error =>
  Error.isError(error) && error.name === name;

const whereAndWhat = (error: Error & { rule?: unknown; field?: unknown }): string =>
  [error.rule, error.field, error.message]
    .filter((part) => typeof part === "string" && part !== "")
    .join(": ");
