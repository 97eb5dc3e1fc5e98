/** Keeps hosts from reaching the real machine. */
import timers from "node:timers";
import { UsageError } from "../../base/errors.ts";
import type { Patches } from "../kernel/patch.ts";
import { fakedGlobal, fakeTimers } from "./fake-timers.ts";
import { guardFiles } from "./files.ts";
import { guardProcesses } from "./processes.ts";
import { refuseInstances, takenEarly } from "./refusals.ts";
import { guardSockets } from "./sockets.ts";

/** @throws UsageError if the simulator cannot work with the globals as they are. */
export const assertRealGlobals = (): void => {
  const faked = fakedGlobal();
  if (faked !== undefined)
    throw new UsageError(
      fakeTimers(faked, "restore the real ones first, as by vi.useRealTimers()"),
    );
  if (Object.getPrototypeOf(timers) !== Object.prototype)
    throw new UsageError(
      "the simulator cannot run in a vm context, as in Vitest's pools vmThreads and vmForks: " +
        "use the pool forks or threads",
    );
};

/** Installs the guards that are active during a whole search. */
export const installGuards = (patches: Patches): void => {
  guardFiles(patches);
  guardSockets(patches);
  guardProcesses(patches);
  const timeout: object = Object.getPrototypeOf(timers.setTimeout(() => {}).close());
  refuseInstances(patches, timeout, "_idleTimeout", takenEarly("a real timer"));
};
