/** Lists and names the checks of a model: one for each scenario, and one for each bug. */
import type { Model } from "../../../models/language/protocol.ts";
import { isSupported } from "../../model/validation/checkable.ts";
import type { NightlyCheck } from "../../results/check-all-report.ts";
import type { CheckOptions, CheckReport } from "../../results/report.ts";

interface ModelCheck {
  readonly options: Pick<CheckOptions, "scenario" | "bug">;
  /** The property that is expected to be violated, if there is one. */
  readonly breaks?: string;
  readonly isNightly: boolean;
}

/** @param withNightly whether to include scenarios and bugs marked `nightly`. */
export const checksOfModel = (model: Model, withNightly: boolean): readonly CheckOptions[] =>
  allChecksOf(model)
    .filter((entry) => isCheckable(model, entry) && (withNightly || !entry.isNightly))
    .map(({ options }) => options);

/** Lists a model's `nightly` checks, which `check --all` skips by default. */
export const nightlyOf = (model: Model): readonly NightlyCheck[] =>
  allChecksOf(model)
    .filter((entry) => isCheckable(model, entry) && entry.isNightly)
    .map(({ options: { bug = null, scenario = model.bugs[bug ?? ""]?.in ?? "" } }) => ({
      model: model.name,
      scenario,
      bug,
    }));

/**
 * A scenario or bug that is skipped, since the property it should violate cannot be checked yet.
 */
interface UnsupportedCheck extends Pick<CheckReport, "model" | "scenario" | "bug"> {
  readonly breaks: string;
}

export const unsupportedChecksOf = (model: Model): readonly UnsupportedCheck[] =>
  allChecksOf(model)
    .filter((entry) => !isCheckable(model, entry))
    .map(({ options: { scenario = "", bug = null }, breaks = "" }) => ({
      model: model.name,
      scenario,
      bug,
      breaks,
    }));

const allChecksOf = ({ scenarios, bugs }: Model): readonly ModelCheck[] => [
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

const isCheckable = (model: Model, { breaks }: ModelCheck): boolean => {
  const property = breaks === undefined ? undefined : model.properties[breaks];
  return property === undefined || isSupported(model, property);
};

/** The full name of a check, including its model: `two-phase-commit nobody-crashes`. */
export const checkNameOf = (check: Pick<CheckReport, "model" | "scenario" | "bug">): string =>
  `${check.model} ${labelOf(check)}`;

/** Names a check within its model: `nobody-crashes`, or `--bug decides-by-majority`. */
export const labelOf = ({ scenario, bug }: Pick<CheckReport, "scenario" | "bug">): string =>
  bug === null ? scenario : `--bug ${bug}`;
