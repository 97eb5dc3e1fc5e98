/** Routes every function that sets or clears a timer to virtual time. */
import timers from "node:timers";
import promises from "node:timers/promises";
import { currentLife, within } from "../kernel/context.ts";
import type { Patches } from "../kernel/patch.ts";
import type { Life } from "../kernel/run.ts";
import { validateCallback } from "./errors.ts";
import { immediate, interval, timeout } from "./timer-promises.ts";
import { type Callback, durationOf, Timer, timerOf } from "./timers.ts";

const start =
  (repeats: boolean) =>
  (life: Life, callback: Callback, delay: unknown, ...args: unknown[]): Timer => {
    validateCallback(callback);
    return new Timer(life, callback, args, durationOf(delay), repeats);
  };

const startImmediate = (life: Life, callback: Callback, ...args: unknown[]): Timer => {
  validateCallback(callback);
  return new Timer(life, callback, args, null);
};

/** Clears both simulated and real timers, in and outside of hosts. */
const clearing =
  (kind: Timer["kind"], real: (timer: never) => void) =>
  (timer: unknown): void => {
    const life = currentLife();
    const isNumbered = life !== null && (typeof timer === "number" || typeof timer === "string");
    const found = isNumbered ? timerOf(life, timer) : timer;
    if (!(found instanceof Timer)) real(found as never);
    else if (found.kind === kind) found.close();
  };

export const patchTimers = (patches: Patches): void => {
  for (const target of [globalThis, timers]) {
    // `promisify` finds the patched functions of `timers/promises` through the copied getters.
    patches.method(target, "setTimeout", start(false));
    patches.method(target, "setInterval", start(true));
    patches.method(target, "setImmediate", startImmediate);
    patches.set(target, "clearTimeout", clearing("timer", target.clearTimeout));
    patches.set(target, "clearInterval", clearing("timer", target.clearInterval));
    patches.set(target, "clearImmediate", clearing("immediate", target.clearImmediate));
  }
  patches.method(promises, "setTimeout", timeout);
  patches.method(promises, "setImmediate", immediate);
  patches.method(promises, "setInterval", interval);
  patches.method(promises.scheduler, "yield", (life) => immediate(life));
  patches.method(promises.scheduler, "wait", (life, delay: unknown, options: unknown) =>
    timeout(life, delay, undefined, options),
  );
  patchAbortSignal(patches);
};

const patchAbortSignal = (patches: Patches): void => {
  const real = AbortSignal.timeout.bind(AbortSignal);
  patches.method(AbortSignal, "timeout", (life, delay: number) => {
    // Node rejects these delays with its own error.
    if (delay !== delay >>> 0) return within(null, () => real(delay));
    const controller = new AbortController();
    const message = "The operation was aborted due to timeout";
    const abort = (): void => controller.abort(new DOMException(message, "TimeoutError"));
    void new Timer(life, abort, [], durationOf(delay));
    return controller.signal;
  });
};
