/** Computes verdicts by number of nodes and of traitors, with one check for each cell. */
import type { Model } from "../../../models/language/protocol.ts";
import { MAX_SEARCHED } from "../check/plan.ts";
import { InvalidModel } from "../../base/errors.ts";
import type { BoundsReport, Cell } from "../../results/bounds-report.ts";
import type {
  AskedLimits,
  CheckOptions,
  CheckReport,
  Pile,
  Progress,
} from "../../results/report.ts";
import { type Answering, oneByOne, type SuiteCheck } from "../suite/answering.ts";
import { cellOf, cellQuestionsOf, type CellQuestion, type GridOptions } from "./cells.ts";

/** Options of `bounds`. Limits apply to each cell separately. */
export interface BoundsOptions extends GridOptions, AskedLimits, Pick<CheckOptions, "signal"> {
  /** Called after the check of each cell, with its full report, counterexample included. */
  readonly onReport?: (report: CheckReport, cell: CellSize) => void;
  readonly onProgress?: (progress: Progress, cell: CellSize) => void;
  readonly onPile?: (pile: Pile, cell: CellSize) => void;
}

/** Numbers of nodes and of traitors, and those of other axes by name. */
export type CellSize = Pick<Cell, "nodes" | "traitors"> & Readonly<Record<string, number>>;

/**
 * Checks the first scenario of a model, or that of a bug, for every number of nodes and of traitors
 * in the given ranges, or for all values of other parameters.
 * @throws UsageError for a model without these parameters, and for a range that it does not allow;
 * InvalidModel.
 */
export const bounds = (model: Model, options: BoundsOptions = {}): Promise<BoundsReport> =>
  boundsBy(oneByOne, model, options);

/** Computes the report of `bounds`, with another way to answer the checks of the cells. */
export const boundsBy = async (
  answering: Answering,
  model: Model,
  options: BoundsOptions,
): Promise<BoundsReport> => {
  const { axes, isUsual, cells: questions } = cellQuestionsOf(model, options);
  const asked = questions.filter(({ isEmpty }) => !isEmpty);
  const checks = asked.map((question) => checkOf(model, question, options, axes));
  const known = new Map<CellQuestion, Cell>();
  for await (const { report } of answering(checks, options.signal)) {
    const question = asked[known.size]!;
    options.onReport?.(report, sizeOf(question, axes));
    if (report.verdict === "invalid-model") throw invalidOf(report);
    known.set(question, cellOf(question, report, report.verdict));
  }
  // After an interrupt, cells are left that nobody has asked.
  const cells = questions.map((question): Cell => {
    const { blank, isEmpty } = question;
    if (isEmpty) return blank;
    return known.get(question) ?? { ...blank, verdict: "budget-exceeded", interrupted: true };
  });
  const varied = isUsual ? {} : { axes };
  return { version: 1, model: model.name, bug: options.bug ?? null, ...varied, cells };
};

const checkOf = (
  model: Model,
  question: CellQuestion,
  options: BoundsOptions,
  axes: readonly string[],
): SuiteCheck => {
  const { nodes: _, traitors: __, axes: ___, signal: ____, ...others } = options;
  const { onReport: _____, onProgress, onPile, ...limits } = others;
  const size = sizeOf(question, axes);
  const timeout = defaultTimeout(model, options);
  return {
    model,
    options: {
      ...limits,
      ...(timeout !== null && { timeout }),
      maxStrategies: MAX_SEARCHED,
      parameters: question.replaced,
      ...(onProgress && { onProgress: (progress) => onProgress(progress, size) }),
      ...(onPile && { onPile: (pile) => onPile(pile, size) }),
    },
  };
};

const sizeOf = ({ blank }: CellQuestion, axes: readonly string[]): CellSize => {
  const { nodes, traitors, parameters } = blank;
  const others = axes.flatMap((name) => {
    const value = parameters[name];
    return typeof value === "number" ? [[name, value] as const] : [];
  });
  return { ...Object.fromEntries(others), nodes, traitors };
};

const invalidOf = ({ problem, verdict }: CheckReport): InvalidModel => {
  const { message = verdict, rule = "", event = null, field = null } = problem ?? {};
  return new InvalidModel(message, {
    rule,
    ...(event !== null && { event: () => event }),
    ...(field !== null && { field }),
  });
};

/** Timeout of a cell that may be too large for any search, in seconds. */
const CELL_TIMEOUT_S = 10;

/**
 * Returns the default timeout of a cell. A bug that replaces only rules leaves no recursion to
 * compose the answer from, so its cells are searched, however large they are. Returns null if a
 * timeout is given, or none is needed.
 */
export const defaultTimeout = (
  model: Model,
  { bug = "", timeout }: Pick<BoundsOptions, "bug" | "timeout">,
): number | null => {
  const { rules, recursion } = model.bugs[bug] ?? {};
  const losesComposition =
    model.recursion !== undefined && rules !== undefined && recursion === undefined;
  return losesComposition && timeout === undefined ? CELL_TIMEOUT_S : null;
};
