/**
 * Validator combinators for user input. An invalid, missing or unknown field is rejected with its
 * path; otherwise it would be ignored, or fail far from its cause.
 */
import { Schema as S, type SchemaAST as AST } from "@effect/schema";
import { SCHEMA_IMPORT, UsageError } from "../../base/errors.ts";
import { unknownName } from "../../base/names.ts";
import { isFunction, isListOf, isText } from "../../base/options.ts";
import { isCompound, isRecord } from "../../base/values.ts";
import { describeValue, print } from "../schema/print.ts";

/**
 * Validates one value.
 * @param of the enclosing context for error messages, such as `lock: scenario two`; may be empty.
 * @param part the value's name in that context.
 * @throws UsageError
 */
export type Validator = (value: unknown, of: string, part: string) => void;

/** Wraps the validator of a field that may be absent. */
interface Optional {
  readonly optional: Validator;
}
export const maybe = (form: Validator): Optional => ({ optional: form });

/** One validator per field of `T`. Fields that are optional in `T` must be optional here. */
export type FieldValidators<T> = {
  readonly [K in keyof T]-?: Record<never, never> extends Pick<T, K>
    ? Optional
    : Validator | Optional;
};

const placeOf = (of: string, part: string): string => (of === "" ? part : `${of}: ${part}`);

/** @throws UsageError with the expected and the actual value. */
const refuse = (value: unknown, place: string, expected: string): never => {
  throw new UsageError(`${place}: expected ${expected}, actual ${describeValue(value)}`);
};

/** Returns a function that throws a `UsageError`, prefixed with `where`. */
export const refuserIn =
  (where: string) =>
  (why: string): never => {
    throw new UsageError(`${where}: ${why}`);
  };

/**
 * Returns a checker that throws a `UsageError`, prefixed with `where`, for an unknown name.
 * @param hint appended to the message, to explain why the name may be missing.
 */
export const nameCheckerIn =
  (where: string, hint = "") =>
  (what: string, part: string, known: readonly string[]): void => {
    if (!known.includes(part)) refuserIn(where)(unknownName(what, part, known) + hint);
  };

export const form =
  (isValid: (value: unknown) => boolean, expected: string): Validator =>
  (value, of, part) => {
    if (!isValid(value)) refuse(value, placeOf(of, part), expected);
  };

/** Accepts any value. For fields that are validated later, against the rest of the model. */
export const anything: Validator = () => undefined;
export const text: Validator = form(isText, "a text");
export const natural: Validator = form(
  (value) => Number.isInteger(value) && Number(value) >= 0,
  "a whole number",
);
export const callable: Validator = form(isFunction, "a function");
export const table: Validator = form(isRecord, "a record such as { name: ... }");
const areNames = (value: unknown): boolean => isListOf(value, isText);
export const names: Validator = form(areNames, "a list of names");

export const exactly = (...known: readonly unknown[]): Validator =>
  form((one) => known.includes(one), known.join(" or "));

/**
 * Validates a record that has exactly the given fields.
 * @param made the function call that builds such a record, to suggest in error messages.
 */
export const record =
  <T>(parts: FieldValidators<T>, made?: string): Validator =>
  (value, of, part) => {
    const entries = Object.entries<Validator | Optional>(parts);
    const known = entries.map(([name]) => name);
    const place = placeOf(of, part);
    if (!isRecord(value)) return refuse(value, place, made ?? `{ ${known.join(", ")} }`);
    for (const name of Object.keys(value)) nameCheckerIn(place)("part", name, known);
    for (const [name, needed] of entries) {
      const given = value[name];
      if (given !== undefined)
        (typeof needed === "function" ? needed : needed.optional)(given, place, name);
      else if (typeof needed === "function")
        throw new UsageError(`${place}: it has no ${name}${made ? `; write ${made}` : ""}`);
    }
  };

/** Like `record`, but any field may be absent. */
export const partial = <T>(parts: FieldValidators<T>): Validator => {
  const optionals = Object.entries<Validator | Optional>(parts).map(([name, one]) => [
    name,
    typeof one === "function" ? maybe(one) : one,
  ]);
  return record<T>(Object.fromEntries(optionals));
};

/**
 * Validates every value of a record with arbitrary keys.
 * @param what the noun for an entry, such as `scenario`. Default: errors show a path,
 * `limits.Tick`.
 */
export const each =
  (one: Validator, what?: string): Validator =>
  (value, of, part) => {
    table(value, of, part);
    for (const [name, given] of Object.entries(value as object))
      one(given, of, what === undefined ? `${part}.${name}` : `${what} ${name}`);
  };

