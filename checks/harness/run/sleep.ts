import { setImmediate, setTimeout } from "node:timers/promises";

/** Waits, or resolves early on an abort. Always yields to the event loop, so that timers fire. */
export const sleep = async (ms: number, signal: AbortSignal): Promise<void> => {
  if (ms < 1) return setImmediate();
  await setTimeout(ms, undefined, { signal }).catch(() => {});
};
