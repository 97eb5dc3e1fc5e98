/** Parses ranges of whole numbers: `3..7`, `4` alone, or a list of them. */
import type { Model } from "../../../models/language/protocol.ts";
import { WrongParameter } from "../../base/errors.ts";
import { quote } from "../../model/schema/print.ts";
import type { Literal } from "../../model/schema/shape.ts";
import { choicesOf, rangesOf } from "../../model/parameters.ts";
import { allowedOf, populationOf } from "../suite/size.ts";

export interface Range {
  readonly least: number;
  readonly most: number;
}

/** The values of a parameter in a grid: a range of numbers, or all of its literals. */
export type Axis = Range | readonly Literal[];

/** The parameters that a grid varies, with their values. The last one has the columns. */
export type Axes = ReadonlyMap<string, Axis>;

/** Axes as a user gives them: as ranges in text, or one number. */
export interface Typed {
  readonly nodes?: string | number;
  readonly traitors?: string | number;
  readonly axes?: Readonly<Record<string, string | number>>;
}

/** Usual lengths of axes: the largest value minus the smallest. */
const NODES = 4;
export const OTHERS = 2;
/** The usual length of an axis that the model has chosen. */
const CHOSEN = 5;

/**
 * Returns the ranges that were typed. Without `axes` these are nodes and traitors, by default a few
 * of the smallest values that the model allows; or the parameters of a model that has a usual
 * number of nodes. Where the limit of a parameter is another one, the largest value of that applies
 * to the whole axis.
 * @throws UsageError
 */
export const axesOf = (
  model: Model,
  { nodes, traitors, axes = {} }: Typed,
  others: Readonly<Record<string, unknown>>,
): Axes =>
  Object.keys(axes).length === 0
    ? (ownAxes(model, { nodes, traitors }, others) ?? usualAxes(model, { nodes, traitors }, others))
    : chosenAxes(
        model,
        {
          ...(nodes !== undefined && { nodes }),
          ...(traitors !== undefined && { traitors }),
          ...axes,
        },
        others,
      );

interface Sizes {
  readonly nodes: string | number | undefined;
  readonly traitors: string | number | undefined;
}
type Values = Readonly<Record<string, unknown>>;

/**
 * Returns the axes of a model whose number of nodes has a default: all parameters without one. Null
 * if a number of nodes is typed, or fewer than two such parameters are open.
 */
const ownAxes = (model: Model, { nodes, traitors }: Sizes, others: Values): Axes | null => {
  if (model.defaults?.["nodes"] === undefined || nodes !== undefined) return null;
  const axes = new Map<string, Axis>();
  for (const { name, range, default: hasDefault } of rangesOf(model)) {
    if (hasDefault || name in others) continue;
    const choices = choicesOf(model, name);
    const typed = name === "traitors" ? traitors : undefined;
    if (choices !== null) axes.set(name, choices);
    else if (range.includes(".."))
      axes.set(name, rangeOf(name, typed, allowedRange(model, name, others), CHOSEN));
  }
  return axes.size < 2 ? null : axes;
};

const usualAxes = (model: Model, typed: Sizes, others: Values): Axes => {
  const declared = allowedRange(model, "nodes", others);
  const nodes = rangeOf("nodes", typed.nodes, declared, NODES);
  const liars = allowedRange(model, "traitors", { ...others, nodes: nodes.most });
  // More traitors than `nodes` may be typed, since that parameter may count only one role.
  const everyone = liars.most > nodes.most ? everyoneAt(model, nodes.most, others) : 0;
  const most = Math.min(liars.most, Math.max(nodes.most, everyone));
  const traitors = rangeOf("traitors", typed.traitors, { least: liars.least, most }, OTHERS);
  return new Map([
    ["nodes", nodes],
    ["traitors", traitors],
  ]);
};

/** The number of all nodes for a value of the parameter `nodes`; 0 if that is not allowed. */
const everyoneAt = (model: Model, nodes: number, others: Values): number => {
  const [scenario] = Object.values(model.scenarios);
  const parameters = allowedOf(model, scenario?.parameters ?? {}, { ...others, nodes });
  return parameters === null ? 0 : populationOf(model, parameters);
};

const chosenAxes = (
  model: Model,
  typed: Readonly<Record<string, string | number>>,
  others: Readonly<Record<string, unknown>>,
): Axes => {
  const known: Record<string, unknown> = { ...others };
  const axes = new Map<string, Axis>();
  for (const [name, text] of Object.entries(typed)) {
    const ranges = rangesOfList(name, text, allowedRange(model, name, known));
    const values = new Set(ranges.flatMap(valuesBetween));
    axes.set(
      name,
      [...values].toSorted((a, b) => a - b),
    );
    known[name] = Math.max(...values);
  }
  return axes;
};

export const valuesOf = (axis: Axis): readonly Literal[] =>
  "least" in axis ? valuesBetween(axis) : axis;

const valuesBetween = ({ least, most }: Range): readonly number[] =>
  Array.from({ length: most - least + 1 }, (_, index) => least + index);

/** Parses ranges and single numbers with commas between them: `10,25,40`. @throws UsageError */
export const rangesOfList = (
  name: string,
  typed: string | number,
  allowed: Range,
): readonly Range[] =>
  String(typed)
    .split(",")
    .map((part) => rangeOf(name, part, allowed, OTHERS));

const rangeOf = (
  name: string,
  typed: string | number | undefined,
  { least, most }: Range,
  more: number,
): Range => {
  const usual = { least, most: Math.min(most, least + more) };
  if (typed === undefined) return usual;
  const text = String(typed);
  const [, first, last = first] = /^(\d{1,9})(?:\.\.(\d{1,9}))?$/.exec(text) ?? [];
  const range = { least: Number(first), most: Number(last) };
  if (range.least >= least && range.least <= range.most && range.most <= most) return range;
  const within = most === Infinity ? `from ${least} on` : `within ${least}..${most}`;
  throw new WrongParameter(
    name,
    `: expected a range ${within} such as ${least}..${usual.most}, actual ${quote(text)}`,
  );
};

/**
 * Returns the range that the model allows for a parameter. A bound may be the name of another
 * parameter; if that is not in `known`, there is no bound.
 */
export const allowedRange = (
  model: Model,
  name: string,
  known: Readonly<Record<string, unknown>>,
): Range => {
  const text = rangesOf(model).find((parameter) => parameter.name === name)?.range ?? "..";
  const [first = "", last = ""] = text.split("..");
  const bound = (end: string, otherwise: number): number => {
    const value = known[end] ?? (end === "" ? Number.NaN : Number(end));
    return typeof value === "number" && !Number.isNaN(value) ? value : otherwise;
  };
  return { least: Math.max(0, bound(first, 0)), most: bound(last, Infinity) };
};
