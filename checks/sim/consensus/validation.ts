/** Validates what the user's `start` and `status` return. */
import { unknownName } from "../../base/names.ts";
import { describeInput, isListOf, isText } from "../../base/options.ts";
import { isRecord } from "../../base/values.ts";
import type { Incarnation } from "../kernel/interfaces.ts";
import { isObjectPrototype } from "../realms.ts";

const OPERATIONS = [
  "receive",
  "propose",
  "read",
  "status",
  "compact",
  "addMember",
  "removeMember",
  "addLearner",
  "changeMembers",
  "transferLeadership",
];

/** Refuses a misspelt operation, which would go untested. A class may have further members. */
export const validateReplica = (process: Incarnation, replica: object): void => {
  if (typeof replica !== "object" || replica === null)
    process.refuse("`start` must return an object such as { receive, propose, status }");

  const names = isObjectPrototype(Object.getPrototypeOf(replica))
    ? Object.keys(replica)
    : OPERATIONS;
  for (const name of names) {
    if (!OPERATIONS.includes(name))
      process.refuse(`the result of \`start\`: ${unknownName("operation", name, OPERATIONS)}`);
    if (!["function", "undefined"].includes(typeof Reflect.get(replica, name)))
      process.refuse(`the result of \`start\`: ${name} must be a function`);
  }
};

const FIELD_TYPES: Readonly<Record<string, readonly string[]>> = {
  term: ["number", "bigint", "string"],
  isLeader: ["boolean"],
  leader: ["string"],
  votedFor: ["string", "number"],
  voters: ["object"],
  learners: ["object"],
};

/** Says what is wrong with a result of `status`; null if it is valid. */
export const statusProblem = (status: unknown): string | null => {
  if (!isRecord(status) || "then" in status)
    return "expected an object such as { term, isLeader }, and no promise";

  for (const field in status) {
    const value = status[field] ?? null;
    const types = FIELD_TYPES[field];
    if (types === undefined) return unknownName("field", field, Object.keys(FIELD_TYPES));
    if (types.includes("object") && value !== null && !isListOf(value, isText))
      return `${field}: expected a list such as ["n1", "n2"], actual ${describeInput(value)}`;
    if (value !== null && (!types.includes(typeof value) || Number.isNaN(value)))
      return `${field}: expected a ${types.join(" or ")}, actual ${describeInput(value)}`;
  }
  return null;
};
