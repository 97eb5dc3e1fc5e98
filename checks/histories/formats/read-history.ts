/** Reads a history as the operations that `checkHistory` takes. */
import type { ObjectKind, Operation, OwnObject } from "../linearizability/history.ts";
import type { Ignored } from "./event.ts";
import { adaptTo, objectOf } from "./infer-object.ts";
import { type AmbiguityPolicy, operationsOf } from "./operations.ts";
import { readEvents } from "./read-events.ts";

export interface ReadHistoryOptions extends AmbiguityPolicy {
  /** Default: inferred from the calls. */
  readonly object?: ObjectKind | OwnObject;
}

export interface History {
  /** In invocation order, excluding failed and skipped ones. */
  readonly operations: readonly Operation[];
  readonly object: ObjectKind | OwnObject;
  /** The calls that did not take effect. */
  readonly failed: readonly Operation[];
  /** The number of ambiguous responses (failed compare-and-set, read of nil) that were skipped. */
  readonly skipped: number;
  /** What else is not among the operations, such as `{ "nemesis event": 4 }`. */
  readonly ignored: Ignored;
  /** Guesses that the verdict depends on, such as an order by time. */
  readonly warnings: readonly string[];
}

/**
 * Parses a history in any format of docs/HISTORIES.md. To check it, call
 * `checkHistory(history.operations, history)`.
 * @param text the history, or a function that yields it in chunks; it may be called several times.
 * @throws UsageError prefixed with the line number
 */
export const readHistory = (
  text: string | (() => Iterable<string>),
  options: ReadHistoryOptions = {},
): History => {
  const chunks = typeof text === "string" ? () => [text.replace(/^\u{feff}/u, "")] : text;
  const purpose = typeof options.object === "object" ? "own" : "built-in";
  const read = readEvents(chunks, purpose, (events) => operationsOf(events, options));
  const { operations, failed, skipped, strays } = read.result;
  const { object = objectOf(failed.length === 0 ? operations : [...operations, ...failed]) } =
    options;
  if (typeof object === "string") for (const some of [operations, failed]) adaptTo(object, some);
  const ignored = {
    ...(failed.length > 0 && { "failed call": failed.length }),
    ...(strays > 0 && { "unpaired outcome": strays }),
    ...read.ignored,
  };
  return { operations, object, failed, skipped, ignored, warnings: read.warnings };
};
