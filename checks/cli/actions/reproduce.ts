/**
 * `strategos conform MODEL` with `--trace`, `--path` or `--bug`: runs one counterexample of the
 * model against an implementation, to see whether the implementation has the bug too.
 */
import { reproduce } from "../../conform/reproduce.ts";
import { UsageError } from "../../base/errors.ts";
import { withoutUndefined } from "../../base/values.ts";
import { readJson } from "../../io/files/json-file.ts";
import { traceIn } from "../../io/files/trace-file.ts";
import { loadAdapter } from "../../io/loaders/conform-adapter.ts";
import { loadModel } from "../../io/loaders/load-model.ts";
import { conformHead } from "../../reports/conform/conform-text.ts";
import { reproductionEnding } from "../../reports/conform/reproduction-ending.ts";
import { reproductionDetails } from "../../reports/conform/reproduction-text.ts";
import { paragraphs } from "../../reports/render/terminal.ts";
import { conclusionOf } from "../../results/conclusion.ts";
import type { Flags } from "../commands/all.ts";
import { execute, type ExitStatus } from "../execute.ts";
import { configurationFromFlags } from "../options/given.ts";

export const runReproduce = async (name: string, flags: Flags<"conform">): Promise<ExitStatus> => {
  if (flags.runs !== undefined || flags.nightly)
    throw new UsageError(
      `a counterexample is one run: drop --${flags.nightly ? "nightly" : "runs"}`,
    );

  const { model, module } = await loadModel(name);
  const { adapter, impl } = await loadAdapter(model.name, module, flags.impl);
  const trace = flags.trace === undefined ? undefined : traceIn(readJson(flags.trace));
  const configuration = await configurationFromFlags(model, flags);

  return execute(flags, "conform", async ({ limits, signal }) => {
    const options = {
      ...configuration,
      ...limits,
      ...withoutUndefined({ trace, path: flags.path }),
      signal,
    };
    const reproduction = await reproduce(model, adapter, options);
    return {
      conclusion: conclusionOf(reproduction.verdict),
      document: { version: 1, model: model.name, impl, results: [], reproduction },
      text: () =>
        `${conformHead(model.name, impl)}${paragraphs(reproductionDetails(reproduction))}\n`,
      ending: () => reproductionEnding(model.name, reproduction),
      files: () => ({ schema: "conform", texts: {} }),
    };
  });
};
