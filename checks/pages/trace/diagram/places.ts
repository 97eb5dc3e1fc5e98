/** Coordinates of the lanes (nodes) and rows (steps) of a sequence diagram. */
import type { Step } from "../../../results/trace.ts";

export interface Places {
  readonly lanes: readonly Lane[];
  /** One row for the initial state, then one for each step. */
  readonly rows: readonly Row[];
  /** The horizontal distance between adjacent nodes in the sequence diagram. */
  readonly gap: number;
  readonly height: number;
}

interface Lane {
  readonly node: string;
  /** The node's name, or its abbreviation. */
  readonly name: string;
  readonly x: number;
  readonly isTraitor: boolean;
}

export interface Row {
  /** The number of the step, counted from 1. The row of the initial state has the number 0. */
  readonly number: number;
  readonly top: number;
  readonly height: number;
  /**
   * The y coordinate of the step's symbol, where the arrows of the messages that it sends start.
   */
  readonly y: number;
  /** The round that begins with this step; null if none does. */
  readonly round: number | null;
  /** The text above the step, where a round or a loop begins; null if none does. */
  readonly heading: string | null;
  readonly step: Step | null;
  /**
   * Whether the step happens before (in Lamport's sense) the violation or goal that ends the trace.
   */
  readonly isPast: boolean;
  /** Whether this is a node's step of a synchronous round in which nothing happens. */
  readonly isIdle: boolean;
}

/** Returns the x coordinate of a node's lane; 0 for a node without a lane. */
export const xOf = (node: string | null, { lanes }: Pick<Places, "lanes">): number =>
  lanes.find((lane) => lane.node === node)?.x ?? 0;
