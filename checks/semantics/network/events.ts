/**
 * Events encoded as integers: the low bit distinguishes a message from a node's input (timer,
 * request or restart).
 */
export const messageEvent = (envelope: number): number => envelope << 1;
export const inputEvent = (input: number): number => (input << 1) | 1;
/**
 * Encodes the end of a synchronous round as an integer event. It reuses the encoding of timers and
 * requests, which synchronous models do not have.
 */
export const roundEvent = (round: number): number => inputEvent(round);

/** Sentinel returned in place of a transition's id when no rule is enabled. */
export const NONE = -1;
