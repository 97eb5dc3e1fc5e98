/** Lets traces show what recorders tell `linearizable` and `session`, which states do not keep. */
import type { NodeId } from "./protocol-values.ts";

/**
 * The key of a list of client events in the history variable. The checker adds it while it replays
 * a step for a trace; a search never has it. The list is passed on like any other field, so a result
 * that a recorder discards leaves no event.
 */
export const ClientEventsId: unique symbol = Symbol.for("strategos/client-events");

/** `expected` is set at the first event that violates the guarantee, and says what was allowed. */
export type RecordedEvent = { readonly client: NodeId } & (
  | { readonly event: "call"; readonly call: unknown }
  | { readonly event: "answer"; readonly answer: unknown; readonly expected?: unknown }
  | { readonly event: "fail" | "give-up"; readonly expected?: unknown }
  | { readonly event: "read" | "write"; readonly version: number; readonly expected?: number }
);

export const withEvent = <H extends object>(history: H, event: RecordedEvent): H =>
  ClientEventsId in history
    ? { ...history, [ClientEventsId]: [...(history[ClientEventsId] as RecordedEvent[]), event] }
    : history;
