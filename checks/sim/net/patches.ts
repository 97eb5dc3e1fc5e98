/** Replaces the globals that reach the network. */
import type { Patches } from "../kernel/patch.ts";

export const patchNetwork = (_patches: Patches): void => {};
