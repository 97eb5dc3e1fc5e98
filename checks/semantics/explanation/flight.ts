import type { Json } from "../../results/trace.ts";

/** The lifetime of one message in a trace, from sending to delivery or loss. */
export interface Flight {
  readonly from: string;
  readonly to: string;
  readonly tag: string;
  readonly payload: Json;
  /**
   * The step that sent the message; 0 if initially in flight; null if sent by a traitor, which
   * takes no steps.
   */
  readonly sent: number | null;
  /**
   * The step that put this copy in flight: the duplication for a duplicate, otherwise the sending
   * step.
   */
  readonly since: number | null;
  /**
   * The step that delivers or removes the message; null if it is still in flight at the end of the
   * trace.
   */
  readonly ended: number | null;
  /**
   * The message's fate. `discarded`: no rule fired. `replaced`: overwritten by a later message, in
   * a network that keeps only the latest. `silence`: the receiver detected that an expected message
   * was not sent.
   */
  readonly fate: "delivered" | "discarded" | "lost" | "replaced" | "silence" | "pending";
  readonly lie: boolean;
  /** Whether this is a redelivery by a `set` network, which keeps delivered messages. */
  readonly again: boolean;
}

/** The origin of a message that no step has sent. */
export const NO_ORIGIN = { sent: null, since: null };
export const PLAIN = { lie: false, again: false };
