/** `bounds`: checks a model over a grid of parameter values, by default nodes by traitors. */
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

/** Options of `bounds`. Search limits apply to each grid cell separately. */
export interface BoundsOptions extends GridOptions, AskedLimits, Pick<CheckOptions, "signal"> {
  /** Called after each grid cell is checked, with its full report, including any counterexample. */
  readonly onReport?: (report: CheckReport, cell: CellSize) => void;
  readonly onProgress?: (progress: Progress, cell: CellSize) => void;
  readonly onPile?: (pile: Pile, cell: CellSize) => void;
}

/** Coordinates of a grid cell: node count, traitor count, and any other numeric axes by name. */
export type CellSize = Pick<Cell, "nodes" | "traitors"> & Readonly<Record<string, number>>;

/**
 * Checks a model's first scenario (or a bug's scenario) for every combination of node and traitor
 * counts in the given ranges, or of the values of other parameters.
 * @throws UsageError if the model lacks these parameters or does not allow a range.
 * @throws InvalidModel if a check finds the model invalid.
 */
export const bounds = (model: Model, options: BoundsOptions = {}): Promise<BoundsReport> =>
  boundsBy(oneByOne, model, options);

/** Like `bounds`, but runs the checks with the given runner, such as a process pool. */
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
  // Grid cells that an interrupt left unchecked are reported as `budget-exceeded`.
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

/** Default timeout, in seconds, for a grid cell whose state space may be too large to search. */
const CELL_TIMEOUT_S = 10;

/**
 * Returns the default timeout per grid cell; null if the user gave one or none is needed. A bug
 * that replaces rules but not the model's `recursion` disables compositional checking, so its cells
 * need a full state search, however large they are.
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
