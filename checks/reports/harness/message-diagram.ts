/**
 * Lays out a sequence diagram of the network messages that led to a consistency violation in a test
 * of real nodes. Each participant has a vertical lane, and each message or broadcast a row. If
 * space is short, the most relevant messages and participants are kept. The terminal and the HTML
 * page both draw from this layout.
 */
import { counted, grouped } from "../../base/text.ts";
import type { RankedMessage } from "../../harness/maelstrom/report.ts";
import { print } from "../../model/schema/print.ts";
import type { FaultPeriod } from "../../results/test-report.ts";
import { nodeRanges } from "../render/node-ranges.ts";
import { clockText, faultText, type NamedCall } from "./run-conflict.ts";
import { type AnyRun, escapeAndTruncate } from "./run-summary.ts";

export interface MessageDiagram {
  readonly caption: string;
  /**
   * The labels of the diagram's lanes: clients, then nodes, then services. If there are too many
   * participants, the remaining ones share a last lane, labelled `…`.
   */
  readonly lanes: readonly string[];
  /** The messages and the changes of faults, in chronological order. */
  readonly rows: readonly (MessageRow | FaultRow)[];
}

export interface MessageRow {
  readonly time: number;
  /** The index of the sender's lane. */
  readonly from: number;
  /** An arrow for each receiver: `to` is its lane, and `receivedAt` is null for a lost message. */
  readonly arrows: readonly { readonly to: number; readonly receivedAt: number | null }[];
  /** If this message is the request or response of a call in the violation, that call's label. */
  readonly call: string | null;
  readonly text: string;
}

/** A row of the diagram that marks the start or the end of a fault. */
interface FaultRow {
  readonly time: number;
  readonly fault: string;
}

export interface DiagramLimits {
  readonly lanes: number;
  readonly rows: number;
  /** The maximum number of characters in the text of a row. */
  readonly text: number;
  /**
   * Whether to save space: a broadcast takes one row even if the fields of its messages differ, and
   * a long list is shown as `[12 items]`.
   */
  readonly isCompact: boolean;
}

/** The label of the lane that is shared by all participants without a lane of their own. */
const SHARED_LANE = "…";
const MAX_NAME_LENGTH = 12;
/** The maximum number of fault rows between two message rows; further faults are only counted. */
const MAX_FAULT_ROWS = 4;
/** Messages that one node sends within this many ms can be drawn as one broadcast. */
const BROADCAST_WINDOW_MS = 2;

/** The messages that share a row of the diagram: a single message or a broadcast. Never empty. */
type Burst = readonly RankedMessage[];

/** Lays out the messages recorded for the violating `calls`; null if the run has no messages. */
export const diagramOf = (
  run: AnyRun,
  calls: readonly NamedCall[],
  limits: DiagramLimits,
): MessageDiagram | null => {
  const { messages = [], omitted = 0 } = run;
  if (messages.length === 0) return null;

  const bursts = mostRelevant(burstsOf(messages, limits.isCompact), limits.rows);
  const shown = bursts.flat();
  const { dedicated, others } = lanesOf(run, calls, shown, limits.lanes);
  const laneOf = (name: string): number =>
    dedicated.includes(name) ? dedicated.indexOf(name) : dedicated.length;

  const rows = bursts.map((burst): MessageRow => {
    const { from, sentAt } = burst[0]!;
    const isShared = [from, ...burst.map(({ to }) => to)].some((name) => !dedicated.includes(name));
    const route = isShared ? `${routeText(burst)}: ` : "";
    return {
      time: sentAt,
      from: laneOf(from),
      arrows: burst.map(({ to, receivedAt }) => ({ to: laneOf(to), receivedAt })),
      call: calls.findLast((call) => isPartOf(call, burst[0]!))?.name ?? null,
      text: escapeAndTruncate(route + bodyText(burst, limits.isCompact), limits.text),
    };
  });

  const names = dedicated.map((name) => escapeAndTruncate(name, MAX_NAME_LENGTH));
  const total = omitted + messages.length;
  return {
    caption: [
      `${counted(shown.length, "message")} behind the conflict` +
        (total > shown.length ? `, of ${grouped(total)} in messages.jsonl for that time` : ""),
      ...(shown.some(({ receivedAt }) => receivedAt === null) ? ["× marks a lost one"] : []),
      ...(others.length > 0
        ? [`the lane ${SHARED_LANE} is ${escapeAndTruncate(nodeRanges(others), 200)}`]
        : []),
    ].join("; "),
    lanes: others.length > 0 ? [...names, SHARED_LANE] : names,
    rows: withFaults(rows, run.report.faults),
  };
};

/**
 * Whether a message is the request or the response of a client's call. If the call timed out, all
 * later messages from or to the client belong to it, since a client makes no further call after a
 * timeout.
 */
const isPartOf = (call: NamedCall, { from, to, sentAt }: RankedMessage): boolean =>
  (from === call.client || to === call.client) &&
  sentAt >= call.invokedAt &&
  (call.completion?.outcome === "unknown" || sentAt <= (call.completedAt ?? Infinity));

/** Groups the equal messages that a node sends to several others at once. */
const burstsOf = (messages: readonly RankedMessage[], isCompact: boolean): readonly Burst[] => {
  const contentOf = (message: RankedMessage): string =>
    isCompact ? print(message.body["type"]) : bodyText([message], false);
  const bursts: RankedMessage[][] = [];
  const latest = new Map<string, RankedMessage[]>();
  for (const message of messages) {
    const { from, to, body, sentAt } = message;
    const burst = latest.get(from);
    const joins = (other: RankedMessage): boolean =>
      other.to !== to &&
      sentAt - other.sentAt <= BROADCAST_WINDOW_MS &&
      contentOf(other) === contentOf(message);
    if (body["in_reply_to"] === undefined && burst?.every(joins)) burst.push(message);
    else {
      const newBurst = [message];
      bursts.push(newBurst);
      latest.set(from, newBurst);
    }
  }
  return bursts;
};

