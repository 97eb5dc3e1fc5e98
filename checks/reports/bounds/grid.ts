/**
 * Words the result of a parameter sweep (`bounds`), for the terminal, Markdown and HTML alike. The
 * result is a grid: a table in which each cell is the check of one combination of parameter values,
 * such as 4 nodes with 1 traitor.
 */
import { match } from "ts-pattern";
import type { Model } from "../../../models/language/protocol.ts";
import { MAX_SEARCHED_STRATEGIES } from "../../analyses/check/method.ts";
import { counted, nonEmptyTexts, grouped, listed, sanitize } from "../../base/text.ts";
import { type BoundsOptions, defaultTimeout } from "../../bounds/bounds.ts";
import { print } from "../../model/schema/print.ts";
import { chosenScenario } from "../../model/validation/named.ts";
import { partText } from "../../proofs/prove/fragment.ts";
import type { BoundsReport, Cell } from "../../results/bounds-report.ts";
import { boundsOf, WAITING_BOUND } from "../check/bounds-text.ts";
import { lengthUnit, liesText, secondsText } from "../render/numbers.ts";
import { sanitizeReport } from "../render/sanitize-report.ts";
import { layoutOf, valueOn } from "./layout.ts";
import { metricTables } from "./metric-tables.ts";

export interface Grid extends Pick<BoundsReport, "model" | "bug" | "cells"> {
  /** The model parameters that are swept; the last one varies across the table's columns. */
  readonly axes: readonly string[];
  /**
   * Bounds shared by all checks of a parameter sweep: network, faults and time limit, one clause
   * each.
   */
  readonly bounds: readonly string[];
  /**
   * Unit of counterexample lengths: `message` for models with synchronous rounds, otherwise
   * `action`.
   */
  readonly unit: string;
  /** Returns the command line that reproduces the counterexample of one parameter combination. */
  readonly commandOf: (cell: Cell) => string;
}

/**
 * Adds to the report of a parameter sweep what its renderers need: network and fault bounds, the
 * unit of counterexample lengths, and commands that reproduce them.
 */
export const gridOf = (
  model: Model,
  { bug, axes = ["nodes", "traitors"], cells }: BoundsReport,
  options: Pick<BoundsOptions, "bug" | "timeout">,
  commandOf: Grid["commandOf"],
): Grid => {
  const scenario = chosenScenario(model, { bug: bug ?? undefined });
  const timeout = defaultTimeout(model, options);
  const limit = `${timeout} s per cell, since this bug rules out compositional checking`;
  return {
    model: model.name,
    bug,
    axes,
    cells,
    bounds: [
      ...boundsOf(model, { scenario, parameters: constantParameters(cells) }),
      ...(model.vocabulary.synchronous ? [WAITING_BOUND] : []),
      ...(timeout === null ? [] : [limit]),
    ],
    unit: lengthUnit(model.vocabulary.synchronous),
    commandOf,
  };
};

/** Returns the model parameters that have the same value in every check of a sweep. */
const constantParameters = (cells: readonly Cell[]): object =>
  Object.fromEntries(
    Object.entries(cells[0]?.parameters ?? {}).filter(([name, value]) =>
      cells.every(({ parameters }) => parameters[name] === value),
    ),
  );

/**
 * Layout and legend of a table of verdicts by parameter values, and its comparison with the
 * predicted verdicts. The verdicts come from `bounds`, or from the scenarios of `check --all`.
 */
export const tableTexts = <C extends Cell>(
  cells: readonly C[],
  axes: readonly string[],
  bug: string | null,
) => ({
  ...layoutOf(cells, axes),
  /** Legend of the words and marks in the table of verdicts. */
  legend: legendOf(cells, axes),
  /** One sentence on whether the verdicts match those that theory predicts. */
  agreement: predictionText(cells, bug),
  /** Parameter combinations whose verdict contradicts the one that the model predicts. */
  differing: cells.filter(contradictsPrediction),
});

