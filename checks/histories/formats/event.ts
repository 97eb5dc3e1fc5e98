/** Events of a history, whatever its format: a client calls, or learns the outcome. */
import type { Json } from "../../results/trace.ts";
import type { Operation } from "../linearizability/history.ts";

export type Event = CallEvent | Outcome;

export interface CallEvent extends Pick<Operation, "client" | "key" | "call" | "line"> {
  readonly kind: "call";
}

export interface Outcome extends Pick<Operation, "client" | "line"> {
  /** `failed`: the call did not take effect. `unknown`: nobody knows whether it did, or will. */
  readonly kind: "answered" | "failed" | "unknown";
  /** Null unless `answered`, and if the client only learns that the call is done. */
  readonly answer: Json;
}
