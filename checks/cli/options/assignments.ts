/** Parses `--param NAME=VALUE`, `--nodes` and `--traitors` with the model's parameter schema. */
import type { Model } from "../../../models/language/protocol.ts";
import { sizeParameterOf } from "../../analyses/suite/node-count.ts";
import { caught, InvalidParameter, UsageError } from "../../base/errors.ts";
import { textToParameter } from "../../model/instance/parameters.ts";
import type { Assignment } from "../../reports/render/command-lines.ts";
import { rangeHint } from "./values.ts";

/**
 * Maps `nodes` in parameter assignments to the model's own node-count parameter.
 * @throws UsageError if a parameter is given twice.
 */
export const inModelNames = (model: Model, typed: readonly Assignment[]): readonly Assignment[] => {
  const names = typed.map(([name]) => (name === "nodes" ? sizeParameterOf(model) : name));
  const twice = names.find((name, at) => names.indexOf(name) < at);
  if (twice !== undefined) throw new UsageError(`parameter "${twice}" is given twice`);
  return typed.map(([, text], at) => [names[at]!, text]);
};

/** Parses parameter assignments into values. @throws UsageError for an invalid name or value. */
export const chosenParameters = (
  model: Model,
  assignments: readonly Assignment[],
): Readonly<Record<string, unknown>> =>
  Object.fromEntries(
    inModelNames(model, assignments).map(([name, text]) => [name, valueOf(model, name, text)]),
  );

const valueOf = (model: Model, name: string, text: string): unknown => {
  const value = caught(InvalidParameter, () => textToParameter(model, name, text));
  if (!(value instanceof InvalidParameter)) return value;
  throw new InvalidParameter(name, `${value.fault}${rangeHint(text)}`);
};
