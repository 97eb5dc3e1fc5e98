/** Lists the checks of a model: one for each scenario, and one for each bug. */
import type { Model } from "../../../models/language/protocol.ts";
import { isJudgeable } from "../../model/judgeable.ts";
import type { NightlyCheck } from "../../results/check-all-report.ts";
import type { CheckOptions, CheckReport } from "../../results/report.ts";

interface Question {
  readonly options: Pick<CheckOptions, "scenario" | "bug">;
  /** The property that is expected to be violated, if there is one. */
  readonly breaks?: string;
  readonly isNightly: boolean;
}

/** @param withNightly whether to include scenarios and bugs marked `nightly`. */
export const questionsOf = (model: Model, withNightly: boolean): readonly CheckOptions[] =>
  all(model)
    .filter((question) => hasAnswer(model, question) && (withNightly || !question.isNightly))
    .map(({ options }) => options);

/** Lists a model's `nightly` checks, which `check --all` skips by default. */
export const nightlyOf = (model: Model): readonly NightlyCheck[] =>
  all(model)
    .filter((question) => hasAnswer(model, question) && question.isNightly)
    .map(({ options: { bug = null, scenario = model.bugs[bug ?? ""]?.in ?? "" } }) => ({
      model: model.name,
      scenario,
      bug,
    }));

/**
 * A scenario or bug that is skipped, since the property it should violate cannot be checked yet.
 */
interface LeftOut extends Pick<CheckReport, "model" | "scenario" | "bug"> {
  readonly breaks: string;
}

export const leftOutOf = (model: Model): readonly LeftOut[] =>
  all(model)
    .filter((question) => !hasAnswer(model, question))
    .map(({ options: { scenario = "", bug = null }, breaks = "" }) => ({
      model: model.name,
      scenario,
      bug,
      breaks,
    }));

const all = ({ scenarios, bugs }: Model): readonly Question[] => [
  ...Object.entries(scenarios).map(([scenario, { expect, nightly = false }]) => ({
    options: { scenario },
    isNightly: nightly,
    ...(expect?.verdict === "violated" && { breaks: expect.property }),
  })),
  ...Object.entries(bugs).map(([bug, { breaks, nightly = false }]) => ({
    options: { bug },
    breaks,
    isNightly: nightly,
  })),
];

const hasAnswer = (model: Model, { breaks }: Question): boolean => {
  const property = breaks === undefined ? undefined : model.properties[breaks];
  return property === undefined || isJudgeable(model, property);
};
