/** The interfaces of the memo tables that synchronous rounds depend on. */

/** Memoises the results of rules, keyed by the ids of node, local state and event. */
export interface Steps {
  /** Returns the id of the step that an event causes, or `NONE` if no rule is enabled. */
  step(node: number, local: number, event: number): number;
  /** Like `step`, but does not memoise that no rule is enabled: the caller caches that. */
  stepUncached(node: number, local: number, event: number): number;
  /** Returns the memoised step, or `NONE`. Never runs the rule. */
  cachedStep(node: number, local: number, event: number): number;
  /** The local state that a step leads to. */
  after(step: number): number;
  sends(step: number): readonly number[];
}

/** Returns the signatures that traitors learn from sends, as pseudo-messages to loyal nodes. */
export interface Learning {
  from(traitors: ReadonlySet<number>, sends: readonly number[]): readonly number[];
}

/** The intern table of one node's (local state, inbox) pairs. */
export interface Cells {
  local(cell: number): number;
  coalition(cell: number): number;
  inbox(cell: number): number;
  envelopesIn(inbox: number): Iterable<number>;
  knownIn(inbox: number): Iterable<number>;
  internInbox(messages: readonly number[], known: readonly number[]): number;
  intern(local: number, inbox: number, up: boolean, coalition: number): number;
}
