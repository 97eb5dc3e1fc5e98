/**
 * The input of the "stage", the drawing of one global state (`stage.tsx`). These types do not refer
 * to traces, so the stage can draw any state of a model.
 */
import type { StageHints } from "../../reports/trace/stage/description.ts";
import type { Mark } from "../../reports/trace/stage/marks.ts";
import type { Message } from "../../results/trace.ts";

/** The parts of the drawing that are fixed for a whole trace, so that its layout does not jump. */
export interface Cast extends Pick<StageHints, "enumerations"> {
  /**
   * The nodes in drawing order, anticlockwise from the top. `labels` names the state fields to show
   * for a node, the most important first. `pinned` has those that are never left out, each with the
   * number of rows that it takes.
   */
  readonly nodes: readonly {
    readonly id: string;
    readonly labels: readonly string[];
    readonly pinned?: ReadonlyMap<string, number>;
  }[];
  /**
   * The list-valued field, usually a replicated log, that is drawn as a table with a row for each
   * of `nodes`; null if there is none. `length` is the greatest length that the list reaches.
   */
  readonly logs: {
    readonly label: string;
    readonly nodes: readonly string[];
    readonly length: number;
  } | null;
}

/** One global state as it is drawn, together with what the last step has changed. */
export interface Moment {
  readonly nodes: ReadonlyMap<string, StageNode>;
  readonly messages: readonly StageMessage[];
  readonly partitions: readonly Partition[];
  /** In a trace of the simulator, the variables that the violated property reads. */
  readonly observed: readonly Mark[];
}

export interface StageNode {
  /** The fields of the node's state, prepared for display. */
  readonly marks: readonly Mark[];
  /** The labels of the state fields that the last step has changed. */
  readonly changed: ReadonlySet<string>;
  readonly standing: "up" | "down" | "paused";
  readonly isTraitor: boolean;
  /** Whether the node took part in the last step. */
  readonly isActive: boolean;
  /** Whether the node's state is part of a property's violation. */
  readonly isCulprit: boolean;
  /** The timer, request or fault that occurred at this node in the last step, or null. */
  readonly event: { readonly kind: "timer" | "request" | "fault"; readonly text: string } | null;
}

export interface StageMessage extends Message {
  /** Identifies the message across steps, so that its label is animated and not redrawn. */
  readonly key: string;
  /**
   * - `waiting`: the message was sent in an earlier step, and is still in flight.
   * - `read`: the message was delivered in an earlier step.
   * - `joint`: the arrow is no message, but stands for a step that both nodes take together.
   * - `broken`: the arrow is no message, but stands for a connection that breaks.
   * - Any other status says what happened to the message in the last step.
   */
  readonly status:
    | "waiting"
    | "read"
    | "joint"
    | "broken"
    | "sent"
    | "delivered"
    | "discarded"
    | "lost"
    | "replaced";
  /**
   * Present if the message is a traitor's lie. `truth` is what a loyal node would have sent: null
   * if it would have stayed silent, and absent if that is unknown.
   */
  readonly lie?: { readonly truth?: Pick<Message, "tag" | "payload"> | null };
}

export interface Partition {
  readonly side: readonly string[];
  /** Whether only the messages from `side` are blocked. */
  readonly isOneWay: boolean;
}
