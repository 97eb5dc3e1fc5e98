/** A format-independent history event: an invocation or a completion. */
import type { Json } from "../../results/trace.ts";
import type { Operation } from "../linearizability/history.ts";

export type Event = Invocation | Completion;

export interface Invocation extends Pick<Operation, "client" | "key" | "call" | "line"> {
  readonly kind: "call";
}

export interface Completion extends Pick<Operation, "client" | "line"> {
  /** Jepsen's `ok`, `fail` (did not take effect) and `info` (may take effect at any time). */
  readonly kind: "answered" | "failed" | "unknown";
  /** The operation's return value; null if it did not succeed or returns nothing. */
  readonly answer: Json;
}