/** Validates every item of a list. `example` is such a list, for error messages. */
export const listOf =
  (one: Validator, example: string): Validator =>
  (value, of, part) => {
    if (!Array.isArray(value)) return refuse(value, placeOf(of, part), `a list such as ${example}`);
    for (const [at, item] of value.entries()) one(item, of, `${part}[${at}]`);
  };

/** Applies several validators in order. */
export const all =
  (...forms: readonly Validator[]): Validator =>
  (value, of, part) => {
    for (const one of forms) one(value, of, part);
  };

/** Wraps a validator so that it also accepts any value of a JavaScript type. */
export const typeOr =
  (type: "undefined" | "string" | "function", one: Validator): Validator =>
  (value, of, part) => {
    if (typeof value !== type) one(value, of, part);
  };

/** @throws UsageError if the value is not a schema, or is from another library or version. */
export const schema: Validator = (value, of, part) => {
  if (S.isSchema(value) && isReadable(value.ast)) return;
  const place = placeOf(of, part);
  // Detect a schema from a related library, which also keeps its syntax tree under `ast`.
  const isForeign = (typeof value === "function" || isCompound(value)) && "ast" in value;
  if (!isForeign) refuse(value, place, "a schema");
  refuserIn(place)(`a schema of another library, or of another version; ${SCHEMA_IMPORT}`);
};

/** Whether a schema's whole AST is from this library version; others' nodes lack `toJSON`. */
const isReadable = (ast: AST.AST | undefined): boolean =>
  typeof ast?.toJSON === "function" && partsOf(ast).every(isReadable);

const partsOf = (ast: AST.AST): readonly AST.AST[] => {
  if (ast._tag === "TypeLiteral")
    return [
      ...ast.propertySignatures.map(({ type }) => type),
      ...ast.indexSignatures.flatMap(({ parameter, type }) => [parameter, type]),
    ];
  if (ast._tag === "TupleType") return [...ast.elements, ...ast.rest].map(({ type }) => type);
  if (ast._tag === "Union") return ast.types;
  if (ast._tag === "Declaration") return ast.typeParameters;
  return ast._tag === "Refinement" ? [ast.from] : [];
};

// Validates the numbers and names in a scenario. Errors give the path of the invalid value.

/** Fault and request budgets are stored as unsigned 32-bit integers. */
const MAX_AMOUNT = 2 ** 32 - 1;

/** Validates a budget: an unsigned 32-bit integer, or Infinity. @throws UsageError */
export const amountOf = (where: string, amount: unknown): number => {
  if (amount === Infinity) return amount;
  if (typeof amount === "number" && Number.isInteger(amount) && amount >= 0 && amount <= MAX_AMOUNT)
    return amount;
  const expected = `expected a whole number from 0 to ${MAX_AMOUNT}, or Infinity`;
  throw new UsageError(`${where}: ${expected}, actual ${print(amount)}`);
};

/**
 * Rejects the first user-supplied name that is not in `known`.
 * @param all every name in the model, of which only `known` are allowed here.
 * @param why the reason why the other names are not allowed.
 * @throws UsageError
 */
export const refuseUnknown = (
  where: string,
  given: readonly string[],
  known: readonly string[],
  all: readonly string[] = known,
  why?: string,
): void => {
  const unknown = given.find((name) => !known.includes(name));
  if (unknown === undefined) return;
  if (all.includes(unknown) && why !== undefined)
    throw new UsageError(`${where}.${unknown}: ${why}`);
  const reason = why === undefined ? "" : `; ${why}`;
  throw new UsageError(`${where}: ${unknownName("name", unknown, known)}${reason}`);
};

/** @throws UsageError unless the value is a record such as `{ name: 1 }`. */
export const expectRecord = (where: string, value: unknown): void => {
  if (typeof value === "object" && value !== null && !Array.isArray(value)) return;
  throw new UsageError(`${where}: expected a record such as { name: 1 }, actual ${print(value)}`);
};

/** @throws UsageError unless the value is a list of strings. */
export const expectNames = (where: string, value: unknown): void => {
  if (areNames(value)) return;
  throw new UsageError(`${where}: expected a list of names, actual ${print(value)}`);
};

/** The union of the keys of several records. */
export const namesOf = (tables: readonly (object | undefined)[]): readonly string[] => [
  ...new Set(tables.flatMap((table) => Object.keys(table ?? {}))),
];
