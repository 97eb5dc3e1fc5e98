/** Adapts a sequential specification written by the user, of which nothing can be assumed. */
import { firstFound } from "../../base/collections.ts";
import { UsageError } from "../../base/errors.ts";
import { callUser } from "../../base/host/host.ts";
import { isCompound, isRecord } from "../../base/values.ts";
import type { Json } from "../../results/trace.ts";
import type { AnyObject, Call, Operation, OwnObject } from "./history.ts";
import { sortedJson } from "./values.ts";

/** @throws UsageError unless it has the shape of an object of the user's own. */
export const validateOwnObject = (object: unknown): void => {
  const { initial, apply, isRead = apply } = isRecord(object) ? object : ({} as Partial<OwnObject>);
  if (typeof apply !== "function" || typeof isRead !== "function")
    throw new UsageError("object: expected a name, or { initial, apply } with a function as apply");
  const defect = defectOf(initial);
  if (defect !== null) throw new UsageError(`the object's initial state ${defect}`);
};

/** Wraps the call, so that a name such as `read` gives it no meaning here. */
export const opaque = (operation: Operation, object: OwnObject): Operation => {
  const { call, answer } = operation;
  const isRead = guarded(operation, "isRead", () => object.isRead?.(call));
  return {
    ...operation,
    call: { do: isRead === true ? "query" : "update", call },
    answer: answer === undefined ? undefined : sortedJson(answer),
  };
};

/**
 * States and responses are canonical JSON texts: they compare by value, and `apply` gets a fresh
 * copy of the state, which it may change.
 */
export const ownObjectOf = (object: OwnObject): AnyObject => ({
  initial: sortedJson(object.initial as Json),
  apply: (before, operation) => {
    const { line, call: wrapped } = operation;
    const call = wrapped["call"] as Call;
    const effect: unknown = guarded({ line, call }, "apply", () =>
      object.apply(JSON.parse(before as string), call),
    );
    if (effect === null) return null;
    const refuse = (defect: string): never => {
      throw new UsageError(`line ${line}: the object's apply, for ${call.do}, ${defect}`);
    };
    if (!isRecord(effect) || !("state" in effect && "answer" in effect))
      return refuse("must return { state, answer }, or null if the call cannot take effect");
    const [state, answer] = ["state", "answer"].map((name) => {
      const defect = defectOf(effect[name]);
      return defect === null
        ? sortedJson(effect[name] as Json)
        : refuse(`returned ${name === "state" ? "a" : "an"} ${name} that ${defect}`);
    });
    if (wrapped.do === "query" && state !== before) refuse("changes the state despite isRead");
    return { state, answer };
  },
});

const guarded = <T>(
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
    const message = error instanceof Error ? error.message : String(error);
    throw new UsageError(`line ${line}: the object's ${name}, for ${call.do}, threw: ${message}`);
  }
};

const MAX_DEPTH = 200;

/** Explains why JSON would lose part of a value, so that unequal ones look equal; else null. */
const defectOf = (value: unknown, depth = 0): string | null => {
  if (depth > MAX_DEPTH) return `is circular, or nested more than ${MAX_DEPTH} deep`;
  if (value === null || typeof value === "string" || typeof value === "boolean") return null;
  if (Number.isFinite(value)) return null;
  if (!isCompound(value)) return notJson(typeof value === "number" ? String(value) : typeof value);
  const prototype = Object.getPrototypeOf(value);
  const isPlain = prototype === null || Object.getPrototypeOf(prototype) === null;
  if (!isPlain && !Array.isArray(value)) return notJson(`a ${value.constructor.name}`);
  const parts = Array.isArray(value) ? value : Object.values(value);
  return firstFound(parts, (part) => defectOf(part, depth + 1));
};

const notJson = (what: string): string => `is not JSON: it contains ${what}`;
