/** What each correct node does in a synchronous round, as recorded by the reference interpreter. */
import type { AnyRule } from "../../model/apply.ts";
import type { SignedValue } from "../../model/byzantine/signatures.ts";

/** A message that a node received, or an expected message that a traitor omitted. */
export interface Received {
  readonly from: number;
  readonly envelope: number | null;
  /** The rule that handled the message, if one was enabled. */
  readonly rule: NamedRule | null;
  readonly lie: boolean;
  /**
   * The message that an honest node would have sent instead of this lie; null if it would have sent
   * none.
   */
  readonly truth: number | null;
}

export interface NamedRule {
  readonly name: string;
  readonly rule: AnyRule;
}

/**
 * One loyal node's part of a synchronous round: the messages it receives and sends, and its state
 * change.
 */
export interface Turn {
  readonly round: number;
  readonly node: number;
  readonly heard: readonly Received[];
  /** The node's end-of-round rule (`Round`), if it fired. */
  readonly ended: NamedRule | null;
  readonly before: object;
  readonly after: object;
  readonly sends: readonly number[];
}

/** A turn that has yet to be taken. */
export interface NextTurn extends Pick<Turn, "round" | "node"> {
  /** Whether a rule of a loyal node has fired earlier in the round. */
  readonly anyRuleFired: boolean;
  /** What the node reads if no traitor lies, in the order of delivery. */
  readonly inbox: readonly number[];
  /** The signatures that traitors can use. */
  readonly known: readonly SignedValue[];
}
