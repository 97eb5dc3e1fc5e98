/** Stores the global variables that a simulated process has written. */

export type Globals = Record<PropertyKey, unknown>;

export const createHostGlobals = (): Globals => ({});
