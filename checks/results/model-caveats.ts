/**
 * Collects the caveats of a report on a model, and asks `refusalsOf` whether they let it pass.
 *
 * It reads only a finished report and its scenario. So it needs no search, changes no verdict, and
 * treats a result from a cache or a queue like a fresh one.
 */
import type { Model, Scenario } from "../../models/language/protocol.ts";
import {
  ASSUMPTION_KINDS,
  type AssumptionFields,
  caveatsOfAssumptions,
  UNNAMED,
} from "./assumptions.ts";
import { acceptsLine, type Caveat, refusalsOf } from "./caveats.ts";
import { isPassVerdict } from "./conclusion.ts";
import {
  ACCEPTABLE_FINDINGS,
  caveatsOfFindings,
  caveatsOfSample,
  caveatsOfSchedules,
} from "./model-findings.ts";
import { UNDECIDED_MUTANT } from "./mutants.ts";
import type { ProveReport, ResilienceReport } from "./prove-report.ts";
import type { CheckReport, PropertyReport } from "./report.ts";
import type { SimulateReport } from "./simulate-report.ts";

const SKIPPED = "skipped-properties";
const UNCHECKED = "unchecked-property";

/** The kinds of entry in a report's field `sampled`. They test the language's contract, and are details. */
const SANITY_CHECKS = ["dense-time", "purity"];

/** The names that a scenario may list in `accepts`. */
export const ACCEPTABLE_NAMES: readonly string[] = [
  ...ASSUMPTION_KINDS,
  ...ACCEPTABLE_FINDINGS,
  ...SANITY_CHECKS,
  SKIPPED,
  UNCHECKED,
  UNNAMED,
  UNDECIDED_MUTANT,
];

type Refusals = Pick<CheckReport, "refused">;

/**
 * Returns the field `refused` of a check's report; no field if its verdict stands.
 * @param isStrict whether a property that the scenario skips is left open too.
 */
export const refusedField = (model: Model, report: CheckReport, isStrict = false): Refusals =>
  refusedFieldOfChecks(model, [report], isStrict);

/** Like `refusedField`, for checks of one scenario, such as those of a grid. */
export const refusedFieldOfChecks = (
  model: Model,
  reports: readonly CheckReport[],
  isStrict = false,
): Refusals => {
  const name = reports[0]?.scenario;
  if (name === undefined) return {};
  const ofPasses = reports
    .filter(({ verdict }) => isPassVerdict(verdict))
    .map((report) => caveatsOf(report, model.scenarios[name], isStrict));
  // The smallest sizes of a grid may test nothing, as long as a larger one does.
  const counts = (caveat: Caveat): boolean =>
    caveat.class !== "vacuous" ||
    ofPasses.every((others) => others.some(({ kind }) => kind === caveat.kind));
  return refusalsInScenario(model, name, ofPasses.flat().filter(counts));
};

/** Like `refusedField`, for the report of `prove` or of `bounds --for-all`. */
export const refusedFieldOfProof = (
  model: Model,
  report: ProveReport | ResilienceReport,
): Refusals =>
  report.verdict === "proved"
    ? refusalsInScenario(model, report.scenario, [
        ...caveatsOfFindings(report),
        ...caveatsOfAssumptions(report),
      ])
    : {};

/** Like `refusedField`, for random runs of a model. */
export const refusedFieldOfSimulation = (model: Model, report: SimulateReport): Refusals =>
  report.verdict === "nothing-found"
    ? refusalsInScenario(model, report.scenario, [
        ...caveatsOfFindings(report),
        ...caveatsOfAssumptions(report),
        ...caveatsOfSchedules(report),
      ])
    : {};

/** Like `refusedField`, for an analysis that has only the assumptions of a pass. */
export const refusedFieldOfAssumptions = (
  model: Model,
  scenario: string,
  fields: AssumptionFields,
): Refusals => refusalsInScenario(model, scenario, caveatsOfAssumptions(fields));

/**
 * Like `refusedField`, for a variant that `compare` or `split-brain` has derived from the scenario
 * that it compares. The variant's properties and faults are not the user's, so they may test nothing.
 */
export const refusedFieldOfVariant = (model: Model, report: CheckReport): Refusals => {
  const caveats = caveatsOf(report, model.scenarios[report.scenario], false);
  const ofModel = caveats.filter((caveat) => caveat.class !== "vacuous");
  return refusalsInScenario(model, report.scenario, ofModel, "the compared scenario");
};

const refusalsInScenario = (
  { scenarios }: Model,
  name: string,
  caveats: readonly Caveat[],
  place = `the scenario ${name}`,
): Refusals =>
  refusalsOf(caveats, {
    accepts: scenarios[name]?.accepts ?? [],
    edit: (kinds) => `add ${acceptsLine(kinds)} to ${place}`,
  });

const caveatsOf = (
  report: CheckReport,
  scenario: Scenario | undefined,
  isStrict: boolean,
): readonly Caveat[] => {
  const { verdict, properties, schedules } = report;
  if (verdict === "budget-exceeded" || verdict === "invalid-model") return [];
  // An expected failure passes too, but it does not claim that any property holds.
  if (!isPassVerdict(verdict)) return caveatsOfFindings(report);

  // A sample has its own caveat for the properties that its runs have not checked.
  return [
    ...caveatsOfFindings(report),
    ...caveatsOfAssumptions(report),
    ...(schedules === undefined ? [] : caveatsOfSample(report, schedules)),
    ...properties
      .filter(({ status }) => schedules === undefined || status === "not-judged")
      .flatMap((property) => caveatsOfProperty(property, scenario, isStrict)),
  ];
};

const DECIDED = new Set<PropertyReport["status"]>(["holds", "met", "not-met", "out-of-reach"]);

const caveatsOfProperty = (
  { name, status }: PropertyReport,
  scenario: Scenario | undefined,
  isStrict: boolean,
): readonly Caveat[] => {
  if (DECIDED.has(status)) return [];
  const text = `that leaves out the property ${name} (${status})`;
  if (status === "not-judged" && scenario?.skip?.includes(name) === true) {
    const remedy = `make sure that another scenario checks ${name}`;
    return [{ kind: SKIPPED, class: isStrict ? "open" : "bound", text, remedy }];
  }
  const remedy = `select the other properties, or remove ${name}`;
  return [{ kind: UNCHECKED, class: "open", text, remedy }];
};
