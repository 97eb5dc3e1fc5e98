/** The parts of an exploration's tables that rounds depend on. */

/** The step memo: results of rules, by intern id. */
export interface Steps {
  /** The id of the step that an event leads to, or `NONE` if no rule is enabled. */
  step(node: number, local: number, event: number): number;
  /** Answers like `step`, but does not cache that no rule is enabled: the caller does. */
  stepUncached(node: number, local: number, event: number): number;
  /** The local state that a step leads to. */
  after(step: number): number;
  sends(step: number): readonly number[];
}

/** Finds what traitors learn from the sends of a turn, as pseudo-messages to loyal nodes. */
export interface Learning {
  from(traitors: ReadonlySet<number>, sends: readonly number[]): readonly number[];
}

/** The cells of one node, by intern id. */
export interface Cells {
  local(cell: number): number;
  coalition(cell: number): number;
  inbox(cell: number): number;
  envelopesIn(inbox: number): Iterable<number>;
  knownIn(inbox: number): Iterable<number>;
  internInbox(messages: readonly number[], known: readonly number[]): number;
  intern(local: number, inbox: number, up: boolean, coalition: number): number;
}
