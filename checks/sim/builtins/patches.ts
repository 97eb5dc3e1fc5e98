/** Replaces the globals that read a clock, draw random numbers or call back from outside. */
import type { Patches } from "../kernel/patch.ts";
import { patchClocks } from "./clock.ts";
import { patchRandomness } from "./random.ts";
import { patchTimers } from "./timer-patches.ts";

export const patchGlobals = (patches: Patches): void => {
  patchTimers(patches);
  patchClocks(patches);
  patchRandomness(patches);
};
