/** Pairs each invocation in a history with its completion. */
import { UsageError } from "../../base/errors.ts";
import { callsOf, isRead } from "../linearizability/calls.ts";
import { inOrder, OBJECTS, type ObjectKind, type Operation } from "../linearizability/history.ts";
import type { CallEvent, Event, Outcome } from "./event.ts";

/**
 * Interpretations of a failed compare-and-set or a read of nil, which Knossos ignores: `observed`
 * (the object held another value, or none) or `skipped` (no information).
 */
export const VAGUE = ["observed", "skipped"] as const;
export type Vague = (typeof VAGUE)[number];

/** The interpretation of each ambiguous response: a failed compare-and-set, a read of nil. */
export interface Taken {
  readonly failedCas: Vague;
  readonly readsOfNil: Vague;
}

interface Open {
  readonly event: CallEvent;
  readonly start: number;
}

export interface Read {
  /** Operations in invocation order, excluding failed and skipped ones. */
  readonly operations: readonly Operation[];
  /** The number of ambiguous responses (failed compare-and-set, read of nil) that were skipped. */
  readonly skipped: number;
}

export const operationsOf = (events: Iterable<Event>, taken: Taken): Read => {
  const open = new Map<string, Open>();
  const operations: Operation[] = [];
  let [at, skipped] = [-1, 0];
  for (const event of events) {
    at++;
    const { client, line, kind } = event;
    const begun = open.get(client);
    if (kind === "call") {
      if (begun !== undefined) throw stillOpen(begun.event, line);
      open.set(client, { event, start: at });
      continue;
    }
    // Jepsen also logs network events as `:info` without an invocation; ignore them.
    if (begun === undefined && kind === "unknown") continue;
    if (begun === undefined)
      throw new UsageError(`${line}: client ${client} has a response without an invocation`);
    open.delete(client);
    const vague = vaguenessOf(begun.event, event);
    if (vague !== null && taken[vague] === "skipped") skipped++;
    else if (vague === "failedCas") operations.push(operation(begun, false, at));
    else if (kind === "answered") operations.push(operation(begun, event.answer, at));
    else if (kind === "unknown") operations.push(operation(begun, undefined, null));
  }
  for (const begun of open.values()) operations.push(operation(begun, undefined, null));
  return { operations: inOrder(operations), skipped };
};

/** Classifies a completion as a failed compare-and-set, a read of nil, or neither (null). */
const vaguenessOf = ({ call }: CallEvent, { kind, answer }: Outcome): keyof Taken | null => {
  if (kind === "failed") return call.do === "compare-and-set" ? "failedCas" : null;
  return kind === "answered" && isRead(call.do) && answer === null ? "readsOfNil" : null;
};

const operation = (
  { event: { client, key, call, line }, start }: Open,
  answer: Operation["answer"],
  end: number | null,
): Operation => ({ client, key, call, answer, start, end, line });

const stillOpen = ({ client, call, line: since }: CallEvent, line: number): UsageError =>
  new UsageError(
    `${line}: client ${client} calls again, but its ${call.do} of line ${since} has no outcome: ` +
      'if it is unknown, record that first ("outcome": "unknown"; for Jepsen, type info)',
  );

/** Infers the object type that supports all operations of a history, or else the first one. */
export const objectOf = (operations: readonly Operation[]): ObjectKind => {
  const withCalls = (some: readonly Operation[]): ObjectKind | undefined =>
    OBJECTS.find((object) => some.every(({ call }) => callsOf(object).includes(call.do)));
  const isKeyed = operations.some(({ key }) => key !== null);
  const usual = isKeyed ? "store" : "register";
  return withCalls(operations) ?? withCalls(operations.slice(0, 1)) ?? usual;
};
