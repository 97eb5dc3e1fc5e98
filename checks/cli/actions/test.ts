/** `strategos test`: runs a program that speaks Maelstrom's protocol, and checks its history. */
import { commandLine } from "../../base/text.ts";
import type { JournalEntry } from "../../harness/maelstrom/report.ts";
import { testProgram } from "../../harness/maelstrom/test-program.ts";
import type { ExitStatus } from "../execute.ts";
import {
  idleFlags,
  programOptions,
  refuseStrayNames,
  type ProgramFlags,
} from "../options/program-options.ts";
import { logFlagsOf, type ModelFlags, validatorOf } from "../test-model.ts";
import { flagWords, runTests, type ReportFlags } from "../test-runs.ts";

/** The flags of `test`, as parsed by `commander`. */
export interface TestFlags extends ProgramFlags, ReportFlags, ModelFlags {
  readonly logNetSend?: true;
  readonly logNetRecv?: true;
}

/** @param bare the arguments that do not follow `--`. */
export const runTest = async (
  args: readonly string[],
  flags: TestFlags,
  bare: readonly string[],
): Promise<ExitStatus> => {
  const options = programOptions(args, flags);
  refuseStrayNames(bare, flags);
  const { logNetSend, logNetRecv, model } = flags;
  const validate = await validatorOf(flags, options);
  return runTests(flags, {
    name: options.workload,
    seed: options.seed,
    warnings: idleFlags(flags),
    evidence: "the history, messages and logs",
    validation:
      model === undefined
        ? undefined
        : (folder) => commandLine("validate", model, folder, ...flagWords(logFlagsOf(flags))),
    commandOf: (seed) =>
      commandLine("test", ...flagWords({ ...flags, seed }), ...argumentWords(args)),
    run: (setting, log) => {
      const logMessage = ({ from, to, body, receivedAt }: JournalEntry): void => {
        if (receivedAt === null && !logNetSend) return;
        log(`${from} -> ${to}${receivedAt === null ? " (lost)" : ""} ${JSON.stringify(body)}`);
      };
      const onMessage = (logNetSend ?? logNetRecv) && logMessage;
      return testProgram({ ...options, ...setting, onMessage, validate: validate?.(setting) });
    },
  });
};

const argumentWords = (args: readonly string[]): readonly string[] =>
  args.length === 0 ? [] : ["--", ...args];
