/** Pairs the client events of a model's trace into calls, and describes them. */
import { isRecord } from "../../base/values.ts";
import { printShort } from "../../model/schema/truncate.ts";
import type { ClientEvent, Json, Step } from "../../results/trace.ts";

/** Maximum printed length of the arguments of a call, and of an answer. */
const MAX_VALUE = 240;

export const clientTexts = ({ clients = [] }: Step, most = MAX_VALUE): readonly string[] =>
  clients.map(
    (one) => `${clientEventText(one, most)}${one.expected === undefined ? "" : " (a violation)"}`,
  );

/** `client1's read returns 0`. */
export const clientEventText = (one: ClientEvent, most = MAX_VALUE): string => {
  const { client, event, answer = null, version } = one;
  const call = one.call === undefined ? "unrecorded call" : callText(one.call, most);
  switch (event) {
    case "call":
      return `${client} invokes ${call}`;
    case "answer":
      return `${client}'s ${call} returns ${printShort(answer, most)}`;
    case "fail":
      return `${client}'s ${call} fails without effect`;
    case "give-up":
      return `${client} gives up its ${call}: it has taken effect, or never will`;
    case "abandon":
      return `${client} abandons its ${call}: it may still take effect`;
    case "read":
    case "write":
      return `${client} ${event}s version ${version}`;
  }
};

/** `write {value: 1}`. The calls of a model's own object may be any values. */
const callText = (call: Json, most: number): string => {
  if (!isNamedCall(call)) return printShort(call, most);
  const { do: name, ...fields } = call;
  return Object.keys(fields).length === 0 ? name : `${name} ${printShort(fields, most)}`;
};

export const isNamedCall = (
  call: Json,
): call is { readonly do: string; readonly [field: string]: Json } =>
  isRecord(call) && typeof call["do"] === "string";

// Pairs the client events of a model's trace into calls.

/** A client's call, from its first event to its last. */
export interface TracedCall {
  readonly client: string;
  /** The numbers of the steps in which it begins and ends; `to` is null if it is still pending. */
  readonly from: number;
  readonly to: number | null;
  /** The same as positions among all events, since a step may have several. */
  readonly start: number;
  readonly end: number | null;
  readonly last: ClientEvent;
}

/** In the order in which they begin. An event without a call, as in a session, is one by itself. */
export const tracedCalls = (steps: readonly Step[]): readonly TracedCall[] => {
  const calls: TracedCall[] = [];
  const pending = new Map<string, number>();
  const events = steps.flatMap(({ clients = [] }, at) =>
    clients.map((last) => ({ last, step: at + 1 })),
  );
  for (const [position, { last, step }] of events.entries()) {
    const { client, event } = last;
    const begun = { client, from: step, start: position };
    const ended = { to: step, end: position, last };
    if (event === "call") {
      pending.set(client, calls.length);
      calls.push({ ...begun, to: null, end: null, last });
    } else if (last.call === undefined) calls.push({ ...begun, ...ended });
    else Object.assign(calls[pending.get(client) ?? -1] ?? {}, ended);
  }
  return calls;
};
