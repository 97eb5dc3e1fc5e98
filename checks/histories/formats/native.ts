/**
 * Reads the native JSON history format, whose fields are those of `Operation`:
 *
 *     {"client": "ann", "do": "write", "value": 3}
 *     {"client": "ann", "answer": null}
 *
 * Instead of `answer`, a completion may have `"outcome": "failed"` (the call did not take effect)
 * or `"outcome": "unknown"`.
 */
import { UsageError } from "../../base/errors.ts";
import { briefly, keyOf, nameOf, type Entry } from "./entry.ts";
import type { Call } from "../linearizability/history.ts";
import type { Event } from "./event.ts";

/**
 * Each line of a history has exactly one of these fields: `do` for an invocation, `answer` or
 * `outcome` for a completion.
 */
const EVENT_FIELDS = ["do", "answer", "outcome"] as const;

export const isNative = ({ fields }: Entry): boolean => "client" in fields;

export function* eventsOfNative(entries: Iterable<Entry>): Generator<Event> {
  for (const entry of entries) yield eventOf(entry);
}

const eventOf = (entry: Entry): Event => {
  const { fields, line } = entry;
  const { client: name = null, key = null, answer, outcome } = fields;
  if (name === null) throw unreadable(entry);
  const client = nameOf(name);
  const present = EVENT_FIELDS.filter((name) => fields[name] !== undefined);
  if (present.length > 1)
    throw new UsageError(
      `${line}: expected only one of do, answer and outcome on a line; actual ${present.join(", ")}`,
    );
  if (fields["do"] !== undefined)
    return { client, line, index: line - 1, kind: "call", key: keyOf(key), call: callIn(fields) };
  if (answer !== undefined) return { client, line, index: line - 1, kind: "answered", answer };
  if (outcome === "failed" || outcome === "unknown")
    return { client, line, index: line - 1, kind: outcome, answer: null };
  throw unreadable(entry);
};

const unreadable = ({ written, line }: Entry): UsageError =>
  new UsageError(
    `${line}: expected do, answer, or outcome (failed or unknown) beside client; ` +
      `actual ${briefly(written)}`,
  );

/** The argument fields of a call, in display order. */
const ARGUMENT_FIELDS = ["value", "from", "to", "amount"] as const;

const callIn = (fields: Entry["fields"]): Call => {
  const given = ARGUMENT_FIELDS.flatMap((name) =>
    name in fields ? [[name, fields[name]!] as const] : [],
  );
  return { do: nameOf(fields["do"]!).toLowerCase(), ...Object.fromEntries(given) };
};
