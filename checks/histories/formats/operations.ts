/** Joins each call of a history with its outcome. */
import { UsageError } from "../../base/errors.ts";
import { callsOf, isRead } from "../linearizability/calls.ts";
import { inOrder, OBJECTS, type ObjectKind, type Operation } from "../linearizability/history.ts";
import type { CallEvent, Event, Outcome } from "./event.ts";

/**
 * Says how to take answers that Knossos lets pass, a failed compare-and-set and a read of nil: the
 * object had another value, or none (`observed`), or they say nothing (`skipped`).
 */
export const VAGUE = ["observed", "skipped"] as const;
export type Vague = (typeof VAGUE)[number];

/** Says how to take each kind of vague answer. */
export interface Taken {
  readonly failedCas: Vague;
  readonly readsOfNil: Vague;
}

interface Open {
  readonly event: CallEvent;
  readonly start: number;
}

export interface Read {
  /** In the order of their calls, without those that did not happen or say nothing. */
  readonly operations: readonly Operation[];
  /** Counts the vague answers that were skipped. */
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
    // Jepsen's logs also say what happens to the network: without a call.
    if (begun === undefined && kind === "unknown") continue;
    if (begun === undefined)
      throw new UsageError(`${line}: client ${client} has an answer, but has called nothing`);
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

/** The kind of vague answer that an outcome is; null if it is none. */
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
      'if nobody knows it, say so before ("outcome": "unknown"; for Jepsen, type info)',
  );

/** The object that has the calls of a history, or at least the first of them. */
export const objectOf = (operations: readonly Operation[]): ObjectKind => {
  const withCalls = (some: readonly Operation[]): ObjectKind | undefined =>
    OBJECTS.find((object) => some.every(({ call }) => callsOf(object).includes(call.do)));
  const isKeyed = operations.some(({ key }) => key !== null);
  const usual = isKeyed ? "store" : "register";
  return withCalls(operations) ?? withCalls(operations.slice(0, 1)) ?? usual;
};
