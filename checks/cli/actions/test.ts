/** `strategos test`: runs a program that speaks Maelstrom's protocol, and checks its history. */
import { UsageError } from "../../base/errors.ts";
import { commandLine } from "../../base/text.ts";
import type { JournalEntry } from "../../harness/maelstrom/report.ts";
import { testProgram } from "../../harness/maelstrom/test-program.ts";
import { problemLine } from "../../reports/check/stop-text.ts";
import type { ValidateReport } from "../../results/validate-report.ts";
import type { TestFlags, ValidateFlags } from "../commands/real-code.ts";
import type { ExitStatus } from "../execute.ts";
import { idleFlags, programOptions, refuseStrayNames } from "../options/program-options.ts";
import { logs } from "../options/shared.ts";
import { flagWords, type RunSetting, runTests } from "../test-runs.ts";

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

interface TestedNodes {
  readonly names: readonly string[];
  readonly checkSeconds?: number | undefined;
}

type Validator = (setting: RunSetting) => () => Promise<ValidateReport>;

/** The flags that `test` shares with `validate`. */
const logFlagsOf = (flags: TestFlags): ValidateFlags =>
  Object.fromEntries(Object.entries(flags).filter(([name]) => name in logs));

/**
 * For `--model`: validates what the nodes of a run print to standard error.
 * @throws UsageError for a mistake in the flags or the model, before any time is spent on a run
 */
const validatorOf = async (
  flags: TestFlags,
  { names: nodes, checkSeconds: timeout = 60 }: TestedNodes,
): Promise<Validator | undefined> => {
  const shared = logFlagsOf(flags);
  if (flags.model === undefined) {
    const [name] = Object.keys(shared);
    if (name === undefined) return undefined;
    throw new UsageError(`--${name} needs --model`);
  }
  // Imported late, since a test without a model needs no engine.
  const { checkLogs } = await import("./validate.ts");
  const { loadModel } = await import("../../io/loaders/load-model.ts");
  const { loadMapping } = await import("../../io/logs/log-mapping.ts");
  const loaded = await loadModel(flags.model);
  const mapping = flags.mapping === undefined ? undefined : await loadMapping(flags.mapping);
  const check = (paths: readonly string[], signal: AbortSignal) =>
    checkLogs(loaded, mapping, paths, { ...shared, timeout }, signal, nodes);
  const { model, problem } = await check([], new AbortController().signal);
  if (problem !== null) throw new UsageError(`${model}: ${problemLine(problem)}`);
  return ({ folder, signal }) =>
    () =>
      check([folder], signal);
};
