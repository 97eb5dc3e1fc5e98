/** Looks up written values, and the failed calls that tried to write them. */
import type { Json } from "../../results/trace.ts";
import type { CheckHistoryOptions, Operation } from "../linearizability/history.ts";
import { textOf } from "../linearizability/values.ts";

export type Identity = string | number;

/** A key for a `Map` that is equal for equal values. Numbers, the usual case, are not printed. */
export const identityOf = (value: Json): Identity =>
  typeof value === "number" ? value : textOf(value);

export type FailedWriteOf = (key: string | null, value: Json) => Operation | undefined;

export const failedWriteOf = ({ failed = [] }: CheckHistoryOptions): FailedWriteOf => {
  const writes = new Map<string, Operation>();
  for (const operation of failed) {
    const { value } = operation.call;
    if (value !== undefined) writes.set(textOf([operation.key, value]), operation);
  }
  return (key, value) => writes.get(textOf([key, value]));
};
