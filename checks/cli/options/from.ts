/** `--from FILE`: reads the trace to continue, along with its scenario, bug and parameters. */
import type { Model } from "../../../models/language/protocol.ts";
import { UsageError } from "../../base/errors.ts";
import { optionWords } from "../../base/text.ts";
import { readTraceToContinue } from "../../io/files/trace-file.ts";
import { parametersFromJson } from "../../model/instance/parameters.ts";
import { assignmentsOf, type Choices } from "../../reports/render/command-lines.ts";
import type { CheckOptions } from "../../results/report.ts";

/**
 * Reads the check options that a saved trace determines.
 * @throws UsageError if the trace belongs to another model, or the user also sets these options.
 */
export const readFrom = (
  model: Model,
  name: string,
  file: string,
  flags: Choices,
): Pick<CheckOptions, "scenario" | "bug" | "parameters" | "from"> => {
  const recorded = readTraceToContinue(file);
  if (recorded.model !== model.name)
    throw new UsageError(`${file}: a trace of ${recorded.model}, not of ${name}`);
  const chosen = optionWords({
    scenario: flags.scenario !== undefined,
    bug: flags.bug !== undefined,
    param: assignmentsOf(flags).length > 0,
  });
  if (chosen.length > 0)
    throw new UsageError(
      `--from cannot be combined with ${chosen.join(" or ")}: the trace sets it`,
    );
  const { scenario, bug, counterexample, violated } = recorded;
  const from = { counterexample, ...(violated !== null && { property: violated }) };
  const parameters = parametersFromJson(model, recorded.parameters);
  return { scenario, parameters, from, ...(bug !== null && { bug }) };
};
