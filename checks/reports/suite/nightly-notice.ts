/** The notice before a search that the model marks as `nightly`, and that may take minutes. */
import type { Model } from "../../../models/language/protocol.ts";
import { commandLine, counted } from "../../base/text.ts";
import { chosenScenario } from "../../model/validation/named.ts";
import { assignmentsOf, choiceWords, type Choices } from "../render/command-lines.ts";
import { sanitize } from "../render/terminal.ts";

/**
 * If the search is nightly, says on standard error how large it is, and names a quick alternative.
 * @param name the model as the user named it.
 * @param command the command to suggest for a quick scenario, with its arguments.
 */
export const warnIfNightly = (
  model: Model,
  name: string,
  choices: Choices & { readonly reduce?: boolean },
  command: readonly string[] = ["check", name],
): void => {
  const warn = (...lines: readonly string[]): void =>
    void process.stderr.write(`${lines.map(sanitize).join("\n  ")}\n`);
  const bug = choices.bug === undefined ? undefined : model.bugs[choices.bug];
  const scenario = chosenScenario(model, choices);
  // A search ends at the violation, so the size of a bug's own scenario says nothing about it.
  if (bug?.in === scenario) {
    if (!bug.nightly) return;
    return warn(
      `${model.name}: the search for the bug ${choices.bug} may take minutes`,
      `a random search may be quicker: ${commandLine("simulate", name, ...choiceWords(choices))}`,
    );
  }
  if (!model.scenarios[scenario]?.nightly) return;
  const sizeOf = (of: string): string => {
    const { expect, reduce } = model.scenarios[of]!;
    if (expect?.verdict !== "holds-within-bounds" || expect.states === undefined) return "";
    const isChanged = bug !== undefined || assignmentsOf(choices).length > 0;
    const isReduced = choices.reduce === true && reduce === undefined;
    const how = isChanged ? " as declared" : isReduced ? " without --reduce" : "";
    return ` (${counted(expect.states, "state")}${how})`;
  };
  const quick = quickScenarioOf(model);
  const large = `${model.name}: scenario ${scenario} is large${sizeOf(scenario)}, and may take minutes`;
  if (quick === undefined) return warn(large);
  const words = choiceWords({ ...choices, scenario: quick });
  warn(large, `a quick one${sizeOf(quick)}: ${commandLine(...command, ...words)}`);
};

/** The first scenario that is not nightly; one that is expected to hold is preferred. */
const quickScenarioOf = ({ scenarios }: Model): string | undefined => {
  const quick = Object.keys(scenarios).filter((name) => !scenarios[name]!.nightly);
  return quick.find((name) => scenarios[name]!.expect?.verdict !== "violated") ?? quick[0];
};
