/** Takes over the globals of the process while a search runs, and restores them afterwards. */
import { patchGlobals } from "./builtins/patches.ts";
import { installGuards } from "./guards/guards.ts";
import { trackPromises } from "./kernel/context.ts";
import { catchErrors } from "./kernel/driver.ts";
import { Patches } from "./kernel/patch.ts";
import { patchGlobalScope } from "./modules/globals.ts";
import { patchNetwork } from "./net/patches.ts";

const patches = new Patches();
/** Concurrent tests share one set of patches. */
let sessions = 0;

export const inSession = async <T>(work: () => Promise<T>): Promise<T> => {
  try {
    if (sessions++ === 0) install();
    return await work();
  } finally {
    if (--sessions === 0) patches.restore();
  }
};

const install = (): void => {
  installGuards(patches);
  patchGlobals(patches);
  patchNetwork(patches);
  patchGlobalScope(patches);
  patches.add(trackPromises());
  patches.add(catchErrors());
};
