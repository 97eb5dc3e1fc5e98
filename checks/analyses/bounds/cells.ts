/** The cells of a grid: the question that each asks, and its answer, compared with the theory. */
import type { Model } from "../../../models/language/protocol.ts";
import { leavesTooFewLoyal } from "../../semantics/adversary/coalitions.ts";
import type { CheckOptions, CheckReport } from "../../results/report.ts";
import type { Cell } from "../../results/bounds-report.ts";
import { UsageError } from "../../base/errors.ts";
import { named, unknownPart } from "../../model/named.ts";
import { validateParts } from "../../model/parts.ts";
import { parametersOf, rangesOf, withDefaults } from "../../model/parameters.ts";
import { toJsonRecord } from "../../model/schema/to-json.ts";
import type { Literal } from "../../model/schema/shape.ts";
import { figuresOf } from "./figures.ts";
import { axesOf, valuesOf, type Axis } from "./ranges.ts";
import { allowedOf, populationOf } from "../suite/size.ts";
import { insteadOf } from "./suggested-axes.ts";
import { predictedOf } from "../suite/prediction.ts";

type CellSize = Pick<Cell, "nodes" | "traitors">;

export interface CellQuestion {
  /** Parameters that override those of the scenario. */
  readonly replaced: Readonly<Record<string, unknown>>;
  /** The cell as far as it is known before the search. */
  readonly blank: Cell;
  /**
   * Whether fewer than two loyal nodes remain, or the model does not allow these parameters
   * together; such a cell is not checked.
   */
  readonly isEmpty: boolean;
}

export interface GridOptions extends Pick<CheckOptions, "bug"> {
  /**
   * A range such as `"3..7"`, or one number. By default, the five smallest that the model allows.
   */
  readonly nodes?: string | number;
  /**
   * A range such as `"0..2"`, or one number. By default, the three smallest that the model allows.
   */
  readonly traitors?: string | number;
  /** Ranges of other parameters, such as `{ prepare: "1..3" }`, in place of traitors. */
  readonly axes?: Readonly<Record<string, string | number>>;
  /** Parameters that override those of the scenario in all cells. */
  readonly parameters?: Readonly<Record<string, unknown>>;
}

/** The questions of all cells, row by row, and the parameters that they vary. */
export interface GridQuestions {
  readonly axes: readonly string[];
  /** Whether the axes are nodes and traitors, by default or as typed. */
  readonly isUsual: boolean;
  readonly cells: readonly CellQuestion[];
}

/**
 * Returns all cells of a grid. Call it before the first check, so that misuse is reported at once
 * and not after an hour.
 * @throws UsageError
 */
export const cellQuestionsOf = (model: Model, options: GridOptions): GridQuestions => {
  const asked = withSingleAxis(model, withOwnGrid(model, options));
  const { bug, parameters: others = {} } = asked;
  assertAxes(model, asked);
  const axes = axesOf(model, asked, others);
  const scenario = bug === undefined ? undefined : model.bugs[bug]?.in;
  const [first = ""] = Object.keys(model.scenarios);
  const given = model.scenarios[scenario ?? first]?.parameters ?? {};
  const withBug = { ...given, ...model.bugs[bug ?? ""]?.parameters };
  const isUsual = asked.axes === undefined && axes.has("nodes");
  const cells = combinationsOf([...axes]).map((place) => {
    const replaced = { ...others, ...place };
    return questionOf(model, { given, withBug, replaced }, isUsual);
  });
  // Where no values go together, the refusal of the first ones tells why.
  if (!isUsual && cells.every(({ isEmpty }) => isEmpty))
    parametersOf(model, withBug, cells[0]!.replaced);
  return { axes: [...axes.keys()], isUsual, cells };
};

/**
 * Adds the axes that the model takes by default. One that is typed comes after the first of them;
 * with two or more, none is added.
 */
const withOwnGrid = ({ grid = {} }: Model, options: GridOptions): GridOptions => {
  const { axes: typed = {}, parameters = {} } = options;
  const { nodes, traitors, ...others } = grid;
  const open = Object.entries(others).filter(([name]) => !(name in { ...typed, ...parameters }));
  const count = Object.keys(typed).length;
  if (count > 1) return options;
  if (count === 1)
    return { ...options, axes: { ...Object.fromEntries(open.slice(0, 1)), ...typed } };
  return {
    ...(nodes !== undefined && { nodes }),
    ...(traitors !== undefined && { traitors }),
    ...(open.length > 0 && { axes: Object.fromEntries(open) }),
    ...options,
  };
};

/** Makes a typed range of nodes or of traitors the only axis, for a model that lacks the other. */
const withSingleAxis = (model: Model, options: GridOptions): GridOptions => {
  const { nodes, traitors, ...others } = options;
  const [only, ...more] = rangesOf(model).filter(({ name }) => /^(nodes|traitors)$/.test(name));
  if (options.axes !== undefined || only === undefined || more.length > 0) return options;
  const [range, other] = only.name === "nodes" ? [nodes, traitors] : [traitors, nodes];
  if (range === undefined || other !== undefined) return options;
  return { ...others, axes: { [only.name]: range } };
};

