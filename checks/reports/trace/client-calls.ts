/** Pairs the client events of a model's trace into calls. */
import type { ClientEvent, Step } from "../../results/trace.ts";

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
export const callsOf = (steps: readonly Step[]): readonly TracedCall[] => {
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
