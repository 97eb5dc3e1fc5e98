/** The notices before a search that may take long: the model marks it as `nightly`, or samples it. */
import type { Model } from "../../../models/language/protocol.ts";
import { commandLine, counted, sanitize } from "../../base/text.ts";
import { chosenScenario } from "../../model/validation/named.ts";
import { assignmentsOf, type Choices, choiceWords } from "../render/command-lines.ts";

/**
 * If the chosen scenario or bug is marked `nightly` (slow), prints a warning to standard error, and
 * suggests a quicker alternative.
 * @param name the model's name or path, as the user typed it.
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

  // The search for a bug stops at the first violation, so it can be quick even in a large scenario.
  // So in the bug's own scenario, warn only if the bug itself is marked `nightly`.
  if (bug?.in === scenario) {
    if (!bug.nightly) return;
    return warn(
      `${model.name}: the search for the bug ${choices.bug} may take minutes`,
      `a random search may be quicker: ${commandLine("simulate", name, ...choiceWords(choices))}`,
    );
  }

  if (!model.scenarios[scenario]?.nightly) return;
  const sizeOf = (scenarioName: string): string => {
    const { expect, reduce } = model.scenarios[scenarioName]!;
    if (expect?.verdict !== "holds-within-bounds" || expect.states === undefined) return "";
    const isChanged = bug !== undefined || assignmentsOf(choices).length > 0;
    const isReduced = choices.reduce === true && reduce === undefined;
    const qualifier = isChanged ? " as declared" : isReduced ? " without --reduce" : "";
    return ` (${counted(expect.states, "state")}${qualifier})`;
  };

  const quick = quickScenarioOf(model);
  const large = `${model.name}: scenario ${scenario} is large${sizeOf(scenario)}, and may take minutes`;
  if (quick === undefined) return warn(large);
  const words = choiceWords({ ...choices, scenario: quick });
  warn(large, `a quick one${sizeOf(quick)}: ${commandLine(...command, ...words)}`);
};

/** Says on standard error that a command searches a scenario which `check` only samples. */
export const warnIfSampled = (model: Model, choices: Choices, command: string): void => {
  const scenario = chosenScenario(model, choices);
  if (model.scenarios[scenario]?.method !== "simulation") return;

  const notice = `${model.name}: ${command} searches the scenario ${scenario}, although its method is simulation`;
  process.stderr.write(`${sanitize(notice)}\n`);
};

/** Returns the first scenario not marked `nightly`, preferring scenarios that should hold. */
const quickScenarioOf = ({ scenarios }: Model): string | undefined => {
  const quick = Object.keys(scenarios).filter(
    (name) => !scenarios[name]!.nightly && !scenarios[name]!.method,
  );
  return quick.find((name) => scenarios[name]!.expect?.verdict !== "violated") ?? quick[0];
};
