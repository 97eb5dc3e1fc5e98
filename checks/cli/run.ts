/** Runs one command line, and returns its exit status. An error without a report is printed in one line. */
import { writeSync } from "node:fs";
import { type Command, CommanderError } from "commander";
import { InvalidModel, InvalidParameter, isModelRefusal } from "../base/errors.ts";
import { readManifest } from "../base/host/paths.ts";
import { type StuckCall, watchCalls } from "../base/host/watchdog/stuck-calls.ts";
import { errorLine, printError } from "../io/process/print-error.ts";
import { INTERRUPTED, reportError } from "../io/process/process-exit.ts";
import { isSameOutput } from "../io/process/same-output.ts";
import { progressLine } from "../reports/render/progress.ts";
import { isVersion } from "./aliases.ts";
import { misuseText } from "./misuse.ts";
import { programOf } from "./program.ts";

export const run = async (typedArgs: readonly string[]): Promise<number> => {
  let status = 0;
  const program = programOf(readManifest().version, (exitStatus) => (status = exitStatus));
  if (typedArgs.length === 0) {
    process.stderr.write(program.helpInformation());
    printError("no command was given");
    return 2;
  }

  const args = await withImpliedCommand(typedArgs, program);
  try {
    return (await parseWatchingCalls(program, args)) ?? status;
  } catch (error) {
    if (error instanceof CommanderError && error.exitCode === 0) return 0;
    if ((await printRefusal(error, program)) && isSameOutput()) return 2;
    if (error instanceof CommanderError) printError(await misuseText(error, program, args));
    else if (error instanceof InvalidParameter)
      printError(`${flagOfParameter(error.parameter, args)}${error.fault}`);
    else return reportStuckOrError(error);
    return 2;
  }
};

/** The commands whose first operand is a model, and whose text report has an ending. */
const REPORTING: ReadonlySet<string> = new Set([
  "check",
  "simulate",
  "witness",
  "cover",
  "bounds",
  "prove",
  "conform",
  "validate",
  "scenes",
]);

/**
 * If a model was refused before it had a report, prints the ending that any other error of a model
 * has. Returns whether it did.
 */
const printRefusal = async (error: unknown, program: Command): Promise<boolean> => {
  if (!isModelRefusal(error) && !(error instanceof InvalidModel)) return false;
  const command = program.commands.find((known) => known.name() === program.args[0]);
  if (command === undefined || !REPORTING.has(command.name())) return false;
  const { format = "text", json } = command.opts<{ format?: string; json?: true }>();
  if (format !== "text" || json) return false;

  const [{ problemEnding, refusalEnding }, { endingText }] = await Promise.all([
    import("../reports/check/problem-ending.ts"),
    import("../reports/render/ending.ts"),
  ]);
  const name = await nameOfModel(command.args[0]);
  const { message } = error;
  const ending =
    error instanceof InvalidModel
      ? problemEnding(name, {
          ...error.advice,
          message,
          rule: error.rule,
          field: error.field,
          event: null,
          source: null,
        })
      : refusalEnding(name, message);
  progressLine("").clear();
  process.stdout.write(endingText("invalid", ending));
  return true;
};

/** Names the only model in the operand's folder or, without an operand, in the project. */
const nameOfModel = async (operand: string | undefined): Promise<string> => {
  const { selectModels } = await import("../io/loaders/select-models.ts");
  const { names } = await selectModels([operand ?? "."]).catch(() => ({ names: [] }));
  return names.length === 1 ? names[0]! : (operand ?? "the model");
};

/**
 * Names a parameter in an error by the flag that set it, such as `--param prepare` or `--nodes`;
 * `parameter m` if no flag did.
 */
const flagOfParameter = (parameter: string, args: readonly string[]): string => {
  const isAssigned = args.some((word, index) =>
    word === "--param"
      ? args[index + 1]?.startsWith(`${parameter}=`)
      : word.startsWith(`--param=${parameter}=`),
  );
  if (isAssigned) return `--param ${parameter}`;

  const shorthand = `--${parameter}`;
  const usesShorthand = args.some((word) => word === shorthand || word.startsWith(`${shorthand}=`));
  return usesShorthand ? shorthand : `parameter ${parameter}`;
};

/**
 * Parses the arguments and runs the command. If a call of user code never returns, a watchdog stops
 * the call and names it in one line. Analyses such as `check` detect stuck calls themselves, so the
 * watchdog covers only the remaining work, such as loading a module or replaying a trace.
 * @returns the exit status if the watchdog stopped a call; null if the command ended normally.
 */
const parseWatchingCalls = (program: Command, args: readonly string[]): Promise<number | null> => {
  let endWatch: (() => void) | undefined;
  return new Promise<number | null>((resolve, reject) => {
    program.hook("preAction", (_, command) => {
      const { timeout } = command.opts<{ timeout?: number }>();
      const onStuck = (call: StuckCall): void => resolve(reportStuckCall(call));
      endWatch = watchCalls({ timeout, isFallback: true, onStuck, onDelay: printWaitingNotice });
    });
    program.parseAsync(args, { from: "user" }).then(() => resolve(null), reject);
  }).finally(() => endWatch?.());
};

const reportStuckCall = async (call: StuckCall): Promise<number> => {
  const { Stuck } = await import("../model/stuck.ts");
  return reportStuckOrError(new Stuck(call));
};

/**
 * Prints an error, and returns the exit status. If user code was stopped because it did not return
 * (`Stuck`), the status says "interrupted" or "incomplete" (3) rather than "invalid model".
 */
const reportStuckOrError = async (error: unknown): Promise<number> => {
  const { Stuck } = await import("../model/stuck.ts");
  if (!(error instanceof Stuck)) return reportError(error);

  const { problemLine } = await import("../reports/check/stop-text.ts");
  printError(problemLine(error));
  return error.stopped === "interrupt" ? INTERRUPTED : 3;
};

/**
 * Tells the user which call of their code is still running after Ctrl-C. This cannot wait for the
 * report, since a second Ctrl-C kills the process without any report.
 */
const printWaitingNotice = ({ place, source }: StuckCall): void => {
  const where = source === null ? "" : ` (${source})`;
  const start = process.stderr.isTTY ? "\n" : "";
  writeSync(2, start + errorLine(`waiting for ${place.rule}${where} to return`));
};

/**
 * Inserts the implied command: `check` before a model, `replay` before a trace file. `version`
 * becomes `--version`, and all other command lines stay as they are.
 */
const withImpliedCommand = async (
  args: readonly string[],
  program: Command,
): Promise<readonly string[]> => {
  const [word = ""] = args;
  if (args.length === 1 && isVersion(word)) return ["--version"];

  const isCommand = word === "help" || program.commands.some((known) => known.name() === word);
  if (isCommand || word.startsWith("-")) return args;
  if (word.endsWith(".json")) return ["replay", ...args];

  const [{ isPath }, { catalogueNames }] = await Promise.all([
    import("../io/loaders/load-model.ts"),
    import("../io/loaders/catalogue.ts"),
  ]);
  return isPath(word) || (await catalogueNames()).includes(word) ? ["check", ...args] : args;
};
