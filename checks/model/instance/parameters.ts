/** Resolves, validates and parses the parameters of a model. */
import { BoundsId, type Model } from "../../../models/language/protocol.ts";
import { assertFits, SchemaMismatch } from "../../../models/language/schema-codec.ts";
import { UNDESCRIBED } from "../../../models/language/schema-filters.ts";
import { annotationOf } from "../../../models/language/schema-tree.ts";
import { catchError, InvalidParameter, OutsideSchema, UsageError } from "../../base/errors.ts";
import type { Fields } from "../../base/values.ts";
import type { Json } from "../../results/report.ts";
import { callModel } from "../apply.ts";
import { UNBOUNDED_RANGE, type DeclaredBounds, declaredBounds } from "../schema/bounds.ts";
import { schemaErrorOf } from "../schema/explain.ts";
import { fromJson } from "../schema/json.ts";
import { print } from "../schema/print.ts";
import { type DeclaredField, declaredFieldsOf, shapeOf } from "../schema/read.ts";
import type { Literal, Shape } from "../schema/shape.ts";
import { actualOf, expectedOf } from "../schema/wording.ts";
import { unknownPart } from "../validation/named.ts";
import { guardedParameters } from "../misspelt-reads.ts";
import { warn } from "../warnings.ts";
import { roundingWarningsOf } from "./rounding.ts";
import { defaultsOf, thresholdTextsOf } from "./thresholds.ts";

/**
 * Merges and validates parameters. `overrides` (from the command line) take precedence over
 * `ofScenario`, which takes precedence over the model's defaults.
 * @throws UsageError that names the invalid parameter.
 * @throws InvalidModel if computing a default throws.
 */
export const parametersOf = (model: Model, ofScenario: object, overrides: object): Fields => {
  const fields = fieldsOf(model);
  const chosen: Record<string, unknown> = { ...ofScenario, ...overrides };
  for (const name of Object.keys(chosen))
    if (!fields.has(name)) throw unknownPart("parameter", name, [...fields.keys()], model);
  for (const name of Object.keys(model.thresholds ?? {}).filter((key) => !fields.has(key)))
    throw new UsageError(`${model.name}: thresholds.${name}: add it to the schema of parameters`);

  // Validate the explicit parameters first, since defaults may be computed from them.
  const required = [...fields].filter(([name]) => !needsDefault(model, chosen, name));
  for (const [name, field] of required) assertParameter(name, field, chosen);

  const guarded = guardedParameters(chosen, [...fields.keys()]);
  const all = withDefaults(model, guarded);
  for (const [name, field] of fields) assertParameter(name, field, all);
  assertConsistent(model, { ...all });

  // Reports list parameters in the order of this object's keys. The model's `thresholds` (such as
  // quorum sizes) are computed after the other defaults, and so would come last. Reorder the keys:
  // first the explicit parameters, then the rest in the order of the schema.
  const order = [...Object.keys(chosen), ...(model.thresholds ? fields.keys() : [])];
  const orderedEntries = order
    .filter((name) => name in all)
    .map((name) => [name, all[name]] as const);
  const parameters = withPrototypeOf(guarded, { ...Object.fromEntries(orderedEntries), ...all });
  for (const warning of roundingWarningsOf(model, { ...ofScenario, ...overrides }, parameters))
    warn(parameters, null, warning);
  return parameters;
};

const needsDefault = (model: Model, chosen: Fields, name: string): boolean =>
  defaultsOf(model)[name] !== undefined && chosen[name] === undefined;

/** Fills in default parameter values. @throws InvalidModel if computing a default throws. */
export const withDefaults = (model: Model, chosen: Fields): Fields => {
  const missing = Object.entries(defaultsOf(model)).filter(([name]) =>
    needsDefault(model, chosen, name),
  );
  let known = chosen;
  for (const [at, [name, computeDefault]] of missing.entries()) {
    const argument = known;
    const later = missing.slice(at).map(([other]) => other);
    const defaultValue = callModel(
      () => computeDefault(argumentOfDefault(model, argument, later)),
      {
        rule: `defaults.${name}`,
      },
    );
    known = withPrototypeOf(chosen, { ...argument, [name]: defaultValue });
  }
  return known;
};

const withPrototypeOf = (source: object, values: Fields): Fields =>
  Object.setPrototypeOf(values, Object.getPrototypeOf(source) as object) as Fields;

/**
 * Builds the object that is passed to a computed default, such as `({ nodes }) => nodes - 1`.
 * @param later the parameters whose own defaults are not computed yet. Reading such a parameter
 * throws, unless it is among the model's `thresholds`: those formulas are evaluated on demand.
 */
const argumentOfDefault = (model: Model, known: Fields, later: readonly string[]): Fields => {
  const given = withPrototypeOf(known, { ...known });
  for (const name of later)
    Object.defineProperty(given, name, {
      get: () => {
        if (name in thresholdTextsOf(model)) return defaultsOf(model)[name]!(given);
        throw new TypeError(`the default of ${name} comes later`);
      },
    });
  return Object.freeze(given);
};

/** Decodes parameters from a JSON report, where sets and maps are arrays. @throws UsageError */
export const parametersFromJson = (model: Model, json: Readonly<Record<string, Json>>): Fields => {
  const fields = fieldsOf(model);
  const entries = Object.entries(json).map(([name, value]) => {
    const field = fields.get(name);
    if (field === undefined) return [name, value];
    const parsed = catchError(OutsideSchema, () => fromJson(standaloneShapeOf(field), [], value));
    if (parsed instanceof OutsideSchema)
      throw new UsageError(`parameter ${name}: ${parsed.message}`);
    return [name, parsed];
  });
  return Object.fromEntries(entries);
};

