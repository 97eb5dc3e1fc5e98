/** Runs one command line, and returns its exit status. Every error is reported in one line. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { CommanderError } from "commander";
import { InvalidParameter } from "../base/errors.ts";
import { packageRoot } from "../base/host/paths.ts";
import { printError } from "../io/process/print-error.ts";
import { reportError } from "../io/process/process-exit.ts";
import { withCommand } from "./implicit-command.ts";
import { misuseText } from "./misuse.ts";
import { programOf } from "./program.ts";
import { watchingCalls } from "./stuck-calls.ts";

export const run = async (typed: readonly string[]): Promise<number> => {
  let status = 0;
  const program = programOf(versionOf(), (ended) => (status = ended));
  if (typed.length === 0) {
    process.stderr.write(program.helpInformation());
    printError("no command was given");
    return 2;
  }
  const args = await withCommand(typed, program);
  try {
    return await watchingCalls(program, async () => {
      await program.parseAsync(args, { from: "user" });
      return status;
    });
  } catch (error) {
    return failed(error, program, args);
  }
};

const failed = async (
  error: unknown,
  program: ReturnType<typeof programOf>,
  args: readonly string[],
): Promise<number> => {
  if (error instanceof CommanderError && error.exitCode === 0) return 0;
  if (error instanceof CommanderError) printError(await misuseText(error, program, args));
  else if (error instanceof InvalidParameter)
    printError(`${flagOfParameter(error.parameter, args)}${error.fault}`);
  else return reportError(error);
  return 2;
};

const versionOf = (): string =>
  String(JSON.parse(readFileSync(join(packageRoot, "package.json"), "utf8")).version);

/**
 * Names a parameter in an error by the flag that set it, such as `--param prepare` or `--nodes`;
 * `parameter m` if no flag did.
 */
const flagOfParameter = (parameter: string, args: readonly string[]): string => {
  const isAssigned = args.some((word, at) =>
    word === "--param"
      ? args[at + 1]?.startsWith(`${parameter}=`)
      : word.startsWith(`--param=${parameter}=`),
  );
  if (isAssigned) return `--param ${parameter}`;
  const short = `--${parameter}`;
  const isShort = args.some((word) => word === short || word.startsWith(`${short}=`));
  return isShort ? short : `parameter ${parameter}`;
};
