/** Builds the axes of a parameter sweep from integer ranges: `3..7`, `4`, or lists of these. */
import type { Model } from "../../../models/language/protocol.ts";
import { InvalidParameter } from "../../base/errors.ts";
import { withoutUndefined } from "../../base/values.ts";
import { choicesOf, rangesOf } from "../../model/instance/parameters.ts";
import { quote } from "../../model/schema/print.ts";
import type { Literal } from "../../model/schema/shape.ts";
import { validParametersOf, populationOf } from "../suite/node-count.ts";

export interface CountRange {
  readonly min: number;
  readonly max: number;
}

/** The values that a parameter takes in a sweep: an integer range, or a list of literals. */
export type Axis = CountRange | readonly Literal[];

/**
 * The parameters that a sweep varies, with their values. The last forms the result table's columns.
 */
export type Axes = ReadonlyMap<string, Axis>;

/** The parameters to sweep, as the user gives them: each a range string or a single number. */
export interface AxisOptions {
  readonly nodes?: string | number;
  readonly traitors?: string | number;
  readonly axes?: Readonly<Record<string, string | number>>;
}

/** Default spans (maximum minus minimum) of the swept node count and of other swept parameters. */
const NODES_SPAN = 4;
export const DEFAULT_SPAN = 2;
/** Default span (maximum minus minimum) of a parameter that is swept without the user naming it. */
const DERIVED_SPAN = 5;

/**
 * Resolves which parameters to sweep. Without `axes`, these are the numbers of nodes and traitors
 * (by default their smallest allowed values) or, if the model has a default node count, its other
 * parameters. If parameter A bounds parameter B, B is validated against A's largest swept value.
 * @throws UsageError
 */
export const axesOf = (
  model: Model,
  { nodes, traitors, axes = {} }: AxisOptions,
  others: Readonly<Record<string, unknown>>,
): Axes =>
  Object.keys(axes).length === 0
    ? (parameterAxes(model, { nodes, traitors }, others) ??
      nodeTraitorAxes(model, { nodes, traitors }, others))
    : chosenAxes(model, { ...withoutUndefined({ nodes, traitors }), ...axes }, others);

interface Sizes {
  readonly nodes: string | number | undefined;
  readonly traitors: string | number | undefined;
}
type Values = Readonly<Record<string, unknown>>;

/**
 * For a model with a default node count, sweeps every parameter that has no default. Returns null
 * if the user gave a node count, or fewer than two such parameters are unset.
 */
const parameterAxes = (model: Model, { nodes, traitors }: Sizes, others: Values): Axes | null => {
  if (model.defaults?.["nodes"] === undefined || nodes !== undefined) return null;
  const axes = new Map<string, Axis>();
  for (const { name, range, default: hasDefault } of rangesOf(model)) {
    if (hasDefault || name in others) continue;
    const choices = choicesOf(model, name);
    const typed = name === "traitors" ? traitors : undefined;
    if (choices !== null) axes.set(name, choices);
    else if (range.includes(".."))
      axes.set(name, rangeOf(name, typed, allowedRange(model, name, others), DERIVED_SPAN));
  }
  return axes.size < 2 ? null : axes;
};

const nodeTraitorAxes = (model: Model, typed: Sizes, others: Values): Axes => {
  const declared = allowedRange(model, "nodes", others);
  const nodes = rangeOf("nodes", typed.nodes, declared, NODES_SPAN);
  const allowedTraitors = allowedRange(model, "traitors", { ...others, nodes: nodes.max });
  // The traitor count may exceed the parameter `nodes`, which may count only one role's nodes.
  const totalNodes = allowedTraitors.max > nodes.max ? totalNodesAt(model, nodes.max, others) : 0;
  const max = Math.min(allowedTraitors.max, Math.max(nodes.max, totalNodes));
  const traitors = rangeOf(
    "traitors",
    typed.traitors,
    { min: allowedTraitors.min, max },
    DEFAULT_SPAN,
  );
  return new Map([
    ["nodes", nodes],
    ["traitors", traitors],
  ]);
};

/**
 * The total node count over all roles for a value of `nodes`; 0 if the model rejects that value.
 */
const totalNodesAt = (model: Model, nodes: number, others: Values): number => {
  const [scenario] = Object.values(model.scenarios);
  const parameters = validParametersOf(model, scenario?.parameters ?? {}, { ...others, nodes });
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
  "min" in axis ? valuesBetween(axis) : axis;

const valuesBetween = ({ min, max }: CountRange): readonly number[] =>
  Array.from({ length: max - min + 1 }, (_, index) => min + index);

/** Parses a comma-separated list of ranges and numbers, such as `10,25,40`. @throws UsageError */
export const rangesOfList = (
  name: string,
  typed: string | number,
  allowed: CountRange,
): readonly CountRange[] =>
  String(typed)
    .split(",")
    .map((part) => rangeOf(name, part, allowed, DEFAULT_SPAN));

const rangeOf = (
  name: string,
  typed: string | number | undefined,
  { min, max }: CountRange,
  span: number,
): CountRange => {
  const usual = { min, max: Math.min(max, min + span) };
  if (typed === undefined) return usual;
  const text = String(typed);
  const [, first, last = first] = /^(\d{1,9})(?:\.\.(\d{1,9}))?$/.exec(text) ?? [];
  const range = { min: Number(first), max: Number(last) };
  if (range.min >= min && range.min <= range.max && range.max <= max) return range;
  const within = max === Infinity ? `from ${min} upwards` : `within ${min}..${max}`;
  throw new InvalidParameter(
    name,
    `: expected a range ${within} such as ${min}..${usual.max}, actual ${quote(text)}`,
  );
};

/**
 * Returns the range that the model allows for a parameter. A bound that names another parameter is
 * looked up in `known`, and ignored if missing there.
 */
export const allowedRange = (
  model: Model,
  name: string,
  known: Readonly<Record<string, unknown>>,
): CountRange => {
  const text = rangesOf(model).find((parameter) => parameter.name === name)?.range ?? "..";
  const [first = "", last = ""] = text.split("..");
  const bound = (end: string, otherwise: number): number => {
    const value = known[end] ?? (end === "" ? Number.NaN : Number(end));
    return typeof value === "number" && !Number.isNaN(value) ? value : otherwise;
  };
  return { min: Math.max(0, bound(first, 0)), max: bound(last, Infinity) };
};
