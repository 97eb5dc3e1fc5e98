/** Suggests ranges for `bounds`, where it was asked for a grid that the model does not have. */
import type { Model } from "../../../models/language/protocol.ts";
import { commandLine } from "../../base/command-line.ts";
import { rangesOf } from "../../model/parameters.ts";
import { fileOf } from "../../base/host/model-file.ts";
import { allowedRange, OTHERS, type Range, rangesOfList, type Typed } from "./ranges.ts";
import { namesReadBy, usualValues } from "../suite/size.ts";

type Values = Readonly<Record<string, unknown>>;
interface Asked extends Typed {
  readonly bug?: string;
  readonly parameters?: Values;
}

/** The number of parameters that a suggestion varies at most, since cells multiply. */
const MOST_AXES = 3;

/**
 * Returns the options of `bounds` for a grid that says something about the model: over the
 * parameters that its prediction reads, near the sizes of its first scenario. Ranges that are
 * already asked for stay. Null if the model has no parameter that is a number.
 */
export const suggestedAxes = (model: Model, asked: Asked = {}): readonly string[] | null => {
  const { bug, axes = {}, parameters = {}, traitors } = asked;
  // The number of nodes is always an axis of `bounds`, perhaps with one value.
  const { nodes = asked.nodes, ...others } = parameters;
  const typed: Values = {
    ...(nodes !== undefined && { nodes }),
    ...(traitors !== undefined && { traitors }),
    ...axes,
  };
  const names = namesToVary(model, typed, others);
  if (names.length === 0) return null;
  const known: Record<string, unknown> = { ...usualValues(model), ...others };
  const words = names.flatMap((name) => {
    const text = typed[name] as string | number | undefined;
    const ranges =
      text === undefined
        ? [rangeNear(model, name, known)]
        : rangesOfList(name, text, allowedRange(model, name, known));
    known[name] = Math.max(...ranges.map(({ most }) => most));
    const shown = ranges
      .map(({ least, most }) => (least === most ? `${most}` : `${least}..${most}`))
      .join();
    return name === "nodes" ? ["--nodes", shown] : ["--param", `${name}=${shown}`];
  });
  const fixed = Object.entries(others).flatMap(([name, value]) => [
    "--param",
    `${name}=${String(value)}`,
  ]);
  return [...words, ...fixed, ...(bug === undefined ? [] : ["--bug", bug])];
};

/** Names a command that answers, after one that asked for a grid which the model does not have. */
export const insteadOf = (model: Model, asked: Asked): string => {
  const file = fileOf(model) ?? "MODEL";
  const words = suggestedAxes(model, asked);
  if (words === null) return `${model.name} has no numbers to vary`;
  return `try ${commandLine("bounds", file, ...words)}`;
};

const numbersOf = (model: Model): readonly string[] =>
  rangesOf(model).flatMap(({ name, range }) => (range.includes("..") ? [name] : []));

const namesToVary = (model: Model, typed: Values, others: Values): readonly string[] => {
  const numbers = numbersOf(model).filter((name) => !(name in others));
  const read = new Set(namesReadBy(model, "predicts"));
  const given = numbers.filter((name) => model.defaults?.[name] === undefined);
  const best = [numbers.filter((name) => read.has(name)), given].find(({ length }) => length > 1);
  const asked = numbers.filter((name) => name in typed);
  const first = (best ?? numbers).filter((name) => isRelated(model, name));
  const all = new Set([...asked, ...first, ...(best ?? numbers)]);
  const wanted = new Set([...all].slice(0, MOST_AXES));
  // In declared order, since a limit may be the name of a parameter before.
  return numbers.filter((name) => wanted.has(name));
};

/** Whether the limit of a parameter is another one, or the other way round, as with quorums. */
const isRelated = (model: Model, name: string): boolean =>
  rangesOf(model).some((one) => {
    const limits = one.range.split("..");
    return one.name === name ? limits.some((limit) => /\D/.test(limit)) : limits.includes(name);
  });

/**
 * A few values near the usual one: larger ones for a prediction, to see how it goes on, and smaller
 * ones otherwise, so that no cell takes longer than the scenario.
 */
const rangeNear = (model: Model, name: string, known: Values): Range => {
  const { least, most } = allowedRange(model, name, known);
  const declared = rangesOf(model).find((one) => one.name === name)?.range ?? "";
  // Where another parameter is the limit, all values up to it belong together.
  if (!/\.\.\d*$/.test(declared)) return { least, most: Math.min(most, least + OTHERS) };
  const usual = Number(known[name] ?? least);
  const first = model.predicts === undefined ? usual - 1 : usual;
  const start = Math.max(least, Math.min(first, most - 1));
  return { least: start, most: Math.min(most, start + 1) };
};
