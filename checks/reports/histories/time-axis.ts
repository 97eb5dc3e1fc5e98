/** Places calls on a time axis, for the terminal and for pages. */
import type { Operation } from "../../histories/linearizability/history.ts";
import { print } from "../../model/schema/print.ts";
import { harmless } from "../text/terminal.ts";

export interface TimeAxis {
  /** In the order of their first calls. */
  readonly clients: readonly string[];
  /** In the order in which they begin. */
  readonly calls: readonly PlacedCall[];
  /** Counts the moments: one for each call and each answer, and the end. */
  readonly moments: number;
}

export interface PlacedCall {
  readonly client: string;
  /** `write 3`, `read: 3`; among calls of several keys, `[x] get: 3`. */
  readonly text: string;
  /** The line of the file on which the call stands. */
  readonly line: number;
  /** Moments of the call and of its answer. Without one, it lasts until the client's next call. */
  readonly from: number;
  readonly to: number;
  readonly isAnswered: boolean;
}

/** The most calls on an axis. A conflict may have thousands, such as all additions to a sum. */
export const MOST_DRAWN = 40;

/** @param conflict in the order of its calls. */
export const timeAxisOf = (conflict: readonly Operation[]): TimeAxis => {
  const operations = drawnOf(conflict);
  const hasKeys = conflict.some(({ key }) => key !== conflict[0]!.key);
  const positions = operations.flatMap(({ start, end }) => (end === null ? [start] : [start, end]));
  const moments = positions.toSorted((a, b) => a - b);
  const calls = operations.map((operation, at): PlacedCall => {
    const { client, key, start, end, line } = operation;
    const next = operations.slice(at + 1).find((later) => later.client === client);
    const until = end ?? next?.start;
    return {
      client: harmless(client),
      text: hasKeys ? `[${print(key)}] ${callText(operation)}` : callText(operation),
      line,
      from: moments.indexOf(start),
      to: until === undefined ? moments.length : moments.indexOf(until),
      isAnswered: end !== null,
    };
  });
  const clients = [...new Set(calls.map(({ client }) => client))];
  return { clients, calls, moments: moments.length + 1 };
};

/** The last calls of a conflict. Up to half are those that ask for a value, however early. */
const drawnOf = (conflict: readonly Operation[]): readonly Operation[] => {
  const asking = conflict.filter(({ call }) => ASKING.has(call.do));
  const drawn = new Set(asking.slice(-MOST_DRAWN / 2));
  for (const operation of conflict.toReversed()) if (drawn.size < MOST_DRAWN) drawn.add(operation);
  return conflict.filter((operation) => drawn.has(operation));
};

/** A call with its answer. Calls that only learn that they are done say nothing of it. */
const callText = ({ call: { do: name, ...fields }, answer }: Operation): string => {
  const values = Object.values(fields).map(print);
  const call =
    `${harmless(name)} ${values.join(name === "compare-and-set" ? " -> " : " ")}`.trimEnd();
  const isMute = answer === undefined || (answer === null && !ASKING.has(name));
  return isMute ? call : `${call}: ${print(answer)}`;
};

/** Calls that ask for a value, which may be null. */
const ASKING: ReadonlySet<string> = new Set(["read", "get", "dequeue"]);
