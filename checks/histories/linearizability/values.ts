/** Extracts and compares the values that operations write and read. */
import { isCompound, isRecord } from "../../base/values.ts";
import type { Json } from "../../results/trace.ts";
import type { Operation } from "./history.ts";

/** Canonical JSON with sorted keys, so that equal values serialize identically. */
export const sortedJson = (value: Json): string =>
  isCompound(value) ? JSON.stringify(value, withSortedFields) : JSON.stringify(value);

/** Converts a value to a property name. As in JSON objects, `1` and `"1"` give the same name. */
export const keyText = (key: Json): string => (typeof key === "string" ? key : sortedJson(key));

/**
 * Converts a value to a `Map` key, so that equal values get identical keys. This is faster than
 * `sortedJson`, because scalars are mostly used as they are.
 */
export const mapKey = (value: Json): unknown =>
  isCompound(value) || (typeof value === "string" && value.startsWith("\0"))
    ? `\0${sortedJson(value)}`
    : value;

export const withSortedFields = (_: string, part: unknown): unknown =>
  isRecord(part)
    ? Object.fromEntries(
        Object.keys(part)
          .toSorted()
          .map((name) => [name, part[name]]),
      )
    : part;

export const isRead = (name: string): boolean => name === "read" || name === "get";

/** The value that an operation writes, appends or enqueues; undefined if it has none. */
export const writtenBy = ({ call }: Operation): Json | undefined => {
  if (isRead(call.do) || call.do === "dequeue" || call.do === "increment") return undefined;
  return call.do === "compare-and-set" ? call["to"] : call["value"];
};

/** The value that an operation observed if it took effect; undefined if none is known. */
export const valueSeenBy = ({ call, answer }: Operation): Json | undefined => {
  if (call.do === "compare-and-set") {
    if (answer === "absent") return null;
    return answer === false || answer === "mismatch" ? undefined : call["from"];
  }
  return isRead(call.do) || call.do === "dequeue" ? answer : undefined;
};

/** Whether the value that an operation writes depends on the register's previous value. */
export const isRelative = ({ call }: Operation): boolean =>
  call.do === "append" || call.do === "increment";

/** Partitions operations by key. Validation ensures that either all have a key or none has. */
export const byKey = (all: readonly Operation[]): readonly (readonly Operation[])[] => [
  ...Map.groupBy(all, ({ key }) => key ?? "").values(),
];

/**
 * Finds an operation that returned a value that was never written, which no order can explain.
 * @param part the operations on one key of a register, store or queue.
 */
export const findGarbageRead = (
  part: readonly Operation[],
  initial: Json,
): Operation | undefined => {
  if (part.some(isRelative)) return undefined;
  const known = new Set([mapKey(initial), null]);
  for (const operation of part) known.add(mapKey(writtenBy(operation) ?? null));
  return part.find(
    (operation) => operation.end !== null && !known.has(mapKey(valueSeenBy(operation) ?? null)),
  );
};
