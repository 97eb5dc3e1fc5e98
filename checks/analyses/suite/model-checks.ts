/** Lists and names the checks of a model: one for each scenario, and one for each bug. */
import type { Model } from "../../../models/language/protocol.ts";
import type { CheckOptions } from "../../results/check-options.ts";
import type { CheckReport } from "../../results/report.ts";

export interface SuiteModel {
  readonly model: Model;
  /** The model's file path as shown in results; null for a catalogue model. */
  readonly module: string | null;
}

/**
 * A model's name in the results of a run. Reports and `merge` group results by that name, so models
 * that share one get their files added: `lock (drafts/lock.ts)`.
 */
export const distinctNameOf = ({ model, module }: SuiteModel, all: readonly SuiteModel[]): string =>
  module !== null && all.some((other) => other.model !== model && other.model.name === model.name)
    ? `${model.name} (${module})`
    : model.name;

export interface ModelCheck {
  readonly name: Pick<CheckReport, "model" | "scenario" | "bug">;
  readonly options: Pick<CheckOptions, "scenario" | "bug">;
  /** The property that is expected to be violated, if there is one. */
  readonly breaks: string | undefined;
  /** Whether the scenario or bug is marked `nightly`, so that `check --all` skips it by default. */
  readonly isNightly: boolean;
}

export const checksOfModel = ({ name: model, scenarios, bugs }: Model): readonly ModelCheck[] => [
  ...Object.entries(scenarios).map(([scenario, { expect, nightly = false }]) => ({
    name: { model, scenario, bug: null },
    options: { scenario },
    breaks: expect?.verdict === "violated" ? expect.property : undefined,
    isNightly: nightly,
  })),
  // A bug's scenario (`in`) can be missing if the model was not type-checked.
  // oxlint-disable-next-line typescript/no-useless-default-assignment
  ...Object.entries(bugs).map(([bug, { in: scenario = "", breaks, nightly = false }]) => ({
    name: { model, scenario, bug },
    options: { bug },
    breaks,
    isNightly: nightly,
  })),
];

/** The full name of a check, including its model: `two-phase-commit nobody-crashes`. */
export const checkNameOf = (check: ModelCheck["name"]): string =>
  `${check.model} ${labelOf(check)}`;

/** Names a check within its model: `nobody-crashes`, or `--bug decides-by-majority`. */
export const labelOf = ({ scenario, bug }: Pick<CheckReport, "scenario" | "bug">): string =>
  bug === null ? scenario : `--bug ${bug}`;
