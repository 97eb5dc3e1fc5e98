/**
 * The trace of a node, which `strategos validate` checks against a model: a line of JSON for each
 * input of its core, in the core's own words.
 */
import type { Addressed, Core, Event, Input, Output, Protocol, Types } from "./core.ts";

/**
 * A line of a trace. Messages, records and requests are as their codecs encode them, but with a
 * digest in place of each payload and each long text. Empty lists are omitted.
 */
export interface TraceLine<T extends Types = Types, View = object> {
  readonly node: number;
  /** Counts the lines of an incarnation, from 1. */
  readonly seq: number;
  readonly input: Input<T> | TraceStart<T>;
  readonly records?: readonly T["record"][];
  readonly later?: readonly T["record"][];
  readonly mark?: number;
  /** What the core sends. A crash may prevent it, unless the `records` so far were fsynced. */
  readonly sends?: readonly (Addressed & { readonly message: T["message"] })[];
  readonly events?: readonly Event<T["result"]>[];
  /** The core's `view()` after the input. */
  readonly view: View;
}

/** The input of an incarnation's first line. */
export interface TraceStart<T extends Types = Types> {
  readonly kind: "start";
  /** The version of the trace's format. */
  readonly version: 1;
  readonly protocol: string;
  readonly cluster?: string | undefined;
  readonly incarnation: number;
  readonly peers: readonly number[];
  /** The records that the node has read from its disk. */
  readonly stored?: readonly T["record"][] | undefined;
}

/** Whether a parsed line begins an incarnation in a trace of this protocol. */
export const startsTraceOf = (protocol: string, line: unknown): boolean => {
  const input = (line as { readonly input?: Partial<TraceStart> } | null)?.input;
  return input?.kind === "start" && input.protocol === protocol;
};

/**
 * Returns the same protocol, whose cores report each input before the host gets its output. A timer,
 * request or flush gets no line if it neither changes the view nor writes, sends or delivers anything.
 *
 * @param write takes a line, with its newline, and the node whose line it is
 * @param cluster the id of the cluster, for the first line
 */
export const traced = <T extends Types, C extends Core<T>>(
  protocol: Protocol<T, C>,
  write: (line: string, node: number) => void,
  cluster?: string,
): Protocol<T, C> => ({
  ...protocol,
  start: (boot) => {
    const { self: node, incarnation, peers } = boot;
    const { core, output: first } = protocol.start(boot);
    let seq = 0;
    let lastView = "";
    const note = (input: TraceLine<T>["input"], output: Output<T>): Output<T> => {
      const view = JSON.stringify(core.view());
      if (view === lastView && isIdle(input, output)) return output;
      lastView = view;
      const line = { node, seq: ++seq, ...encoded(protocol.codecs, input, output) };
      write(`${JSON.stringify(line, abridge).slice(0, -1)},"view":${view}}\n`, node);
      return output;
    };
    const { name } = protocol;
    const stored = unlessEmpty(boot.records.map((entry) => protocol.codecs.record.encode(entry)));
    note({ kind: "start", version: 1, protocol: name, cluster, incarnation, peers, stored }, first);
    const take = core.take.bind(core);
    // The core is changed in place, since a copy would lack its private fields.
    core.take = (input, now) => note(input, take(input, now));
    return { core, output: first };
  },
});

/** The other inputs tell a core something that it may remember without showing it. */
const isIdle = ({ kind }: TraceLine["input"], output: Output): boolean =>
  (kind === "flush" || kind === "timer" || kind === "request") &&
  output.mark === undefined &&
  output.records.length + output.later.length + output.messages.length + output.events.length === 0;

const encoded = <T extends Types>(
  { message, record, request }: Protocol<T>["codecs"],
  input: TraceLine<T>["input"],
  { records, later, mark, messages, events }: Output<T>,
) => ({
  input: {
    ...input,
    ...(input.kind === "message" && { message: message.encode(input.message) }),
    ...(input.kind === "request" && { request: request.encode(input.request) }),
  },
  records: unlessEmpty(records.map((entry) => record.encode(entry))),
  later: unlessEmpty(later.map((entry) => record.encode(entry))),
  mark,
  sends: unlessEmpty(messages.map((sent) => ({ to: sent.to, message: message.encode(sent) }))),
  events: unlessEmpty(events),
});

const unlessEmpty = <Item>(list: readonly Item[]) => (list.length > 0 ? list : undefined);

/** The fields in which the bundled protocols carry what clients write and read. */
const PAYLOADS = new Set(
  "batch chunks command commands data operation query result text".split(" "),
);
const TEXT_LENGTH_MAX = 64;

/** A replacer. Its `value` is no longer bytes if it was a `Buffer`, whose `toJSON` comes first. */
function abridge(this: Readonly<Record<string, unknown>>, key: string, value: unknown): unknown {
  const isPayload = PAYLOADS.has(key);
  if (typeof value === "string")
    return isPayload || (value.length > TEXT_LENGTH_MAX && key !== "cluster")
      ? digestOf(value)
      : value;
  if (this[key] instanceof Uint8Array) return digestOf(this[key]);
  if (typeof value === "bigint") return String(value);
  if (!isPayload || !Array.isArray(value)) return value;
  // The items of a list come with their index as the key.
  return value.map((item: unknown) => (typeof item === "string" ? digestOf(item) : item));
}

/** FNV-1a, which is enough to tell the commands of a run apart. */
const digestOf = (payload: string | Uint8Array): string => {
  let hash = 0x811c_9dc5;
  for (let at = 0; at < payload.length; at++) {
    const unit = typeof payload === "string" ? payload.charCodeAt(at) : payload[at]!;
    hash = Math.imul(hash ^ unit, 0x0100_0193);
  }
  return `#${(hash >>> 0).toString(36)}`;
};
