/** The values that operations write and find, and when two values are equal. */
import { groupedBy } from "../../base/grouped.ts";
import { isRecord } from "../../base/records.ts";
import type { Json } from "../../results/trace.ts";
import { isRead } from "./calls.ts";
import type { Operation } from "./history.ts";

/** JSON with the fields of records in one order, so that equal values have equal texts. */
export const textOf = (value: Json): string =>
  isCompound(value) ? JSON.stringify(value, withSortedFields) : JSON.stringify(value);

export const isCompound = (value: unknown): value is object =>
  typeof value === "object" && value !== null;

const withSortedFields = (_: string, part: unknown): unknown =>
  isRecord(part)
    ? Object.fromEntries(
        Object.keys(part)
          .toSorted()
          .map((name) => [name, part[name]]),
      )
    : part;

/** The value that an operation writes, appends or enqueues; undefined if it has none. */
export const writtenBy = ({ call }: Operation): Json | undefined => {
  if (isRead(call.do) || call.do === "dequeue") return undefined;
  return call.do === "compare-and-set" ? call["to"] : call["value"];
};

/** The value that an operation has found, if it took effect; undefined if none is known. */
export const observedBy = ({ call, answer }: Operation): Json | undefined => {
  if (call.do === "compare-and-set") return answer === false ? undefined : call["from"];
  return isRead(call.do) || call.do === "dequeue" ? answer : undefined;
};

/** The operations of each key. All operations have a key, or none has (`expectCalls`). */
export const byKey = (all: readonly Operation[]): readonly (readonly Operation[])[] => [
  ...groupedBy(all, ({ key }) => key ?? "").values(),
];

/**
 * An operation that was answered with a value that nobody has written. No order explains it.
 * @param part the operations of one key of a register, a store or a queue.
 */
export const inventedIn = (part: readonly Operation[], initial: Json): Operation | undefined => {
  if (part.some(({ call }) => call.do === "append")) return undefined;
  const known = new Set([textOf(initial), textOf(null)]);
  for (const operation of part) known.add(textOf(writtenBy(operation) ?? null));
  return part.find((one) => one.end !== null && !known.has(textOf(observedBy(one) ?? null)));
};
