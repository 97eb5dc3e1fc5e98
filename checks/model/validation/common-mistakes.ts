/** Validators that recognise common mistakes in a model, and say what to write instead. */
import type { Property } from "../../../models/language/protocol.ts";
import { isSchema } from "../../../models/language/schema-tree.ts";
import { UsageError } from "../../base/errors.ts";
import { locateRules } from "../../base/host/host.ts";
import { isRecord } from "../../base/values.ts";
import { KINDS } from "../kinds.ts";
import type { Validator } from "./validators.ts";

export const isModelProperty = (value: unknown): value is Property =>
  isRecord(value) && Object.hasOwn(KINDS, String(value["kind"]));

/** Suggested replacements for nested temporal operators, keyed by `outer inner`. */
const INSTEAD: Readonly<Record<string, string>> = {
  "always always": "write always(observation, predicate)",
  "always eventually": "write infinitelyOften(observation, predicate)",
  "always infinitelyOften": "write infinitelyOften(observation, predicate)",
  "always sometimes": "write alwaysPossible(observation, predicate)",
  "always leadsTo": "write leadsTo(observation, due, goal), which already applies to every state",
  "leadsTo eventually": "write leadsTo(observation, due, goal), with a predicate as the goal",
  "eventually always": "write eventuallyAlways(observation, predicate)",
};

/** Rejects nested properties, such as `always(eventually(...))`. */
export const notNested: Validator = (value, context, part) => {
  const inner = isModelProperty(value) ? Object.values(value).find(isModelProperty) : undefined;
  if (inner === undefined) return;

  const { kind } = value as Property;
  const [place = null] = locateRules(
    Object.values(inner).filter((member) => typeof member === "function"),
  );
  const instead =
    INSTEAD[`${kind} ${inner.kind}`] ?? "write temporal(observation, formula, predicates)";
  throw new UsageError(
    `${place ?? context}: ${part}: ${kind}(${inner.kind}(...)): properties cannot be nested; ${instead}`,
  );
};

/** Rejects a made-up scenario option such as `fair: true`, and explains how fairness is chosen. */
export const notFair: Validator = (value, context, part) => {
  const keys = isRecord(value) ? Object.keys(value) : [];
  const name = keys.find((key) => /fair|strong/i.test(key) && !/^(unfair|stronglyFair$)/.test(key));
  if (name === undefined) return;
  throw new UsageError(
    `${context}: ${part}: unknown part "${name}"; all messages, timers and requests are weakly fair ` +
      "by default, and stronglyFair lists those that are strongly fair",
  );
};

/** Rejects a schema given where the fields of a message, timer or request are expected. */
export const notASchema: Validator = (value, context, part) => {
  if (!isSchema(value)) return;
  throw new UsageError(
    `${context}: ${part}: expected fields, actual a schema; write { value: Value }, without S.Struct`,
  );
};
