/**
 * Patches the globals of the real process (timers, clocks, randomness, `fetch`) so that the code of
 * simulated hosts gets deterministic versions. A *session* is the time for which these patches are
 * installed: from the start of a search until the last concurrent search ends.
 */
import { syncBuiltinESMExports } from "node:module";
import process from "node:process";
import { pruneCompileCaches } from "../base/host/cache-folders.ts";
import { assertPlatformRuns } from "../base/host/platform-support.ts";
import { patchClocks } from "./builtins/clock.ts";
import { patchConsole } from "./builtins/console.ts";
import { patchCrypto } from "./builtins/crypto.ts";
import { patchLocale } from "./builtins/locale.ts";
import { patchV8 } from "./builtins/v8.ts";
import { patchMessageChannel } from "./builtins/message-channel.ts";
import { patchPerformance } from "./builtins/performance.ts";
import { patchRandomness } from "./builtins/random.ts";
import { patchSubscriptions } from "./builtins/subscriptions.ts";
import { patchSubtle } from "./builtins/subtle.ts";
import { patchTimers } from "./builtins/timers.ts";
import { patchZlib } from "./builtins/zlib.ts";
import { guardClocks } from "./guards/fake-timers.ts";
import { assertRealGlobals, installGuards } from "./guards/guards.ts";
import { raiseStepLimit, installWatchdog, STEP_TIMEOUT } from "./guards/watchdog.ts";
import { currentIncarnation, trackPromises } from "./kernel/context.ts";
import { catchErrors } from "./kernel/driver.ts";
import { Patches } from "./kernel/patch.ts";
import { patchEnvironmentCopies } from "./modules/environment.ts";
import { patchFetch } from "./modules/fetch.ts";
import { assignHostGlobal, NODE_GLOBALS, patchGlobalScope } from "./modules/globals.ts";
import { hideHints } from "./modules/prototypes.ts";
import { processWithLoaderOf } from "./modules/registry.ts";
import {
  LANGUAGE_GLOBALS,
  protectBuiltIns,
  recordGlobals,
  releaseBuiltIns,
} from "./modules/shared-objects.ts";
import { UNDICI_CLASSES } from "./modules/undici/globals.ts";
import { BroadcastChannel } from "./net/broadcast-channel.ts";
import { patchObjectUrls } from "./net/object-urls.ts";
import { patchRealm, type Realm, realmOf } from "./realms.ts";

const patches = new Patches();
/**
 * The number of searches in progress. They share the patched globals, which the last search to end
 * restores.
 */
let sessions = 0;
/** The `vm` contexts whose globals are patched, in addition to those of the main realm. */
const contexts = new Set<Realm>();

/**
 * Runs `work` with the process's globals patched for simulation. Outside of hosts they behave as
 * before.
 * @param stepTimeout the CPU seconds after which a step counts as an infinite loop.
 * @param code any function of the user. If it comes from a `vm` context, that is patched too.
 * @throws UsageError if fake timers are installed, or the runtime is not Node.
 */
export const inSession = async <T>(
  work: () => Promise<T>,
  stepTimeout = STEP_TIMEOUT,
  code: Function = work,
): Promise<T> => {
  assertPlatformRuns("the simulator");
  const realm = realmOf(code);
  assertRealGlobals(realm);

  try {
    if (sessions++ === 0) install();
    if (realm !== globalThis && !contexts.has(realm)) installIn(realm);
    raiseStepLimit(stepTimeout);
    return await work();
  } finally {
    if (--sessions === 0) {
      releaseBuiltIns();
      patches.restore();
    }
  }
};

const install = (): void => {
  pruneCompileCaches();
  // Named imports of Node's modules see a patch, or its removal, only after a call of
  // `syncBuiltinESMExports`. Patches are undone in reverse order, so registering that call first
  // makes it run after all removals.
  patches.add(syncBuiltinESMExports);
  installWatchdog(patches);
  installGuards(patches);
  guardClocks(patches, () => patchGlobals(patches), assignHostGlobal);
  patchNetwork(patches);
  patchGlobalScope(patches, processWithLoaderOf);
  // The module loader inserts code into some classes to make V8 load them faster. Hide these
  // insertions ("hints") from `Function.prototype.toString`.
  hideHints(patches);
  patchSubscriptions(patches);
  patchEnvironmentCopies(patches);
  patchLocale(patches, globalThis);
  protectBuiltIns(patches);
  patches.add(trackPromises());
  keepCatchingErrors(patches);
  // These two calls must come after all patches. The first makes named imports, such as
  // `setTimeout` from `node:timers`, see the patched functions. The second saves the patched
  // globals, so that they can be restored after each run.
  syncBuiltinESMExports();
  recordPatchedGlobals();
};

/**
 * Takes a snapshot of the built-in globals, including the simulator's patches. After each run, the
 * changes that simulated code has made to them are reverted to this snapshot.
 */
const recordPatchedGlobals = (): void => {
  const loaded = NODE_GLOBALS.filter((name) => !UNDICI_CLASSES.has(name));
  const ofContexts = [...contexts].map((context) => [context, LANGUAGE_GLOBALS] as const);

  recordGlobals(new Map([[globalThis, [...LANGUAGE_GLOBALS, ...loaded]], ...ofContexts]));
};

/**
 * Installs listeners that pass each uncaught error to the simulated host that threw it, and
 * installs them again if they are removed. Jest replaces all listeners before each test file, even
 * while a search is still running.
 */
const keepCatchingErrors = (patches: Patches): void => {
  let restore: (() => void) | null = null;
  const listen = (): void => {
    restore = catchErrors();
    process.on("removeListener", onRemove);
  };
  const onRemove = (event: string): void => {
    if (event !== "uncaughtException" || process.listenerCount(event) > 0) return;
    process.off("removeListener", onRemove);
    // Reinstall the error listeners in a microtask. By then Jest has added its own new listeners,
    // and no simulated host has taken another step.
    queueMicrotask(() => restore && listen());
  };

  listen();
  patches.add(() => {
    process.off("removeListener", onRemove);
    restore?.();
    restore = null;
  });
};

const installIn = (context: Realm): void => {
  contexts.add(context);
  patches.add(() => void contexts.delete(context));
  patchRealm(patches, context);
  recordPatchedGlobals();
};

/** Replaces the globals that read a clock, draw random numbers or start real asynchronous work. */
const patchGlobals = (patches: Patches): void => {
  patchTimers(patches);
  patchClocks(patches);
  patchPerformance(patches);
  patchRandomness(patches);
  patchCrypto(patches);
  patchSubtle(patches);
  patchZlib(patches);
  patchMessageChannel(patches);
  patchV8(patches);
  patchConsole(patches);
};

/** Replaces the globals that reach the network. */
const patchNetwork = (patches: Patches): void => {
  patchFetch(patches);
  patchObjectUrls(patches);
  const real = globalThis.BroadcastChannel;
  patches.accessor(globalThis, "BroadcastChannel", {
    get: () => (currentIncarnation() === null ? real : BroadcastChannel),
  });
};
