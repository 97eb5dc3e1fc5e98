/** Says in plain words what is wrong with a common mistake in a model, and what to write instead. */
import * as language from "../../models/language/protocol.ts";
import type { DefectAdvice, DefectLocation, OutsideSchema } from "../base/errors.ts";
import { misspelt } from "../base/names.ts";
import { listed } from "../base/text.ts";
import { isRecord } from "../base/values.ts";
import { isModelPart } from "./model-part.ts";

export const asyncAdvice = ({ rule }: DefectLocation): DefectAdvice => ({
  summary: `${rule} is asynchronous`,
  remedy: /^(?!initial\.)\w+\.\w+$/.test(rule)
    ? "remove async and await; to wait for something, send a message, and give the reply a rule"
    : "remove async and await",
});

/** @param field the path of the field that was written, such as `state.acked`. */
export const mutationAdvice = ({ rule }: DefectLocation, field?: string): DefectAdvice => {
  const [, name] = /^state\.(\w+)/.exec(field ?? "") ?? [];
  return {
    summary: `${rule} mutates ${field ?? "its input"}`,
    remedy:
      name === undefined
        ? "leave the arguments unchanged, and change a copy, as in [...list, item] or { ...record, name: value }"
        : `return a changed copy, as in become({ ...node, ${name}: ... })`,
  };
};

/** For a function that has returned something other than `become(...)`. */
export const resultAdvice = (place: DefectLocation, result: unknown): DefectAdvice => {
  if (isModelPart(place.rule, "initial")) return INITIAL_ADVICE;
  if (!isRecord(result))
    return { remedy: "return become(...) on every path, or null if the rule declines the event" };
  return {
    remedy:
      "to" in result && "tag" in result
        ? "put the message after the state, as in become(node, to(...))"
        : "wrap the new state in become, as in become({ ...node, ... })",
  };
};

/** For a function that has thrown an error of JavaScript with this text. */
export const thrownAdvice = (text: string): DefectAdvice => {
  const [, name] = /^(\w+) is not defined$/.exec(text) ?? [];
  if (name !== undefined)
    return {
      remedy:
        name in language
          ? `add ${name} to the imports from "strategos/model"`
          : `declare or import ${name}`,
    };
  return /^Cannot (?:read|destructure) .*(?:undefined|null)/.test(text)
    ? { remedy: "correct the name or index that gives no value there, or test for that case first" }
    : {};
};

export const INITIAL_ADVICE: DefectAdvice = {
  remedy: "return a list of the possible first states, as in () => [become({ ... })]",
};

/** For a message that its receiver does not declare. @param tags those that `role` receives. */
export const tagAdvice = (
  { rule }: DefectLocation,
  tag: string,
  role: string,
  tags: readonly string[],
): DefectAdvice => {
  const meant = misspelt(tag, tags);
  const known = tags.length === 0 ? "another receiver" : listed(tags, "or");
  return {
    summary: `${rule} sends ${tag}, which the role ${role} does not receive`,
    remedy: `send ${meant ?? known} instead, or add ${tag} to the receives of ${role}${meant === null || tags.length === 1 ? "" : `, which are ${listed(tags)}`}`,
  };
};

export const receiverAdvice = (
  { rule }: DefectLocation,
  tag: string,
  id: string,
): DefectAdvice => ({
  summary: `${rule} sends ${tag} to ${id}, which is no node`,
  remedy: "take the receiver from the event's from, or from the context's nodes or peers",
});

/**
 * @param what the value that does not fit: `state`, `sends[0]` or the like.
 * @param tag the message, if the value is its payload.
 */
export const schemaAdvice = (
  { rule }: DefectLocation,
  { path, expected, actual }: OutsideSchema,
  what: string,
  tag?: string,
): DefectAdvice => {
  const value =
    tag === undefined
      ? `the ${what === "state" ? what : "value"} that ${rule} returns`
      : `the ${tag} that ${rule} sends`;
  if (path !== "" && actual === "undefined")
    return {
      summary: `${value} has no field ${path}`,
      remedy: missingFieldRemedy(rule, path, what, tag),
    };

  const [, fields] = /^no field(?: but (.*))?$/.exec(expected) ?? [null, null];
  if (fields !== null)
    return {
      summary: `${value} has an unknown field ${path}`,
      remedy: `${fields === undefined ? "remove it" : `use only the fields ${fields}`}, or add ${path} to the schema`,
    };

  return {
    summary: `${value} is outside its schema: ${path === "" ? "it" : path} is ${actual}, but must be ${expected}`,
    remedy: `correct that value, or widen the schema${path === "" ? "" : ` of ${path}`} if the value can occur`,
  };
};

const missingFieldRemedy = (rule: string, path: string, what: string, tag?: string): string => {
  const isOutermost = /^\w+$/.test(path);
  if (isOutermost && tag !== undefined)
    return `give the message all its fields, as in to(..., "${tag}", { ${path}: ... })`;
  if (isOutermost && what === "state" && !isModelPart(rule, "initial"))
    return `return the whole state, as in become({ ...node, ... }), with a value for ${path}`;
  return `give ${path} a value`;
};
