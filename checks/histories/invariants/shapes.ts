/** The compound arguments and answers of sets, banks and logs, by their names in messages. */
import { isRecord } from "../../base/values.ts";

type Test = (value: unknown) => boolean;

const mapOf =
  (fits: Test): Test =>
  (value) =>
    isRecord(value) && Object.values(value).every(fits);

const isMessage: Test = (pair) =>
  Array.isArray(pair) && pair.length === 2 && Number.isSafeInteger(pair[0]);

export const SHAPES = {
  list: Array.isArray,
  "whole number": Number.isSafeInteger,
  // A balance of null is an anomaly of the bank, not a mistake in the history.
  "map of balances": mapOf((balance) => balance === null || typeof balance === "number"),
  "map of offsets": mapOf(Number.isSafeInteger),
  "map of [offset, value] lists": mapOf((list) => Array.isArray(list) && list.every(isMessage)),
} satisfies Record<string, Test>;

export type Shape = keyof typeof SHAPES;

export const isShape = (name: string): name is Shape => Object.hasOwn(SHAPES, name);
