/** Takes over the globals of the process while a search runs, and restores them afterwards. */
import { syncBuiltinESMExports } from "node:module";
import { patchGlobals } from "./builtins/patches.ts";
import { guardClocks } from "./guards/fake-timers.ts";
import { assertRealGlobals, installGuards } from "./guards/guards.ts";
import { allowSteps, installWatchdog, STEP_TIMEOUT } from "./guards/watchdog.ts";
import { trackPromises } from "./kernel/context.ts";
import { catchErrors } from "./kernel/driver.ts";
import { Patches } from "./kernel/patch.ts";
import { patchGlobalScope } from "./modules/globals.ts";
import { patchNetwork } from "./net/patches.ts";

const patches = new Patches();
/** Concurrent tests share one set of patches. */
let sessions = 0;

/**
 * @param stepTimeout the CPU seconds after which a step counts as an infinite loop.
 * @throws UsageError if fake timers are installed.
 */
export const inSession = async <T>(
  work: () => Promise<T>,
  stepTimeout = STEP_TIMEOUT,
): Promise<T> => {
  assertRealGlobals();
  try {
    if (sessions++ === 0) install();
    allowSteps(stepTimeout);
    return await work();
  } finally {
    if (--sessions === 0) patches.restore();
  }
};

const install = (): void => {
  // Named imports of built-ins follow the patches only when they are told to.
  patches.add(syncBuiltinESMExports);
  installWatchdog(patches);
  installGuards(patches);
  guardClocks(patches, () => patchGlobals(patches));
  patchNetwork(patches);
  patchGlobalScope(patches);
  patches.add(trackPromises());
  patches.add(catchErrors());
  syncBuiltinESMExports();
};
