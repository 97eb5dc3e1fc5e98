/**
 * Records which fields a function of the model reads, by calling it with proxies as arguments.
 * Explanations use this to name the values behind a disabled rule or a violated invariant.
 */
import { InvalidModel, UsageError } from "../../base/errors.ts";
import { captureCallee } from "../../base/host/host.ts";
import { callModel } from "../../model/apply.ts";
import { watchNamedReads } from "../../model/functions/field-reads.ts";
import { print } from "../../model/schema/print.ts";
import { isPlainObject } from "../../model/schema/shape.ts";
import { visiblePart } from "../../results/hidden-fields.ts";
import { loggedPath } from "./differences.ts";

/**
 * A value whose text is longer than this is too large to show in an explanation, so the reads of
 * its parts are recorded instead.
 */
const MAX_SHOWN_LENGTH = 80;

interface Read {
  /** The name of the argument that contains the value. */
  readonly of: string;
  /** The argument's top-level field that contains the value. */
  readonly field: string;
  readonly path: string;
  readonly value: unknown;
}

export interface WatchedCall {
  /**
   * The function's result. Undefined if it threw, which can happen if it relies on the identity of
   * its arguments.
   */
  readonly result: unknown;
  /**
   * The values that were read, ordered by their last read. Spreading an object does not count as
   * reading its fields.
   */
  readonly reads: readonly Read[];
  /**
   * Returns the source location of the function's last read of a direct field of an argument: of
   * `state.log`, for example, but not of a value nested in that field.
   */
  readonly locate: () => string | null;
}

/**
 * Calls a function and records its reads. The arguments are proxies of the values of `given`, in
 * order, followed by `context`. The keys of `given` name the arguments in the result.
 */
export const watchReads = (
  call: (...given: never[]) => unknown,
  given: Readonly<Record<string, object>>,
  context: object,
): WatchedCall => {
  const reads = new Map<string, Read>();
  let locate: WatchedCall["locate"] = () => null;
  const watch = (value: object, of: string, outer: Read | null): object =>
    watchNamedReads(value, (key, item) => {
      const base = outer?.path ?? of;
      const path = /^\d+$/.test(key) ? `${base}[${key}]` : loggedPath(base, key);
      const read = { of, field: outer?.field ?? key, path, value: item };
      if (outer === null) locate = captureCallee();
      reads.delete(base);
      reads.delete(path);
      reads.set(path, read);
      return isLarge(item) ? watch(item, of, read) : item;
    });

  const watched = Object.entries(given).map(([of, value]) => watch(visiblePart(value), of, null));
  const callWatched = () => call(...([...watched, context] as never[]));
  const result = tryUserCode(() => callModel(callWatched, { rule: "" }));
  return { result, reads: [...reads.values()], locate };
};

const isLarge = (value: unknown): value is object =>
  (Array.isArray(value) && value.length > MAX_SHOWN_LENGTH) ||
  ((Array.isArray(value) || isPlainObject(value)) && print(value).length > MAX_SHOWN_LENGTH);

/** The fields of one argument that were read, the latest first. */
export const fieldsRead = ({ reads }: WatchedCall, name: string): readonly string[] => [
  ...new Set(reads.flatMap(({ of, field }) => (of === name ? [field] : [])).toReversed()),
];

/**
 * Calls user code, and returns undefined if the model or the mapping throws. Explanations call such
 * code on states that it may not expect, and an error there must not hide the verdict.
 */
export const tryUserCode = <T>(call: () => T): T | undefined => {
  try {
    return call();
  } catch (error) {
    if (error instanceof InvalidModel || error instanceof UsageError) return undefined;
    throw error;
  }
};