export type GridTexts = ReturnType<typeof gridTexts>;
export type CellTexts = ReturnType<typeof cellTexts>;

/** Builds all texts for the table of a parameter sweep, with control characters escaped. */
export const gridTexts = (sweep: Grid) => {
  const grid = sanitizeReport(sweep);
  const { model, bug } = grid;
  const cells = grid.cells.map((cell) => cellTexts(grid, cell));
  const names = Object.keys(cells[0]?.parameters ?? {});
  const others = names.filter((name) => !grid.axes.includes(name));
  const seconds = cells.reduce((sum, cell) => sum + cell.seconds, 0);
  const table = tableTexts(cells, grid.axes, bug);

  return {
    ...table,
    model: `${model}${bug === null ? "" : ` with the bug ${bug}`}`,
    /** The part of the title after the model name. */
    subject: `verdicts by ${listed(grid.axes)}`,
    /** The parameters that are not swept, and the bounds that all checks of the sweep share. */
    bounds: [...others.map((name) => parameterText(grid, name)), ...grid.bounds],
    // The sum of the search times differs from wall-clock time: searches may run in parallel, and
    // building counterexamples is not counted.
    time: `${counted(cells.length, "cell")}, ${secondsText(seconds)} of search`,
    /** The resilience bound that the verdicts follow, such as n > 3m; null if there is none. */
    resilience: resilienceText(cells, grid.axes),
    cells,
    failures: table.rows.flatMap((row) => failuresIn(row.cells, table.columnAxis)),
    /** Tables of the metrics that the model computes from its parameters. */
    metrics: metricTables(grid.cells, grid.axes),
  };
};

const cellTexts = (grid: Grid, cell: Cell) => ({
  ...cell,
  /** The parameter values of this check, such as `nodes 3, traitors 1`. */
  place: grid.axes.map((name) => `${name} ${valueOn(name, cell)}`).join(", "),
  word: verdictWord(cell),
  /** Summary of the counterexample, such as `ic2, 1 lie, 2 messages`; null if there is none. */
  failure: cell.verdict === "violated" ? failureText(grid, cell) : null,
  difference: contradictsPrediction(cell)
    ? `expected ${cell.expected}, actual ${cell.verdict}`
    : null,
  command: sanitize(grid.commandOf(cell)),
});

/**
 * Lists the violations in one row of the verdict table. Cells with the same counterexample summary
 * share an entry, labelled like `nodes 4, traitors 2 and 3`.
 */
const failuresIn = (row: readonly CellTexts[], columnAxis: string): readonly CellTexts[] => {
  const failing = row.filter(({ verdict }) => verdict === "violated");
  return [...Map.groupBy(failing, ({ failure }) => String(failure)).values()].map((group) => {
    const [first, ...others] = group;
    const values = others.map((cell) => String(valueOn(columnAxis, cell)));
    return { ...first!, place: listed([first!.place, ...values]) };
  });
};

/**
 * Formats a verdict for a table: `holds`, `violated: 1 lie`. A footnote mark may follow: `*` for
 * compositional verification, `‡` for the SMT solver, and `†` for any other result that rests on
 * unverified assumptions.
 */
export const verdictWord = (cell: Cell): string => {
  const { verdict, lies, method, interrupted, assumptions, sampled } = cell;
  const passed = sampled === undefined ? "proved" : "sampled";
  if (interrupted) return verdict === "violated" ? "violated, interrupted" : "interrupted";

  const word = match(verdict)
    .with("holds-within-bounds", () => (method === "proof" ? passed : "holds"))
    .with("violated", () => (lies === null ? "violated" : `violated: ${liesText(lies)}`))
    .with("budget-exceeded", () => "unknown")
    .with("vacuous", "n/a", (same) => same)
    .exhaustive();

  if (method === "composition") return `${word}*`;
  if (method === "proof") return verdict === "budget-exceeded" ? word : `${word}‡`;
  return assumptions === undefined ? word : `${word}†`;
};

