/** Replaces the globals that read a clock, draw random numbers or call back from outside. */
import { within } from "../kernel/context.ts";
import type { Patches } from "../kernel/patch.ts";
import { patchBlob } from "./blob.ts";
import { patchClocks } from "./clock.ts";
import { patchConsole } from "./console.ts";
import { patchCrypto } from "./crypto.ts";
import { patchEngine } from "./engine.ts";
import { patchMessageChannel } from "./message-channel.ts";
import { patchPerformance } from "./performance.ts";
import { patchRandomness } from "./random.ts";
import { patchSubtle } from "./subtle.ts";
import { patchTimers } from "./timer-patches.ts";
import { patchZlib } from "./zlib.ts";

export const patchGlobals = (patches: Patches): void => {
  patchTimers(patches);
  patchClocks(patches);
  patchPerformance(patches);
  patchRandomness(patches);
  patchCrypto(patches);
  patchSubtle(patches);
  patchZlib(patches);
  patchBlob(patches);
  patchMessageChannel(patches);
  patchEngine(patches);
  patchConsole(patches);
  loadOutsideOfHosts(patches);
};

/**
 * The first use of these globals loads Node's HTTP client, which compiles WebAssembly. In a host
 * that would add a step to the first run only.
 */
const loadOutsideOfHosts = (patches: Patches): void => {
  for (const name of ["FormData", "Headers", "MessageEvent", "Request", "Response"]) {
    const lazy = Object.getOwnPropertyDescriptor(globalThis, name);
    if (lazy?.get === undefined) continue;
    const get = (): unknown => within(null, () => lazy.get?.call(globalThis));
    patches.accessor(globalThis, name, { ...lazy, get });
  }
};
