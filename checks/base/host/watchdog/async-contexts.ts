/** Repairs Node after a watchdog has terminated the running code. */
import process from "node:process";

/**
 * Clears Node's stack of async contexts, since Node aborts if a termination leaves entries there.
 * Only Node's handler of uncaught exceptions clears that stack, so it is called with a dummy error
 * while listeners are muted. A capture callback, such as the REPL's, still sees the error.
 */
export const clearAsyncContexts = (): void => {
  // Hide the dummy error below from the `uncaughtException` listeners, by replacing `process.emit`.
  // `setUncaughtExceptionCaptureCallback` would mute them too, but fails once `node:domain` is
  // loaded.
  const emit: unknown = Reflect.get(process, "emit");
  Reflect.set(process, "emit", () => true);
  const error = new Error("a call that does not return is terminated");
  Reflect.apply(Reflect.get(process, "_fatalException"), process, [error]);
  Reflect.set(process, "emit", emit);
};
