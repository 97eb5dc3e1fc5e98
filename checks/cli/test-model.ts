/** `strategos test --model`: validates what the nodes of a run print to standard error. */
import { UsageError } from "../base/errors.ts";
import { problemLine } from "../reports/check/stop-text.ts";
import type { ValidateReport } from "../results/validate-report.ts";
import type { TestFlags, ValidateFlags } from "./commands/real-code.ts";
import { logs } from "./options/shared.ts";
import type { RunSetting } from "./test-runs.ts";

interface TestedNodes {
  readonly names: readonly string[];
  readonly checkSeconds?: number | undefined;
}

type Validator = (setting: RunSetting) => () => Promise<ValidateReport>;

/** The flags that `test` shares with `validate`. */
export const logFlagsOf = (flags: TestFlags): ValidateFlags =>
  Object.fromEntries(Object.entries(flags).filter(([name]) => name in logs));

/** @throws UsageError for a mistake in the flags or the model, before any time is spent on a run */
export const validatorOf = async (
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
  const { checkLogs } = await import("./actions/validate.ts");
  const { loadModel } = await import("../io/loaders/load-model.ts");
  const { loadMapping } = await import("../io/logs/log-mapping.ts");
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
