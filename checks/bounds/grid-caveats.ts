/** Finds what keeps a grid of verdicts from passing, and the rules that none of its cells fires. */
import type { Model } from "../../models/language/protocol.ts";
import { parseComparisons } from "../base/arithmetic.ts";
import { UsageError, unlessThrows } from "../base/errors.ts";
import { sizeNamesOf, sizeParametersOf } from "../model/instance/thresholds.ts";
import { chosenScenario } from "../model/validation/named.ts";
import { and, isTrue } from "../proofs/solver/formula.ts";
import type { BoundsReport, Cell } from "../results/bounds-report.ts";
import { type Caveat, refusalsOf } from "../results/caveats.ts";
import type { CheckOptions } from "../results/check-options.ts";
import {
  caveatsOfReport,
  hasOneCheck,
  mustFire,
  refusalsInScenario,
} from "../results/model-caveats.ts";
import { caveatOfDeadRules } from "../results/model-findings.ts";
import type { CheckReport } from "../results/report.ts";
import type { GridOptions } from "./ranges.ts";

type Options = GridOptions & Pick<CheckOptions, "strict">;

const NOTHING_CHECKED: Caveat = {
  kind: "empty-grid",
  class: "vacuous",
  text: "that tests nothing",
  remedy: "give a range with at least two loyal nodes",
};

export const caveatsOfGrid = (
  model: Model,
  options: Options,
  cells: readonly Cell[],
  reports: readonly CheckReport[],
): Pick<BoundsReport, "unfired" | "refused"> => {
  const unfired = unfiredRulesOf(reports).filter((rule) => mustFire(model, rule));
  const isDead = unfired.length > 0 && hasOneCheck(model);
  const { refused: certain = [] } = refusalsOf([
    ...contradictionsOfResilience(model, options, cells),
    ...(isDead ? [caveatOfDeadRules(unfired)] : []),
    ...(cells.every(({ verdict }) => verdict === "n/a") ? [NOTHING_CHECKED] : []),
  ]);
  const scenario = chosenScenario(model, options);
  const ofCells = refusalsInScenario(model, scenario, caveatsOfPasses(model, reports, options));

  const refused = [...certain, ...(ofCells.refused ?? [])];
  return { ...(unfired.length > 0 && { unfired }), ...(refused.length > 0 && { refused }) };
};

/** The smallest sizes of a grid may test nothing, as long as a larger one does. */
const caveatsOfPasses = (model: Model, reports: readonly CheckReport[], { strict }: Options) => {
  const ofPasses = reports
    .filter(({ verdict }) => verdict === "holds-within-bounds")
    .map((report) => caveatsOfReport(model, report, strict));
  const isInAll = (kind: string): boolean =>
    ofPasses.every((caveats) => caveats.some((caveat) => caveat.kind === kind));
  return ofPasses.flat().filter((caveat) => caveat.class !== "vacuous" || isInAll(caveat.kind));
};

/** Only a complete search without reductions shows that a rule never fires. */
const unfiredRulesOf = (reports: readonly CheckReport[]): readonly string[] => {
  const isComplete = ({ verdict, method, reduced }: CheckReport): boolean =>
    verdict === "holds-within-bounds" && method === "search" && reduced === undefined;
  if (!reports.every(isComplete)) return [];

  const rules = reports.flatMap((report) => report.rules);
  const fired = new Set(rules.flatMap((entry) => (entry.fired ? entry.rule : [])));
  return [...new Set(rules.map(({ rule }) => rule))].filter((rule) => !fired.has(rule));
};

/** A model's `resilience` predicts a pass, unless `predicts` or the user says something else. */
const contradictionsOfResilience = (
  model: Model,
  { bug, parameters = {}, axes = {} }: Options,
  cells: readonly Cell[],
): readonly Caveat[] => {
  const { resilience } = model;
  if (resilience === undefined || bug !== undefined) return [];
  const sizes: Readonly<Record<string, string | undefined>> = sizeParametersOf(model);
  const changed = Object.keys({ ...parameters, ...axes });
  if (!changed.every((name) => Object.values(sizes).includes(name))) return [];

  const names = new Map([...sizeNamesOf(model), ["f", "t"]]);
  const condition = unlessThrows(UsageError, () => and(parseComparisons(resilience, names)));
  if (condition === null) return [];

  return cells.flatMap(({ verdict, expected, property, parameters: values }): Caveat[] => {
    const valueOf = (variable: string): number => Number(values[sizes[variable] ?? ""] ?? 0);
    if (verdict !== "violated" || expected !== null || !isTrue(condition, valueOf)) return [];
    const size = `n = ${valueOf("n")}, t = ${valueOf("t")}`;
    const text = `${property} is violated at ${size}, within the model's resilience ${resilience}`;
    return [
      { kind: "resilience", class: "refuted", text, remedy: "correct the model or its resilience" },
    ];
  });
};