/** All values of the axes together, in the order of the rows. */
const combinationsOf = ([first, ...others]: readonly (readonly [
  string,
  Axis,
])[]): readonly Readonly<Record<string, Literal>>[] =>
  first === undefined
    ? [{}]
    : valuesOf(first[1]).flatMap((value) =>
        combinationsOf(others).map((rest) => ({ [first[0]]: value, ...rest })),
      );

type Values = Readonly<Record<string, unknown>>;

/** Parameters of the scenario, without and with those of a bug, and the cell's own. */
interface Sources {
  readonly given: object;
  readonly withBug: object;
  readonly replaced: Values;
}

/**
 * The question of one cell. In a grid of nodes and traitors it is empty if too few nodes are loyal,
 * in any other if the model does not allow its values together.
 * @throws UsageError for nodes and traitors that the model refuses, although enough are loyal.
 */
const questionOf = (model: Model, sources: Sources, isUsual: boolean): CellQuestion => {
  const { given, withBug, replaced } = sources;
  const parameters = allowedOf(model, withBug, replaced);
  if (parameters === null) {
    const refused = withDefaults(model, { ...withBug, ...replaced });
    const size = sizeOf(refused, () => 0);
    if (isUsual && !leavesTooFewLoyal(size.nodes, size.traitors))
      parametersOf(model, withBug, replaced);
    const blank = blankOf(size, refused, isUsual ? predictedOf(model, refused) : null);
    return { replaced, blank, isEmpty: true };
  }
  const size = sizeOf(parameters, () => populationOf(model, parameters));
  // The parameter `nodes` may count only one role, so the population has the last word.
  const isEmpty =
    isUsual &&
    leavesTooFewLoyal(size.nodes, size.traitors) &&
    leavesTooFewLoyal(populationOf(model, parameters), size.traitors);
  // The theory is about the model without the bug.
  const sound = allowedOf(model, given, replaced);
  const blank = blankOf(size, parameters, sound && predictedOf(model, sound));
  return { replaced, blank: { ...blank, ...(!isEmpty && figuresOf(model, parameters)) }, isEmpty };
};

/** @param everyone counts the nodes, for a model without a parameter of that name. */
const sizeOf = (parameters: Values, everyone: () => number): CellSize => ({
  nodes: Number(parameters["nodes"] ?? everyone()),
  traitors: Number(parameters["traitors"] ?? 0),
});

/** @throws UsageError unless the model has the axes as parameters, and traitors by default. */
const assertAxes = (model: Model, options: GridOptions): void => {
  const { bug, axes = {}, parameters = {}, nodes, traitors } = options;
  validateParts(model);
  if (bug !== undefined) named("bug", model.bugs, bug, model);
  const known = rangesOf(model).map(({ name }) => name);
  const isUsual = Object.keys(axes).length === 0;
  if (isUsual) assertTraitors(model, known, options);
  const typed = [
    ...(nodes === undefined ? [] : ["nodes"]),
    ...(traitors === undefined ? [] : ["traitors"]),
  ];
  const names = isUsual ? ["nodes", "traitors"] : [...typed, ...Object.keys(axes)];
  for (const name of names)
    if (!known.includes(name)) throw unknownPart("parameter", name, known, model);
  for (const name of Object.keys(parameters))
    if (name === "nodes" || name === "traitors")
      throw new UsageError(`--param ${name}: here it is a range, such as --${name} 3..4`);
};

const assertTraitors = (model: Model, known: readonly string[], options: GridOptions): void => {
  const missing = ["nodes", "traitors"].filter((axis) => !known.includes(axis));
  const without = missing.length > 1 ? "neither" : `no ${missing.join("")}`;
  if (missing.length > 0)
    throw new UsageError(
      `bounds varies the parameters nodes and traitors, and ${model.name} has ${without}; ` +
        insteadOf(model, options),
    );
  if (model.traitors !== "traitors")
    throw new UsageError(
      `${model.name} has no traitors: it does not say which parameter counts them ` +
        '(traitors: "traitors")',
    );
};

const blankOf = (size: CellSize, parameters: object, expected: Cell["expected"]): Cell => {
  return {
    ...size,
    parameters: toJsonRecord(parameters),
    verdict: "n/a",
    expected,
    method: null,
    states: 0,
    seconds: 0,
    lies: null,
    length: null,
    property: null,
    strategies: null,
  };
};

/** Returns the fields of a cell that its check determines, except for the verdict. */
export const answerOf = ({
  method,
  states,
  seconds,
  property,
  counterexample,
  adversary,
  parameters,
  stopped,
  assumptions,
}: CheckReport): Omit<
  Cell,
  "nodes" | "traitors" | "parameters" | "verdict" | "expected" | "figures"
> => ({
  method,
  states,
  seconds,
  // Without traitors nobody can lie.
  lies: parameters["traitors"] === undefined ? null : (counterexample?.lies ?? null),
  length: counterexample?.length ?? null,
  property,
  strategies: adversary?.strategies ?? null,
  ...(assumptions !== undefined && { assumptions }),
  ...(stopped === "interrupt" && { interrupted: true }),
});

export const cellOf = (
  { blank }: CellQuestion,
  report: CheckReport,
  verdict: Cell["verdict"],
): Cell => ({ ...blank, ...answerOf(report), verdict });