/**
 * Formats a parameter that is not swept: `m = 1` if it is constant, or `m = traitors` if it always
 * equals the swept parameter `traitors`.
 */
const parameterText = ({ axes, cells }: Grid, name: string): string => {
  const values = cells.map(({ parameters }) => print(parameters[name]));
  const [first = ""] = values;
  if (values.every((value) => value === first)) return `${name} = ${first}`;
  const matchingAxis = axes
    .toReversed()
    .find((axis) => cells.every((cell, index) => String(valueOn(axis, cell)) === values[index]));
  return matchingAxis === undefined ? `${name}: the model's default` : `${name} = ${matchingAxis}`;
};

const legendOf = (cells: readonly Cell[], axes: readonly string[]): readonly string[] => {
  const skipped = axes.join() === "nodes,traitors" ? TOO_FEW_LOYAL : NOT_ALLOWED;
  const has = (verdict: Cell["verdict"]): boolean =>
    cells.some((cell) => cell.verdict === verdict && !cell.interrupted);
  const composed = cells.filter(({ method }) => method === "composition");
  const vectors = composed.reduce((sum, { states }) => sum + states, 0);
  const others = cells.some(({ method }) => method === "search") ? "; the others by search" : "";
  const remarksOf = (marked: readonly Cell[]): string =>
    assumptionsText(marked) === "" ? others : `, ${assumptionsText(marked)}${others}`;
  const unchecked = [...new Set(cells.flatMap((cell) => cell.unchecked ?? []))];
  const searched = cells.filter(({ method }) => method !== "composition" && method !== "proof");
  const proved = cells.filter(
    ({ method, verdict }) => method === "proof" && verdict !== "budget-exceeded",
  );
  const unknown = cells.filter((cell) => cell.verdict === "budget-exceeded" && !cell.interrupted);

  return nonEmptyTexts([
    composed.length > 0 &&
      `* by composition of recursive calls, ${counted(vectors, "decision vector")} in all${remarksOf(composed)}`,
    proved.length > 0 &&
      `‡ by the solver, whose runs are replayed but not minimal${remarksOf(proved)}`,
    ...new Set(
      proved.flatMap(({ sampled = [] }) =>
        sampled.map((part) => `sampled: no proof, because of ${partText(part)}: ${part.reason}`),
      ),
    ),
    assumptionsText(searched) !== "" && `† ${assumptionsText(searched)}`,
    cells.some(({ verdict, method }) => verdict === "holds-within-bounds" && method !== "proof") &&
      "holds: no violation at this size; larger sizes are not covered",
    unchecked.length > 0 && `not checked in this scenario: ${listed(unchecked)}`,
    cells.some(({ verdict, surplus }) => verdict === "n/a" && !surplus) && skipped,
    cells.some(({ surplus }) => surplus) && SURPLUS,
    has("vacuous") &&
      "vacuous: no property is violated, but only because too little happens in the model",
    ...new Set(
      unknown.map(({ reason }) => (reason === undefined ? UNKNOWN : `unknown: ${reason}`)),
    ),
    cells.some(({ interrupted }) => interrupted) && INTERRUPTED,
  ]);
};

/** Joins the assumptions of cells, so that each mark of the table has one footnote. */
const assumptionsText = (cells: readonly Cell[]): string =>
  [...new Set(cells.flatMap(({ assumptions = [] }) => assumptions))]
    .map((assumption, index) => `${index === 0 ? "assuming" : "and"} that ${assumption}`)
    .join(", ");

const TOO_FEW_LOYAL = "n/a: fewer than two loyal nodes, so agreement is trivial";
const NOT_ALLOWED = "n/a: the model does not allow these values together";
const SURPLUS = "n/a: traitors are confined to a role that has too few nodes for them";
const INTERRUPTED = "interrupted: not started or not finished; a counterexample may not be minimal";
const UNKNOWN =
  "unknown: stopped at a limit, or skipped since traitors have more than " +
  `${grouped(MAX_SEARCHED_STRATEGIES)} ways to lie`;

