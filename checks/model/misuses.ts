/** Validators that reject common errors in a model and suggest what to write instead. */
import { Schema as S } from "@effect/schema";
import type { Property } from "../../models/language/protocol.ts";
import { UsageError } from "../base/errors.ts";
import { locateRules } from "../base/host/host.ts";
import { isRecord } from "../base/values.ts";
import { KINDS } from "./kinds.ts";
import type { Validator } from "./validators.ts";

const isProperty = (value: unknown): value is Property =>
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
export const notNested: Validator = (value, of, part) => {
  const inner = isProperty(value) ? Object.values(value).find(isProperty) : undefined;
  if (inner === undefined) return;
  const { kind } = value as Property;
  const [place = null] = locateRules(Object.values(inner).filter((it) => typeof it === "function"));
  const instead =
    INSTEAD[`${kind} ${inner.kind}`] ?? `write one of ${Object.keys(KINDS).join(", ")}`;
  throw new UsageError(
    `${place ?? of}: ${part}: ${kind}(${inner.kind}(...)): properties cannot be nested; ${instead}`,
  );
};

/** Rejects an unknown scenario option that requests fairness, and names the ways to get it. */
export const notFair: Validator = (value, of, part) => {
  const names = isRecord(value) ? Object.keys(value) : [];
  const name = names.find(
    (one) => /fair|strong/i.test(one) && !/^(unfair|stronglyFair$)/.test(one),
  );
  if (name === undefined) return;
  throw new UsageError(
    `${of}: ${part}: unknown part "${name}"; all messages, timers and requests are weakly fair ` +
      "by default, and stronglyFair lists those that are strongly fair",
  );
};

/** Rejects a schema given where the fields of a message, timer or request are expected. */
export const notASchema: Validator = (value, of, part) => {
  if (!S.isSchema(value)) return;
  throw new UsageError(
    `${of}: ${part}: expected fields, actual a schema; write { value: Value }, without S.Struct`,
  );
};
