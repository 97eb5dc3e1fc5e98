/** Names the model, scenario and bug of a trace. */
import { equal } from "../../../models/language/protocol.ts";
import type { Instance } from "../../model/instance.ts";
import { parametersOf } from "../../model/instance/parameters.ts";

/** Formats a title: `two-phase-commit, scenario nobody-crashes, bug decides-on-first-vote`. */
export const titleOf = ({
  model,
  scenario,
  scenarioName,
  bugName,
  parameters,
}: Instance): string => {
  const own = parametersOf(model, scenario.parameters, {});
  const other = equal({ ...parameters }, { ...own }) ? "" : " with other parameters";
  const variant = bugName === null ? "" : `, bug ${bugName}`;
  return `${model.name}, scenario ${scenarioName}${other}${variant}`;
};
