/** The life of one message in a trace. */
import type { Json } from "../../results/trace.ts";

/** A message from its sending to its end. */
export interface Flight {
  readonly from: string;
  readonly to: string;
  readonly tag: string;
  readonly payload: Json;
  /**
   * The step that sent it; 0: in flight initially. Null: sent by a traitor, which takes no steps.
   */
  readonly sent: number | null;
  /** The step that put it in flight: for a duplicate the duplication, otherwise `sent`. */
  readonly since: number | null;
  /** The step that ends it; null if it is still in flight at the end of the trace. */
  readonly ended: number | null;
  /**
   * `discarded`: no rule fired. `replaced`: by a later message in a `latest` network. `silence`:
   * nothing was sent, and the receiver noticed.
   */
  readonly fate: "delivered" | "discarded" | "lost" | "replaced" | "silence" | "pending";
  readonly lie: boolean;
  /** Whether a `set` network had delivered it before. */
  readonly again: boolean;
}

/** The origin of a message that no step has sent. */
export const NO_ORIGIN = { sent: null, since: null };
export const PLAIN = { lie: false, again: false };
