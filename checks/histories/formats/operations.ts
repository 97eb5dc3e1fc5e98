/** Turns the events of a history into the operations that a consistency check takes. */
import { UsageError } from "../../base/errors.ts";
import { invariantObjectOf } from "../invariants/infer.ts";
import { callsOf, isRead } from "../linearizability/validate.ts";
import {
  byInvocation,
  OBJECTS,
  type ObjectKind,
  type Operation,
} from "../linearizability/history.ts";
import type { Invocation, Event, Completion } from "./event.ts";
import { pairsOf, type Indexed } from "../pairing.ts";

/**
 * Interpretations of a failed compare-and-set or a read of nil, which Knossos ignores: `observed`
 * (the object held another value, or none) or `skipped` (no information).
 */
export const INTERPRETATIONS = ["observed", "skipped"] as const;
export type Interpretation = (typeof INTERPRETATIONS)[number];

/** The interpretation of each ambiguous response: a failed compare-and-set, a read of nil. */
export interface AmbiguityPolicy {
  readonly failedCas: Interpretation;
  readonly readsOfNil: Interpretation;
}

export interface ParsedHistory {
  /** Operations in invocation order, excluding failed and skipped ones. */
  readonly operations: readonly Operation[];
  /** The number of ambiguous responses (failed compare-and-set, read of nil) that were skipped. */
  readonly skipped: number;
}

export const operationsOf = (events: Iterable<Event>, policy: AmbiguityPolicy): ParsedHistory => {
  const operations: Operation[] = [];
  let skipped = 0;
  for (const { invoked, completed } of pairsOf(events, rejectOverlap)) {
    if (completed === null || completed.event.kind === "unknown") {
      // Jepsen also logs network events as `:info` without an invocation; ignore them.
      if (invoked !== null) operations.push(operation(invoked, undefined, null));
      continue;
    }
    const { event, at } = completed;
    if (invoked === null)
      throw new UsageError(
        `${event.line}: client ${event.client} has a response without an invocation`,
      );
    const ambiguity = ambiguityOf(invoked.event, event);
    if (ambiguity !== null && policy[ambiguity] === "skipped") skipped++;
    else if (ambiguity === "failedCas") operations.push(operation(invoked, false, at));
    else if (event.kind === "answered") operations.push(operation(invoked, event.answer, at));
  }
  return { operations: byInvocation(operations), skipped };
};

/** Classifies a completion as a failed compare-and-set, a read of nil, or neither (null). */
const ambiguityOf = (
  { call }: Invocation,
  { kind, answer }: Completion,
): keyof AmbiguityPolicy | null => {
  if (kind === "failed") return call.do === "compare-and-set" ? "failedCas" : null;
  return kind === "answered" && isRead(call.do) && answer === null ? "readsOfNil" : null;
};

const operation = (
  { event: { client, key, call, line }, at: start }: Indexed<Invocation>,
  answer: Operation["answer"],
  end: number | null,
): Operation => ({ client, key, call, answer, start, end, line });

const rejectOverlap = ({ client, call, line: since }: Invocation, { line }: Invocation): never => {
  throw new UsageError(
    `${line}: client ${client} calls again, but its ${call.do} of line ${since} has no outcome: ` +
      'if it is unknown, record that first ("outcome": "unknown"; for Jepsen, type info)',
  );
};

/**
 * Infers the object type (register, queue, ...) that supports all operations of a history or,
 * failing that, its first operation.
 */
export const objectOf = (operations: readonly Operation[]): ObjectKind => {
  const withCalls = (some: readonly Operation[]): ObjectKind | undefined =>
    OBJECTS.find((object) => some.every(({ call }) => callsOf(object).includes(call.do)));
  const isKeyed = operations.some(({ key }) => key !== null);
  const usual = isKeyed ? "store" : "register";
  return (
    invariantObjectOf(operations) ??
    withCalls(operations) ??
    withCalls(operations.slice(0, 1)) ??
    usual
  );
};
