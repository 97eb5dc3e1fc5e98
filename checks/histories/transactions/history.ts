/** Parses Jepsen's list-append transactions: `[["append", "x", 1], ["r", "x", [1]]]`. */
import { UsageError } from "../../base/errors.ts";
import { isRecord } from "../../base/records.ts";
import { pairsOf } from "../pairing.ts";

/** The key of a list, or an element of a list. */
export type Name = number | string;

export type Step =
  | { readonly do: "append"; readonly list: Name; readonly element: Name }
  | { readonly do: "read"; readonly list: Name; readonly elements: readonly Name[] };

export interface Transaction {
  /** The zero-based history index of the transaction's completion, or else of its invocation. */
  readonly operation: number;
  /** `unknown` is Jepsen's `info`: the transaction may or may not have committed. */
  readonly outcome: "committed" | "aborted" | "unknown";
  /** The transaction's appends and reads. Reads are omitted unless it committed. */
  readonly steps: readonly Step[];
  /** The history index of the invocation; null if the history records only completions. */
  readonly start: number | null;
}

type Event = {
  readonly client: unknown;
  /** The zero-based history index, which also counts skipped operations. */
  readonly operation: number;
  readonly value: unknown;
} & ({ readonly kind: "call" } | { readonly kind: Transaction["outcome"] });

/**
 * Pairs invocations with completions. Each has the fields `type` (`invoke`, `ok`, `fail` or
 * `info`), `process`, `f` and `value`. Operations whose `f` is not `txn`, such as faults, are
 * skipped. The outcome of a transaction without a completion is unknown.
 * @throws UsageError that names the invalid operation
 */
export const transactionsOf = (operations: readonly unknown[]): readonly Transaction[] =>
  Array.from(pairsOf(eventsOf(operations)), ({ invoked, completed }) => {
    const { operation, value } = (completed ?? invoked).event;
    const outcome = completed?.event.kind ?? "unknown";
    const isCommitted = outcome === "committed";
    const written = isCommitted ? value : (value ?? invoked?.event.value);
    const steps = stepsOf(written, operation, isCommitted);
    return { operation, outcome, steps, start: invoked?.event.operation ?? null };
  });

function* eventsOf(operations: readonly unknown[]): Generator<Event> {
  for (let at = 0; at < operations.length; at++) {
    const operation = operations[at];
    if (!isRecord(operation)) throw syntaxError(at, "a map", operation);
    const { type, process, f, value } = operation;
    if ((f ?? "txn") !== "txn") continue;
    const kind = KINDS.get(type);
    if (kind === undefined) throw syntaxError(at, "type invoke, ok, fail or info", type);
    yield { client: process, kind, operation: at, value };
  }
}

const KINDS: ReadonlyMap<unknown, Event["kind"]> = new Map([
  ["invoke", "call"],
  ["ok", "committed"],
  ["fail", "aborted"],
  ["info", "unknown"],
]);

const stepsOf = (value: unknown, at: number, isCommitted: boolean): readonly Step[] => {
  if (!Array.isArray(value)) throw syntaxError(at, "a list of appends and reads", value);
  return value.flatMap((step: unknown): readonly Step[] => {
    const [name, list, written] = Array.isArray(step) ? (step as readonly unknown[]) : [];
    if (name === "append") return [{ do: "append", list: nameOf(list), element: nameOf(written) }];
    // Databases return null for an empty list that has no row yet.
    const elements = written ?? [];
    if ((name !== "r" && name !== "read") || !Array.isArray(elements))
      throw syntaxError(at, `["append", LIST, ELEMENT] or ["r", LIST, ELEMENTS]`, step);
    return isCommitted ? [{ do: "read", list: nameOf(list), elements: elements.map(nameOf) }] : [];
  });
};

const nameOf = (value: unknown): Name =>
  typeof value === "number" || typeof value === "string" ? value : textOf(value);

const textOf = (value: unknown): string =>
  JSON.stringify(value, (_, part: unknown) => (typeof part === "bigint" ? String(part) : part)) ??
  "nothing";

const syntaxError = (at: number, expected: string, actual: unknown): UsageError =>
  new UsageError(`operation ${at}: expected ${expected}; actual ${textOf(actual)}`);