const mostRelevant = (bursts: readonly Burst[], limit: number): readonly Burst[] => {
  const relevanceOf = (burst: Burst): number =>
    Math.max(...burst.map((message) => message.relevance));
  const ranked = bursts.toSorted((a, b) => relevanceOf(b) - relevanceOf(a));
  const kept = new Set(ranked.slice(0, limit));
  return bursts.filter((burst) => kept.has(burst));
};

/**
 * Assigns nodes and clients to the vertical lanes of a sequence diagram. If there are too many, the
 * least important share the last lane. Most important are the nodes that served the calls in the
 * consistency violation, then those calls' clients, then whoever has the most messages.
 */
const lanesOf = (run: AnyRun, calls: readonly NamedCall[], messages: Burst, limit: number) => {
  const uses = Map.groupBy(
    messages.flatMap(({ from, to }) => [from, to]),
    (name) => name,
  );
  const nodes = new Set(calls.map(({ node }) => node));
  const clients = new Set(calls.map(({ client }) => client));
  const rankOf = (name: string): number => (nodes.has(name) ? 0 : clients.has(name) ? 1 : 2);
  const ranked = [...uses.keys()].toSorted(
    (a, b) => rankOf(a) - rankOf(b) || uses.get(b)!.length - uses.get(a)!.length,
  );

  // From left to right: clients (c1, c2, ...), nodes, services. Shorter names come first, so that
  // n2 precedes n10.
  const kindOf = (name: string): number =>
    run.report.bounds.nodes.includes(name) ? 1 : /^c\d+$/.test(name) ? 0 : 2;
  const inOrder = (names: readonly string[]): readonly string[] =>
    names.toSorted((a, b) => kindOf(a) - kindOf(b) || a.length - b.length || (a < b ? -1 : 1));

  const count = ranked.length <= limit ? limit : limit - 1;
  return { dedicated: inOrder(ranked.slice(0, count)), others: inOrder(ranked.slice(count)) };
};

/**
 * Names a message's sender and receivers in text. A row needs this if an arrow touches the lane
 * that several participants share. `n5 → n21, n22 × n23` means that the message to n23 was lost.
 */
const routeText = (burst: Burst): string => {
  const ends = Map.groupBy(burst, ({ receivedAt }) => (receivedAt === null ? "×" : "→"));
  const parts = [...ends].map(
    ([mark, group]) => `${mark} ${nodeRanges(group.map(({ to }) => to))}`,
  );
  return [burst[0]!.from, ...parts].join(" ");
};

/** The fields of a Maelstrom message body that are not listed as its payload. */
const ROUTING_FIELDS = new Set(["type", "msg_id", "in_reply_to"]);

/**
 * A message field with more characters than this is moved to the end of the row or abbreviated, so
 * that the short fields stay visible when the row is truncated.
 */
const LONG_FIELD = 24;

/**
 * Formats the type and fields of the messages in one row of the diagram. If the row is a broadcast
 * whose messages differ in a field, that field's value is shown as `(varies)`.
 */
const bodyText = ([first, ...rest]: Burst, isCompact: boolean): string => {
  const { body } = first!;
  const type = print(body["type"] ?? null);
  const names = Object.keys(body).filter((name) => !ROUTING_FIELDS.has(name));
  const fields = names.map((name) => {
    const value = body[name];
    // Omit a field's name if it repeats the message type, as the field `txn` of `txn_ok` does.
    const label = type.replace(/_ok$/, "") === name ? "" : `${print(name)} `;
    const text = print(value);
    if (rest.some((other) => print(other.body[name]) !== text))
      return { rank: 1, text: `${label}(varies)` };
    if (text.length <= LONG_FIELD) return { rank: 0, text: `${label}${text}` };
    return isCompact && names.length > 2 && Array.isArray(value)
      ? { rank: -1, text: `${label}[${counted(value.length, "item")}]` }
      : { rank: 1, text: `${label}${text}` };
  });

  const texts = fields.toSorted((a, b) => a.rank - b.rank).map(({ text }) => text);
  return `${type} ${texts.join(", ")}`.trimEnd();
};

/**
 * Inserts a row for each start or end of a fault between the message rows of a sequence diagram,
 * according to its time.
 */
const withFaults = (
  rows: readonly MessageRow[],
  faults: readonly FaultPeriod[],
): MessageDiagram["rows"] =>
  rows.flatMap((row, index) => {
    const since = rows[index - 1]?.time ?? -Infinity;
    const changes = faults.flatMap((fault): FaultRow[] => {
      const { from, to } = fault;
      const [hasBegun, hasEnded] = [from, to].map((time) => since < time && time <= row.time);
      if (!hasBegun) return hasEnded ? [{ time: to, fault: `end of ${faultText(fault)}` }] : [];
      if (!hasEnded) return [{ time: from, fault: faultText(fault) }];
      return index === 0
        ? []
        : [{ time: from, fault: `until ${clockText(to)} s: ${faultText(fault)}` }];
    });

    const surplus = changes.length - MAX_FAULT_ROWS + 1;
    if (surplus < 2) return [...changes, row];
    const rest = { time: changes[1]!.time, fault: counted(surplus, "further fault") };
    return [...changes.toSpliced(1, surplus, rest), row];
  });
