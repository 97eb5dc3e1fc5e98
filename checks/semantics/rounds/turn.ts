/** Turns of loyal nodes, as a plain run tells them. */
import type { AnyRule } from "../../model/apply.ts";

/** A message that a node has read, or the silence of a traitor where a message was due. */
export interface Heard {
  readonly from: number;
  readonly envelope: number | null;
  /** The rule that handled it, if one was enabled. */
  readonly rule: NamedRule | null;
  readonly lie: boolean;
  /**
   * The message that a loyal node would have sent instead of this lie; null if it would have sent
   * none.
   */
  readonly truth: number | null;
}

export interface NamedRule {
  readonly name: string;
  readonly rule: AnyRule;
}

/** The turn of a loyal node. */
export interface Turn {
  readonly round: number;
  readonly node: number;
  readonly heard: readonly Heard[];
  /** Its `Round`, if that rule fired. */
  readonly ended: NamedRule | null;
  readonly before: object;
  readonly after: object;
  readonly sends: readonly number[];
}
