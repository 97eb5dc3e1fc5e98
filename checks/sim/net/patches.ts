/** Replaces the globals that reach the network. */
import { currentLife } from "../kernel/context.ts";
import type { Patches } from "../kernel/patch.ts";
import { BroadcastChannel } from "./broadcast-channel.ts";
import { fetchIn } from "./fetch.ts";

export const patchNetwork = (patches: Patches): void => {
  patches.method(globalThis, "fetch", fetchIn);
  const real = globalThis.BroadcastChannel;
  // Setting the property first lets `restore` remove the getter.
  patches.set(globalThis, "BroadcastChannel", real);
  Object.defineProperty(globalThis, "BroadcastChannel", {
    get: () => (currentLife() === null ? real : BroadcastChannel),
  });
};
