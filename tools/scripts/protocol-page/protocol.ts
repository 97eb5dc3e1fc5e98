/** Data from which the page of one protocol is rendered. */
import { parametersOf, rangesOf } from "../../../checks/model/instance/parameters.ts";
import type { Grid } from "../../../checks/reports/bounds/grid.ts";
import type { CheckReport, Counterexample } from "../../../checks/results/report.ts";
import type { ScenesReport } from "../../../checks/results/scenes-report.ts";
import type { Model } from "../../../models/language/protocol.ts";

export interface Protocol {
  readonly model: Model;
  /** Path of the model from the repository root: `models/commit/two-phase-commit.ts`. */
  readonly file: string;
  /** Source text of the model file. */
  readonly source: string;
  /** Check reports of all scenarios, except `nightly` ones. `bugs` has those of the seeded bugs. */
  readonly scenarios: readonly ScenarioReports[];
  readonly bugs: readonly CheckReport[];
  /**
   * An example run in which the protocol succeeds; null if no `sometimes` property is met, ignoring
   * scenarios that are checked only nightly.
   */
  readonly success: WitnessRun | null;
  /** The runs that the index compares in its table of leader changes; none for most protocols. */
  readonly witnesses: readonly WitnessRun[];
  /**
   * The verdicts over a range of parameters (`bounds`); null unless the model predicts verdicts,
   * and has traitors or declares such a range (`grid`).
   */
  readonly grid: Grid | null;
  /** The impossibility proof by indistinguishable runs, for the smallest failing size, or null. */
  readonly scenes: ScenesReport | null;
  readonly commands: Commands;
}

/** The two check reports of one scenario. */
export interface ScenarioReports {
  /** Report of a plain `check`, which ends at the first violation. */
  readonly report: CheckReport;
  /** Report of a check that continues after a violation, so that every property has its status. */
  readonly complete: CheckReport;
}

/** A shortest run that satisfies a witness (a `sometimes` property). */
export interface WitnessRun {
  readonly witness: string;
  readonly scenario: string;
  readonly trace: Counterexample;
}

/** Command lines, ready to be pasted into a shell. */
interface Commands {
  readonly of: (...words: readonly string[]) => string;
  /** Returns the command lines that replay a trace by its path; none if it has no path. */
  readonly again: (trace: Counterexample, choices: readonly string[]) => readonly string[];
}

/** Returns a clause that excludes nightly scenarios from a table's column; empty if there are none. */
export const nightlyCaveat = ({ scenarios }: Model): string =>
  Object.values(scenarios).some(({ nightly }) => nightly) ? ", without `--nightly`" : "";

/** Returns the parameters of each scenario, completed with defaults. */
export const parametersOfScenarios = (model: Model): readonly Readonly<Record<string, unknown>>[] =>
  Object.values(model.scenarios).map(({ parameters }) => parametersOf(model, parameters, {}));

/**
 * Replaces each numeric parameter by a placeholder that no schema contains, and returns the name
 * for each placeholder. Bounds of a schema can then be shown by the name of their parameter.
 */
export const symbolic = (
  model: Model,
): { readonly values: Readonly<Record<string, unknown>>; readonly names: Map<number, string> } => {
  const [first = {}] = parametersOfScenarios(model);
  const names = new Map<number, string>();
  const values = rangesOf(model).map(({ name }, at) => {
    if (typeof first[name] !== "number") return [name, first[name]];
    const value = Number.MAX_SAFE_INTEGER - (at + 1) * 10 ** 6;
    names.set(value, name);
    return [name, value];
  });
  return { values: Object.fromEntries(values), names };
};
