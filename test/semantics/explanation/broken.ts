/** Every bug of the catalogue, and every scenario that is there to show a violation. */
import type { CheckReport, Counterexample } from "../../../checks/index.ts";
import { catalogue } from "../../../models/index.ts";
import type { Model } from "../../../models/language/protocol.ts";
import { explored } from "../../support/explored.ts";
import { isAskedNow } from "../../support/night.ts";

export type Choice = { readonly bug: string } | { readonly scenario: string };

const choicesOf = (model: Model): readonly Choice[] => {
  const choices = [
    ...Object.keys(model.bugs).map((bug) => ({ bug })),
    ...Object.entries(model.scenarios)
      .filter(([, { expect }]) => expect?.verdict === "violated")
      .map(([scenario]) => ({ scenario })),
  ];
  return choices.filter((choice) => isAskedNow(model, choice));
};

export const broken = catalogue.flatMap((model) =>
  choicesOf(model).map(
    (choice) => [`${model.name} ${Object.values(choice).join()}`, model, choice] as const,
  ),
);

interface Found {
  readonly report: CheckReport;
  readonly counterexample: Counterexample;
}

/** By composition where a model declares it, since a search would take long. */
export const found = async (model: Model, choice: Choice): Promise<Found> => {
  const isComposed = model.recursion !== undefined && "scenario" in choice;
  const method = isComposed ? ({ method: "composition" } as const) : {};
  const report = await explored(model, { ...choice, ...method });
  return { report, counterexample: report.counterexample! };
};
