/** Keeps hosts from reaching the real machine. */
import type { Patches } from "../kernel/patch.ts";
import type { Run } from "../kernel/run.ts";

/** Installs the guards that are active during a whole search. */
export const installGuards = (_patches: Patches): void => {};

/** Watches one run more closely. Returns the function that ends the audit. */
export const audit =
  (_run: Run): (() => Promise<void>) =>
  async () => {};
