/**
 * Validators for values that users pass in. A part that is wrong, missing or unknown is refused by
 * its path: otherwise it would be ignored, or fail far from its cause.
 */
import { isRecord } from "../base/records.ts";
import { UsageError } from "../base/errors.ts";
import { unknownName } from "../base/names.ts";
import { described } from "./schema/print.ts";
import { assertSchema } from "./schemas.ts";

/**
 * Validates one value.
 * @param of where it stands, such as `lock: scenario two`; may be empty.
 * @param part its name there.
 * @throws UsageError
 */
export type Form = (value: unknown, of: string, part: string) => void;

/** Marks a part that may be absent. */
interface Optional {
  readonly optional: Form;
}
export const optional = (form: Form): Optional => ({ optional: form });

/**
 * A validator for each part of `T`. Parts that are optional in the type have to be optional here.
 */
export type Parts<T> = {
  readonly [K in keyof T]-?: Record<never, never> extends Pick<T, K> ? Optional : Form | Optional;
};

const placeOf = (of: string, part: string): string => (of === "" ? part : `${of}: ${part}`);

/** @throws UsageError with the expected and the actual value. */
const refuse = (value: unknown, place: string, expected: string): never => {
  throw new UsageError(`${place}: expected ${expected}, actual ${described(value)}`);
};

/** Makes a function that throws a `UsageError` for a name that is not known at this place. */
export const refusalIn =
  (where: string) =>
  (what: string, part: string, known: readonly string[]): void => {
    if (!known.includes(part)) throw new UsageError(`${where}: ${unknownName(what, part, known)}`);
  };

const form =
  (isSo: (value: unknown) => boolean, expected: string): Form =>
  (value, of, part) => {
    if (!isSo(value)) refuse(value, placeOf(of, part), expected);
  };

/** For parts that are validated later, when more is known about the model. */
export const anything: Form = () => undefined;
export const text: Form = form((value) => typeof value === "string", "a text");
export const count: Form = form(
  (value) => Number.isInteger(value) && Number(value) >= 0,
  "a whole number",
);
export const callable: Form = form((value) => typeof value === "function", "a function");
export const schema: Form = (value, of, part) => assertSchema(placeOf(of, part), value);
export const table: Form = form(isRecord, "a record such as { name: ... }");
/** Either one name, or a record of names. */
export const textOrTable: Form = (value, of, part) => {
  if (typeof value !== "string") table(value, of, part);
};
export const names: Form = form(
  (value) => Array.isArray(value) && value.every((name) => typeof name === "string"),
  "a list of names",
);

export const oneOf =
  (...known: readonly unknown[]): Form =>
  (value, of, part) =>
    form((one) => known.includes(one), known.join(" or "))(value, of, part);

/**
 * A record with exactly these parts. @param made the call that makes such a record, if one does.
 */
export const record =
  <T>(parts: Parts<T>, made?: string): Form =>
  (value, of, part) => {
    const entries = Object.entries<Form | Optional>(parts);
    const known = entries.map(([name]) => name);
    const place = placeOf(of, part);
    if (!isRecord(value)) return refuse(value, place, made ?? `{ ${known.join(", ")} }`);
    for (const name of Object.keys(value)) refusalIn(place)("part", name, known);
    for (const [name, needed] of entries) {
      const given = value[name];
      if (given !== undefined)
        (typeof needed === "function" ? needed : needed.optional)(given, place, name);
      else if (typeof needed === "function")
        throw new UsageError(`${place}: it has no ${name}${made ? `; write ${made}` : ""}`);
    }
  };

/**
 * A record with arbitrary keys.
 * @param what an entry is, such as `scenario`. Without it, errors show the path: `limits.Tick`.
 */
export const each =
  (one: Form, what?: string): Form =>
  (value, of, part) => {
    table(value, of, part);
    for (const [name, given] of Object.entries(value as object))
      one(given, of, what === undefined ? `${part}.${name}` : `${what} ${name}`);
  };

/** Applies several validators in order. */
export const all =
  (...forms: readonly Form[]): Form =>
  (value, of, part) => {
    for (const one of forms) one(value, of, part);
  };

/** For an entry of a record that may be undefined. */
export const perhaps =
  (one: Form): Form =>
  (value, of, part) => {
    if (value !== undefined) one(value, of, part);
  };
