/**
 * Adapts a user-defined sequential specification for the search, validating all that it returns.
 */
import { firstFound } from "../../base/collections.ts";
import { lineError, UsageError } from "../../base/errors.ts";
import { callUser } from "../../base/host/host.ts";
import { isCompound, isRecord } from "../../base/values.ts";
import type { Json } from "../../results/trace.ts";
import type { AnyObject, Call, Operation, OwnObject } from "./history.ts";
import { sortedJson } from "./values.ts";

/** @throws UsageError unless `object` has a JSON `initial` state and an `apply` function */
export function validateOwnObject(object: unknown): asserts object is OwnObject {
  const { initial, apply, isRead = apply } = isRecord(object) ? object : ({} as Partial<OwnObject>);
  if (typeof apply !== "function" || typeof isRead !== "function")
    throw new UsageError("object: expected a name, or { initial, apply } with a function as apply");
  const defect = jsonDefectOf(initial);
  if (defect !== null) throw new UsageError(`the object's initial state ${defect}`);
}

/**
 * Wraps a call of a user-defined object in a `query` (read-only) or an `update`, so that the
 * checkers do not mistake a name such as `read` for the built-in call.
 */
export const wrapOwnCall = (operation: Operation, object: OwnObject): Operation => {
  const { call, answer } = operation;
  const isRead = callUserMethod(operation, "isRead", () => object.isRead?.(call));
  return {
    ...operation,
    call: { do: isRead === true ? "query" : "update", call },
    answer: answer === undefined ? undefined : sortedJson(answer),
  };
};

/**
 * Adapts a user-defined object for the search. States and responses are kept as canonical JSON
 * text, so they compare by value, and the user's `apply` gets a fresh state that it may mutate.
 */
export const ownObjectOf = (object: OwnObject): AnyObject => ({
  initial: sortedJson(object.initial as Json),
  apply: (before, operation) => {
    const { line, call: wrapped } = operation;
    const call = wrapped["call"] as Call;
    const effect: unknown = callUserMethod({ line, call }, "apply", () =>
      object.apply(JSON.parse(before as string), call),
    );
    if (effect === null) return null;

    const refuse = (defect: string): never => {
      throw lineError(line, `the object's apply, for ${call.do}, ${defect}`);
    };
    if (!isRecord(effect) || !("state" in effect && "answer" in effect))
      return refuse("must return { state, answer }, or null if the call cannot take effect");

    const [state, answer] = ["state", "answer"].map((name) => {
      const defect = jsonDefectOf(effect[name]);
      return defect === null
        ? sortedJson(effect[name] as Json)
        : refuse(`returned ${name === "state" ? "a" : "an"} ${name} that ${defect}`);
    });
    if (wrapped.do === "query" && state !== before) refuse("changes the state despite isRead");
    return { state, answer };
  },
});

const callUserMethod = <T>(
  { line, call }: Pick<Operation, "line" | "call">,
  name: string,
  run: () => T,
): T => {
  try {
    return callUser(run, {
      rule: `the object's ${name}`,
      event: () => `${call.do} of line ${line}`,
    });
  } catch (error) {
    const message = Error.isError(error) ? error.message : String(error);
    throw lineError(line, `the object's ${name}, for ${call.do}, threw: ${message}`);
  }
};

const MAX_DEPTH = 200;

/**
 * Describes why a value is not plain JSON (it contains a `Map`, for example); null if it is.
 * Serializing such values could make different states look equal.
 */
const jsonDefectOf = (value: unknown, depth = 0): string | null => {
  if (depth > MAX_DEPTH) return `is circular, or nested more than ${MAX_DEPTH} deep`;
  if (value === null || typeof value === "string" || typeof value === "boolean") return null;
  if (Number.isFinite(value)) return null;
  if (!isCompound(value)) return notJson(typeof value === "number" ? String(value) : typeof value);

  const prototype = Object.getPrototypeOf(value);
  const isPlain = prototype === null || Object.getPrototypeOf(prototype) === null;
  if (!isPlain && !Array.isArray(value)) return notJson(`a ${value.constructor.name}`);
  const parts = Array.isArray(value) ? value : Object.values(value);
  return firstFound(parts, (part) => jsonDefectOf(part, depth + 1));
};

const notJson = (what: string): string => `is not JSON: it contains ${what}`;
