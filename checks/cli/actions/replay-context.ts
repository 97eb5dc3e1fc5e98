/** What the endings of `replay` need to know about the model that the run is replayed on. */
import { commandLine } from "../../base/text.ts";
import type { Loaded } from "../../io/loaders/load-model.ts";
import { withDefaults } from "../../model/instance/parameters.ts";
import { print } from "../../model/schema/print.ts";
import { type CheckSubject, overridesOf } from "../../reports/check/titles.ts";
import { type Assignment, choiceWords, faultTextsOf } from "../../reports/render/command-lines.ts";

export const replayContextOf = (
  { model, module }: Loaded,
  { scenario, bug, parameters, faults, mutant }: CheckSubject,
) => {
  const declared = withDefaults(model, {
    ...model.scenarios[scenario]?.parameters,
    ...model.bugs[bug ?? ""]?.parameters,
  });
  // `--param` takes no collections or records.
  const recorded = Object.entries(parameters).filter(
    ([, value]) => value === null || typeof value !== "object",
  );
  const isDeclared = recorded.every(([name, value]) => print(value) === print(declared[name]));
  const param = isDeclared ? [] : recorded.map(([name, value]): Assignment => [name, print(value)]);

  const fault = faultTextsOf(faults);
  const choices = choiceWords({
    scenario,
    ...(bug !== null && { bug }),
    ...(mutant && { mutant }),
    param,
    fault,
  });
  return {
    inRounds: model.vocabulary.synchronous === true,
    overrides: overridesOf(model, { scenario, bug, parameters }),
    checkCommand: commandLine("check", module ?? model.name, ...choices),
  };
};
