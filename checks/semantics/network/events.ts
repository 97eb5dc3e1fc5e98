/** Events as numbers: a message's envelope, or an input of the node, told apart by one bit. */
export const messageEvent = (envelope: number): number => envelope << 1;
export const inputEvent = (input: number): number => (input << 1) | 1;
/** In rounds nodes have no inputs; the same bit tells the end of a round, by its number. */
export const roundEvent = (round: number): number => inputEvent(round);

/** In place of a step: no rule is enabled. */
export const NONE = -1;
