/**
 * The only module through which the checker reaches Node. `browser/host.ts` replaces it in a
 * page, which can then run `check`.
 */
export { captureCallee } from "./callee.ts";
export { beginCall, callUser, endCall, onTermination } from "./calls.ts";
export { locateRules } from "./locate.ts";
export { collectGarbage, digestOf, host, type Host } from "./machine.ts";
export { fileOf } from "./model-file.ts";
export { locateProperty } from "./property.ts";
export { throwLocation } from "./stack.ts";
export { borrowThread, type Thread } from "./threads.ts";
export { GRACE_SECONDS, type StuckCall, watchCalls } from "./watchdog.ts";
