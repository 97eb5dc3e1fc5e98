/** Reports the error that ends a command. */
import { UsageError } from "../base/errors.ts";
import { printError } from "../io/process/print-error.ts";
import { uncaught } from "../io/process/process-exit.ts";

/** Prints one line, or a stack trace for a bug in Strategos, and returns the exit status. */
export const reportError = (error: unknown): number => {
  if (error instanceof UsageError || isNamed(error, "NodeError") || isNamed(error, "WorkerFailure"))
    printError(error.message);
  else if (isNamed(error, "InvalidModel")) printError(`invalid model: ${whereAndWhat(error)}`);
  else {
    const { text, status } = uncaught(error);
    process.stderr.write(text);
    return status;
  }
  return 2;
};

const isNamed = (error: unknown, name: string): error is Error =>
  error instanceof Error && error.name === name;

const whereAndWhat = (error: Error & { rule?: unknown; field?: unknown }): string =>
  [error.rule, error.field, error.message]
    .filter((part) => typeof part === "string" && part !== "")
    .join(": ");
