/** Describes the calls and answers of clients in the steps of a model's trace. */
import { isRecord } from "../../base/values.ts";
import { printShort } from "../../model/schema/truncate.ts";
import type { ClientEvent, Json, Step } from "../../results/trace.ts";

/** Maximum printed length of the arguments of a call, and of an answer. */
const MAX_VALUE = 240;

export const clientTexts = ({ clients = [] }: Step, most = MAX_VALUE): readonly string[] =>
  clients.map(
    (one) => `${eventText(one, most)}${one.expected === undefined ? "" : " (a violation)"}`,
  );

/** `client1's read returns 0`. */
export const eventText = (one: ClientEvent, most = MAX_VALUE): string => {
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
  if (!isNamed(call)) return printShort(call, most);
  const { do: name, ...fields } = call;
  return Object.keys(fields).length === 0 ? name : `${name} ${printShort(fields, most)}`;
};

export const isNamed = (
  call: Json,
): call is { readonly do: string; readonly [field: string]: Json } =>
  isRecord(call) && typeof call["do"] === "string";
