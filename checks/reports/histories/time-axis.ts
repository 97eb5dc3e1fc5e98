/** Places calls on a time axis, for the terminal and for pages. */
import type { Operation } from "../../histories/linearizability/history.ts";
import { print } from "../../model/schema/print.ts";
import { sanitize } from "../text/terminal.ts";

export interface TimeAxis {
  /** Client names, in the order of their first calls. */
  readonly clients: readonly string[];
  /** The calls to draw, in invocation order. */
  readonly calls: readonly PlacedCall[];
  /** Number of positions on the time axis: one for each invocation and response, plus the end. */
  readonly moments: number;
}

export interface PlacedCall {
  readonly client: string;
  /** Label of the call: `write 3`, `read: 3`, or `[x] get: 3` if there are several keys. */
  readonly text: string;
  /** Line of the invocation in the history file. */
  readonly line: number;
  /**
   * Axis positions of invocation and response. A pending call lasts until the client's next call.
   */
  readonly from: number;
  readonly to: number;
  readonly hasResponse: boolean;
}

/**
 * Maximum number of client calls to draw. A consistency violation may involve thousands, such as
 * all adds to a counter.
 */
export const MAX_DRAWN_CALLS = 40;

/** @param conflict the calls that cannot be ordered, in invocation order. */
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
      client: sanitize(client),
      text: hasKeys ? `[${print(key)}] ${callText(operation)}` : callText(operation),
      line,
      from: moments.indexOf(start),
      to: until === undefined ? moments.length : moments.indexOf(until),
      hasResponse: end !== null,
    };
  });
  const clients = [...new Set(calls.map(({ client }) => client))];
  return { clients, calls, moments: moments.length + 1 };
};

/**
 * Selects which calls of a consistency violation to draw: the last ones. Up to half of the maximum
 * is reserved for reads, however early.
 */
const drawnOf = (conflict: readonly Operation[]): readonly Operation[] => {
  const reads = conflict.filter(({ call }) => READ_OPERATIONS.has(call.do));
  const drawn = new Set(reads.slice(-MAX_DRAWN_CALLS / 2));
  for (const operation of conflict.toReversed())
    if (drawn.size < MAX_DRAWN_CALLS) drawn.add(operation);
  return conflict.filter((operation) => drawn.has(operation));
};

/** Formats a call with its response. A bare acknowledgement, as for a write, is omitted. */
const callText = ({ call: { do: name, ...fields }, answer }: Operation): string => {
  const values = Object.values(fields).map(print);
  const call =
    `${sanitize(name)} ${values.join(name === "compare-and-set" ? " -> " : " ")}`.trimEnd();
  const isBareAck = answer === undefined || (answer === null && !READ_OPERATIONS.has(name));
  return isBareAck ? call : `${call}: ${print(answer)}`;
};

/** Operations that return a value, so that a null response is meaningful. */
const READ_OPERATIONS: ReadonlySet<string> = new Set(["read", "get", "dequeue"]);
