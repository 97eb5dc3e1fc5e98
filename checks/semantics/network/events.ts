/**
 * Events encoded as integers: the low bit distinguishes a message from a node's input (timer,
 * request or restart).
 */
export const messageEvent = (envelope: number): number => envelope << 1;
export const inputEvent = (input: number): number => (input << 1) | 1;
/**
 * Encodes the end of a synchronous round. It reuses the input bit, since synchronous models have no
 * inputs.
 */
export const roundEvent = (round: number): number => inputEvent(round);

/** Sentinel step id: no rule is enabled. */
export const NONE = -1;
