/** Lets traces show the client events that `linearizable` and `session` check but do not store. */
import type { Property } from "./protocol-rules.ts";
import type { NodeId } from "./protocol-values.ts";

/**
 * The key under which `linearizable` and `session` list clients' calls and responses in the history
 * variable, so that traces can show them. The checker adds it while it replays a step for a trace;
 * a search never has it. The list is passed on like any other field, so a result that a recorder
 * discards leaves no event.
 * @category Used by the checker
 */
export const ClientEventsId: unique symbol = Symbol.for("strategos/client-events");

/**
 * A client's call, response, read or write, as `linearizable` or `session` records it for a trace.
 * `expected` is set at the first event that violates the guarantee, and says what was allowed.
 * @category Used by the checker
 */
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

/** The key under which the property of `linearizable` or `session` says which events can violate it. */
export const TestedById: unique symbol = Symbol.for("strategos/tested-by");

export type TestedBy =
  /** Responses to calls. Those of a lock return no value. */
  | { readonly returnsValues: boolean }
  /** A client's operation `of`, if it follows its own operation `after`. */
  | { readonly of: "read" | "write"; readonly after: "read" | "write" };

/** JSON and digests skip a symbol, and copies of the property keep it. */
export const testedBy = (events: TestedBy, property: Property): Property =>
  Object.assign({ [TestedById]: events }, property);
