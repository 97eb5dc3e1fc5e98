/**
 * `--from FILE`: reads the trace to continue, and the scenario, bug and parameters that it belongs
 * to.
 */
import type { Model } from "../../../models/language/protocol.ts";
import { UsageError } from "../../base/errors.ts";
import type { CheckOptions } from "../../results/report.ts";
import { parametersFromJson } from "../../model/parameters.ts";
import { readTraceToContinue } from "./trace-file.ts";
import { assignmentsOf, type ParameterFlags } from "../../reports/text/command-lines.ts";

interface Flags extends ParameterFlags {
  readonly scenario?: string;
  readonly bug?: string;
}

/**
 * Reads the options that the trace determines. @throws UsageError if it is not a trace of the
 * model, or the user sets one of these options, too.
 */
export const readFrom = (
  model: Model,
  name: string,
  file: string,
  flags: Flags,
): Pick<CheckOptions, "scenario" | "bug" | "parameters" | "from"> => {
  const recorded = readTraceToContinue(file);
  if (recorded.model !== model.name)
    throw new UsageError(`${file}: a trace of ${recorded.model}, and not of ${name}`);
  const chosen = [
    ...(flags.scenario === undefined ? [] : ["--scenario"]),
    ...(flags.bug === undefined ? [] : ["--bug"]),
    ...(assignmentsOf(flags).length === 0 ? [] : ["--param"]),
  ];
  if (chosen.length > 0)
    throw new UsageError(`--from takes no ${chosen.join(" and no ")}: the trace says them`);
  const { scenario, bug, counterexample, violated } = recorded;
  const from = { counterexample, ...(violated !== null && { property: violated }) };
  const parameters = parametersFromJson(model, recorded.parameters);
  return { scenario, parameters, from, ...(bug !== null && { bug }) };
};
