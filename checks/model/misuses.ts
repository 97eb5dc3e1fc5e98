/** Validators that refuse common mistakes in a model, and say what to write instead. */
import { Schema as S } from "@effect/schema";
import type { Property } from "../../models/language/protocol.ts";
import { UsageError } from "../base/errors.ts";
import { isRecord } from "../base/records.ts";
import { locateRules } from "../base/host/locate.ts";
import type { Form } from "./forms.ts";
import { KINDS } from "./kinds.ts";

const isProperty = (value: unknown): value is Property =>
  isRecord(value) && Object.hasOwn(KINDS, String(value["kind"]));

/** The kind that says what two nested ones would, by `outer inner`. */
const INSTEAD: Readonly<Record<string, string>> = {
  "always always": "write always(observation, predicate)",
  "always eventually": "write infinitelyOften(observation, predicate)",
  "always infinitelyOften": "write infinitelyOften(observation, predicate)",
  "always sometimes": "write alwaysPossible(observation, predicate)",
  "always leadsTo": "write leadsTo(observation, due, goal), which is about every state already",
  "leadsTo eventually": "write leadsTo(observation, due, goal), with a predicate as the goal",
  "eventually always": "where all runs end, atQuiescence(observation, predicate) says it",
};

/** Refuses a property as the argument of another one, as in `always(eventually(...))`. */
export const notNested: Form = (value, of, part) => {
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

/** Refuses a part of a scenario that asks for fairness, which is the default. */
export const notFair: Form = (value, of, part) => {
  const names = isRecord(value) ? Object.keys(value) : [];
  const name = names.find((one) => /fair/i.test(one) && !/^unfair/i.test(one));
  if (name === undefined) return;
  throw new UsageError(
    `${of}: ${part}: unknown part "${name}"; leave it out: all messages, timers and requests are ` +
      "weakly fair by default, and there is no strong fairness",
  );
};

/** Refuses a schema in place of the fields of a message, a timer or a request. */
export const notASchema: Form = (value, of, part) => {
  if (!S.isSchema(value)) return;
  throw new UsageError(
    `${of}: ${part}: expected fields, actual a schema; write { value: Value }, without S.Struct`,
  );
};