/** The name and range of each parameter, for listings: `1..5`, `attack | retreat`. */
export const rangesOf = (
  model: Model,
): readonly { readonly name: string; readonly range: string; readonly default: boolean }[] =>
  [...fieldsOf(model)].map(([name, field]) => ({
    name,
    range: rangeText(field),
    default: name in defaultsOf(model),
  }));

/** The minimum of a parameter's range; 0 if the parameter is unknown or has no numeric minimum. */
export const leastValueOf = (model: Model, name: string | undefined): number =>
  Number.parseInt(rangesOf(model).find((parameter) => parameter.name === name)?.range ?? "") || 0;

/** The allowed values of an enumerated parameter; null for any other kind of parameter. */
export const choicesOf = (model: Model, name: string): readonly Literal[] | null => {
  const field = fieldsOf(model).get(name);
  const shape = field === undefined ? null : standaloneShapeOf(field);
  return shape?.kind === "literal" ? shape.values : null;
};

/** Parses a parameter from the command line. @throws UsageError that lists the valid values. */
export const textToParameter = (model: Model, name: string, text: string): unknown => {
  const fields = fieldsOf(model);
  const field = fields.get(name);
  if (field === undefined) throw unknownPart("parameter", name, [...fields.keys()], model);

  const shape = standaloneShapeOf(field);
  const value = interpretationsOf(text).find(
    (candidate) => schemaErrorOf(shape, [], candidate) === null,
  );
  if (value !== undefined) return value;

  const actual = actualOf(interpretationsOf(text)[0]);
  throw new InvalidParameter(name, `: expected ${expectedOf(shape, null)}, actual ${actual}`);
};

const fieldsOf = (model: Model): ReadonlyMap<string, DeclaredField> => {
  const fields = declaredFieldsOf(model.vocabulary.parameters);
  if (fields === null) throw new UsageError(`the parameters of ${model.name} are not a struct`);
  return fields;
};

const assertParameter = (name: string, field: DeclaredField, values: Fields): void => {
  const value = values[name];
  if (value === undefined && field.optional) return;
  const shape = shapeOf(field.schema, values);
  if (value === undefined)
    throw new InvalidParameter(name, ` is missing: expected ${expectedOf(shape, null)}`);

  const error = schemaErrorOf(shape, [], value);
  if (error === null) return;
  // Append the error's path to the parameter's name, as in `weights[1]`.
  const separator = error.path === "" ? ": " : ".";
  throw new InvalidParameter(
    name,
    `${error.path.startsWith("[") ? "" : separator}${error.message}`,
  );
};

/** Checks constraints between parameters (filters on the whole struct). @throws UsageError */
const assertConsistent = (model: Model, values: Fields): void => {
  const mismatch = callModel(
    () => catchError(SchemaMismatch, () => assertFits(model.vocabulary.parameters, values)),
    { rule: "the filter of the parameters" },
  );
  if (mismatch === undefined) return;

  const [name] = mismatch.path;
  const error = `: ${readableMessage(mismatch.message)}`;
  if (name !== undefined) throw new InvalidParameter(String(name), error);
  const all = Object.entries(values).map(([key, value]) => `${key} ${print(value)}`);
  throw new UsageError(`${all.join(", ")}${error}`);
};

/** Replaces the message of a filter without a description, which only repeats the values. */
const readableMessage = (message: string): string =>
  message === "" || message.includes(UNDESCRIBED) ? "these values are incompatible" : message;

/** Returns a schema's bounds if either names a parameter, as in `int(1, "nodes")`; else null. */
const namedBounds = ({ schema }: DeclaredField): DeclaredBounds | null => {
  const bounds = declaredBounds(annotationOf(schema, BoundsId));
  return typeof bounds?.min === "string" || typeof bounds?.max === "string" ? bounds : null;
};

/** A parameter's schema, with any bound that refers to another parameter treated as unbounded. */
const standaloneShapeOf = (field: DeclaredField): Shape => {
  const bounds = namedBounds(field);
  if (bounds === null) return shapeOf(field.schema, {});
  const min = typeof bounds.min === "number" ? bounds.min : UNBOUNDED_RANGE.min;
  const max = typeof bounds.max === "number" ? bounds.max : UNBOUNDED_RANGE.max;
  return { kind: "int", min, max };
};

const rangeText = (field: DeclaredField): string => {
  const bounds = namedBounds(field);
  if (bounds !== null) return `${bounds.min}..${bounds.max}`;
  const shape = standaloneShapeOf(field);
  if (shape.kind === "literal") return shape.values.map(String).join(" | ");
  if (shape.kind !== "int") return expectedOf(shape, null);
  const { min, max } = shape;
  return `${min > UNBOUNDED_RANGE.min ? min : ""}..${max < UNBOUNDED_RANGE.max ? max : ""}`;
};

/** The possible interpretations of a command-line string, most likely first. */
const interpretationsOf = (text: string): readonly unknown[] => {
  if (/^-?\d+$/.test(text)) return [Number(text) + 0, text];
  if (text === "true" || text === "false") return [text === "true", text];
  return text === "null" ? [null, text] : [text];
};

/** The names of all parameters that a model declares, including the optional ones. */
export const parameterNamesOf = (model: Model): readonly string[] => [...fieldsOf(model).keys()];
