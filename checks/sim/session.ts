/** Takes over the globals of the process while a search runs, and restores them afterwards. */
import { syncBuiltinESMExports } from "node:module";
import process from "node:process";
import { patchClocks } from "./builtins/clock.ts";
import { patchConsole } from "./builtins/console.ts";
import { patchCrypto } from "./builtins/crypto.ts";
import { patchEngine } from "./builtins/engine.ts";
import { patchMessageChannel } from "./builtins/message-channel.ts";
import { patchPerformance } from "./builtins/performance.ts";
import { patchRandomness } from "./builtins/random.ts";
import { patchSubtle } from "./builtins/subtle.ts";
import { patchTimers } from "./builtins/timers.ts";
import { patchZlib } from "./builtins/zlib.ts";
import { guardClocks } from "./guards/fake-timers.ts";
import { assertRealGlobals, installGuards } from "./guards/guards.ts";
import { allowSteps, installWatchdog, STEP_TIMEOUT } from "./guards/watchdog.ts";
import { currentIncarnation, trackPromises, within } from "./kernel/context.ts";
import { catchErrors } from "./kernel/driver.ts";
import { Patches } from "./kernel/patch.ts";
import { patchGlobalScope } from "./modules/globals.ts";
import { hideHints } from "./modules/prototypes.ts";
import { BroadcastChannel } from "./net/broadcast-channel.ts";
import { fetchIn } from "./net/fetch.ts";
import { patchRealm, type Realm, realmOf } from "./realms.ts";

const patches = new Patches();
/** Concurrent tests share one set of patches. */
let sessions = 0;
/** The `vm` contexts that are patched too. */
const contexts = new Set<Realm>();

/**
 * @param stepTimeout the CPU seconds after which a step counts as an infinite loop.
 * @param code a function of the user, whose realm is taken over too.
 * @throws UsageError if fake timers are installed.
 */
export const inSession = async <T>(
  work: () => Promise<T>,
  stepTimeout = STEP_TIMEOUT,
  code: Function = work,
): Promise<T> => {
  const realm = realmOf(code);
  assertRealGlobals(realm);
  try {
    if (sessions++ === 0) install();
    if (realm !== globalThis && !contexts.has(realm)) installIn(realm);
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
  hideHints(patches);
  patches.add(trackPromises());
  keepCatchingErrors(patches);
  syncBuiltinESMExports();
};

/** Jest replaces all listeners before each file, even if a search has outlived its test. */
const keepCatchingErrors = (patches: Patches): void => {
  let restore: (() => void) | null = null;
  const take = (): void => {
    restore = catchErrors();
    process.on("removeListener", onRemove);
  };
  const onRemove = (event: string): void => {
    if (event !== "uncaughtException" || process.listenerCount(event) > 0) return;
    process.off("removeListener", onRemove);
    // By then the new listeners are there, and no host has taken a step.
    queueMicrotask(() => restore && take());
  };
  take();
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
};

/** Replaces the globals that read a clock, draw random numbers or call back from outside. */
const patchGlobals = (patches: Patches): void => {
  patchTimers(patches);
  patchClocks(patches);
  patchPerformance(patches);
  patchRandomness(patches);
  patchCrypto(patches);
  patchSubtle(patches);
  patchZlib(patches);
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

/** Replaces the globals that reach the network. */
const patchNetwork = (patches: Patches): void => {
  patches.method(globalThis, "fetch", fetchIn);
  const real = globalThis.BroadcastChannel;
  patches.accessor(globalThis, "BroadcastChannel", {
    get: () => (currentIncarnation() === null ? real : BroadcastChannel),
  });
};
