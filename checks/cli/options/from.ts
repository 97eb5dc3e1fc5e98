/** `--from FILE`: reads the trace to continue, along with its scenario, bug and parameters. */
import type { Model } from "../../../models/language/protocol.ts";
import { UsageError } from "../../base/errors.ts";
import { optionWords } from "../../base/text.ts";
import { decodeJsonFile, type JsonFile, readJson } from "../../io/files/json-file.ts";
import { traceIn } from "../../io/files/trace-file.ts";
import { faultsFromJson } from "../../model/faults/given-faults.ts";
import { parametersFromJson } from "../../model/instance/parameters.ts";
import { WitnessDocument } from "../../reports/documents/documents.ts";
import { assignmentsOf, type Choices } from "../../reports/render/command-lines.ts";
import type { CheckOptions } from "../../results/check-options.ts";

/**
 * Reads a saved trace, and returns the options for a check that starts from its last state.
 * @throws UsageError if the trace belongs to another model, or the flags also set a scenario, a bug
 * or parameters.
 */
export const readStartingTrace = (
  model: Model,
  name: string,
  file: string,
  flags: Choices,
): Pick<CheckOptions, "scenario" | "bug" | "parameters" | "faults" | "from"> => {
  const recorded = traceToContinue(readJson(file));
  if (recorded.model !== model.name)
    throw new UsageError(`${file}: a trace of ${recorded.model}, not of ${name}`);

  const conflicting = optionWords({
    scenario: flags.scenario !== undefined,
    bug: flags.bug !== undefined,
    fault: flags.fault !== undefined,
    param: assignmentsOf(flags).length > 0,
  });
  if (conflicting.length > 0)
    throw new UsageError(
      `--from cannot be combined with ${conflicting.join(" or ")}: the trace sets it`,
    );

  const { scenario, bug, counterexample, property } = recorded;
  const from = { counterexample, ...(property !== null && { property }) };
  const parameters = parametersFromJson(model, recorded.parameters);
  const faults = "faults" in recorded && recorded.faults && faultsFromJson(recorded.faults);
  return { scenario, parameters, from, ...(bug !== null && { bug }), ...(faults && { faults }) };
};

/**
 * Extracts the trace from a saved report. A report of `strategos witness` holds a trace that
 * violates nothing, so the result's `property` is then null.
 */
const traceToContinue = (json: JsonFile) => {
  if (!("witness" in Object(json.value))) return traceIn(json);

  const { witness, ...rest } = decodeJsonFile(WitnessDocument, json);
  if (witness === null) throw new UsageError(`${json.file}: contains no witness`);
  return { ...rest, counterexample: witness, property: null };
};
