/** `strategos test`: runs a program that speaks Maelstrom's protocol, and checks its history. */
import { commandLine } from "../../base/text.ts";
import type { JournalEntry } from "../../harness/maelstrom/report.ts";
import { testProgram } from "../../harness/maelstrom/test-program.ts";
import type { TestFlags } from "../commands/real-code.ts";
import type { ExitStatus } from "../execute.ts";
import { idleFlags, programOptions, refuseStrayNames } from "../options/program-options.ts";
import { logFlagsOf, validatorOf } from "../test-model.ts";
import { flagWords, runTests } from "../test-runs.ts";

/** @param bare the arguments that do not follow `--`. */
export const runTest = async (
  args: readonly string[],
  flags: TestFlags,
  bare: readonly string[],
): Promise<ExitStatus> => {
  const options = programOptions(args, flags);
  refuseStrayNames(bare, flags);
  const { logNetSend, logNetRecv, model } = flags;
  // `--node-count` overrides `--nodes`, and both are printed as the latter.
  const nodes = flags.nodeCount && { nodes: undefined };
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
      commandLine("test", ...flagWords({ ...flags, ...nodes, seed }), ...argumentWords(args)),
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
