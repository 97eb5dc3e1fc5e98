/**
 * The only module through which the checker reaches Node's APIs. The browser bundle replaces it
 * with `browser/host.ts`, so that the playground can run `check`.
 */
export { isProxy } from "node:util/types";
export { closedOver, globalScope } from "./closures.ts";
export { isDate, parseDate } from "./dates.ts";
export { captureCallee, locateRules, locateWithin } from "./locate.ts";
export { collectGarbage, digestOf, host, type Platform } from "./machine.ts";
export { fileOf, inheritFile, locateProperty } from "./locate-model.ts";
export { throwLocation } from "./stack.ts";
export { loadParser } from "./syntax.ts";
export { borrowThread, type Thread } from "./threads.ts";
export {
  captureUserFrames,
  runAtMost,
  runAtMost as runLimitedIfPossible,
  type UserFrames,
} from "./user-code.ts";
export { loadZ3, type Z3 } from "./z3.ts";
export { beginCall, callUser, endCall, onTermination } from "./watchdog/calls.ts";
export {
  GRACE_SECONDS,
  isInterruptPending,
  type StuckCall,
  watchCalls,
  watchTurn,
} from "./watchdog/stuck-calls.ts";
