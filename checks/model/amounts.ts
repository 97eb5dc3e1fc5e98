/** Validates the numbers and names in a scenario. Errors give the path of the invalid value. */
import { UsageError } from "../base/errors.ts";
import { unknownName } from "../base/names.ts";
import { print } from "./schema/print.ts";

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
  if (Array.isArray(value) && value.every((name) => typeof name === "string")) return;
  throw new UsageError(`${where}: expected a list of names, actual ${print(value)}`);
};

/**
 * Rejects the first name that is not the name of a node.
 * @param hint appended to the message, to explain why a node may be missing.
 * @throws UsageError
 */
export const expectNodes = (
  where: string,
  given: readonly string[],
  nodes: readonly string[],
  hint = "",
): void => {
  const unknown = given.find((name) => !nodes.includes(name));
  if (unknown !== undefined)
    throw new UsageError(`${where}: ${unknownName("node", unknown, nodes)}${hint}`);
};

/** The union of the keys of several records. */
export const namesOf = (tables: readonly (object | undefined)[]): readonly string[] => [
  ...new Set(tables.flatMap((table) => Object.keys(table ?? {}))),
];