const predictionText = (cells: readonly Cell[], bug: string | null): string => {
  // A model predicts "n/a" for parameters about which theory says nothing. If such a cell gets a
  // real verdict, it counts neither as a match nor as a mismatch.
  const isUnpredicted = ({ expected, verdict }: Cell): boolean =>
    expected === "n/a" && verdict !== "n/a";
  const unpredictedCells = cells.filter(isUnpredicted);
  const predicted = cells.filter((cell) => cell.expected !== null && !isUnpredicted(cell));
  const violated = unpredictedCells.filter(({ verdict }) => verdict === "violated").length;

  const violatedText = violated === 0 ? "" : ` (${grouped(violated)} violated)`;
  const unpredicted = `no prediction for ${counted(unpredictedCells.length, "cell")}${violatedText}`;
  if (unpredictedCells.length === 0) return comparisonOf(predicted, bug);
  if (predicted.length === 0) return unpredicted;
  return `${unpredicted}; ${comparisonOf(predicted, bug)}`;
};

const comparisonOf = (predicted: readonly Cell[], bug: string | null): string => {
  if (predicted.length === 0) return "the model declares no expected verdicts to compare with";

  const theory = `theory predicts${bug === null ? "" : " of the model without the bug"}`;
  const all = counted(predicted.length, "verdict");
  const matching = predicted.filter(({ verdict, expected }) => verdict === expected).length;
  if (predicted.some(contradictsPrediction))
    return `as ${theory}: ${grouped(matching)} of ${all}; mismatches:`;
  if (predicted.some(({ verdict }) => verdict === "budget-exceeded"))
    return `as ${theory}: ${grouped(matching)} of ${all}; the others are unknown`;
  return predicted.length === 1
    ? `the verdict is the one that ${theory}`
    : `all ${all} are those that ${theory}`;
};

/**
 * Whether a check's verdict contradicts the one that the model predicts. False if either is
 * missing.
 */
const contradictsPrediction = ({ expected, verdict }: Cell): boolean =>
  expected !== null && expected !== "n/a" && expected !== verdict && verdict !== "budget-exceeded";

const failureText = ({ unit }: Grid, { property, lies, length }: Cell): string =>
  nonEmptyTexts([
    property ?? "violated",
    lies !== null && liesText(lies),
    length !== null && counted(length, unit),
  ]).join(", ");

/**
 * Infers a resilience bound n > km, for n nodes and m traitors, from the verdicts of a sweep.
 * Returns null unless exactly one integer k separates the sizes that hold from the sizes with a
 * violation. Sizes without a verdict are ignored.
 */
const resilienceText = (cells: readonly Cell[], axes: readonly string[]): string | null => {
  if (!axes.includes("nodes") || !axes.includes("traitors")) return null;
  // A vacuous verdict is neither a pass nor a violation, so it lies on neither side of a resilience
  // bound such as n > 3m.
  if (cells.some(({ verdict }) => verdict === "vacuous")) return null;

  // Find the integers k for which n > km is true of every cell that holds, and false of every
  // violated cell. With n nodes and m traitors, n > km exactly if k < ceil(n / m), which is
  // infinite for m = 0. So the violated cells give the least k, and the others the greatest.
  const ratios = (verdict: Cell["verdict"]): readonly number[] =>
    cells
      .filter((cell) => cell.verdict === verdict)
      .map(({ nodes, traitors }) => Math.ceil(nodes / traitors));
  const min = Math.max(...ratios("violated"));
  const max = Math.min(...ratios("holds-within-bounds")) - 1;
  if (min !== max || !Number.isFinite(min)) return null;
  return `n > ${min}m: the checked cells hold exactly where nodes > ${min} × traitors`;
};
