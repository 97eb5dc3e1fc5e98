/**
 * Runs the timers and immediates of hosts in virtual time: the global functions, `node:timers`,
 * `node:timers/promises` and `AbortSignal.timeout`.
 */
import { AsyncResource } from "node:async_hooks";
import timers from "node:timers";
import promises from "node:timers/promises";
import util from "node:util";
import { isRecord } from "../../base/values.ts";
import { currentIncarnation, within } from "../kernel/context.ts";
import { ordersOf } from "../kernel/orders.ts";
import type { Patches } from "../kernel/patch.ts";
import type { Incarnation, SimEvent, Task } from "../kernel/interfaces.ts";
import { unsupportedFeature } from "../kernel/refusal-reason.ts";
import { AbortError, invalidType, validateCallback } from "./errors.ts";

export type Callback = (...args: unknown[]) => void;

/** Normalises a delay as Node does: it is rounded down, and becomes 1 ms if it is out of range. */
const durationOf = (delay: unknown): number => {
  const ms = (delay as number) * 1;
  return ms >= 1 && ms < 2 ** 31 ? Math.trunc(ms) : 1;
};

/**
 * Creates a process's table of the timers that were converted to numeric ids, so that
 * `clearTimeout(+timer)` finds them.
 */
const timersByNumber = (): Map<string, Timer> => new Map();

/**
 * The simulated `Timeout` or `Immediate` that `setTimeout` and its relatives return. It extends
 * `AsyncResource`, so that its callback runs in the caller's `AsyncLocalStorage` context.
 */
export class Timer extends AsyncResource implements Task {
  readonly kind: "timer" | "immediate";
  readonly phase: "timers" | "check";
  /** The timer's delay in ms, measured on the host's clock; undefined for an immediate. */
  readonly duration: number | undefined;
  readonly repeats: boolean;
  readonly #incarnation: Incarnation;
  readonly #callback: Callback;
  readonly #args: readonly unknown[];
  /** The scheduled event that will fire this timer; null once it has fired or was cleared. */
  #event: SimEvent | null = null;
  #isCleared = false;
  #hasRef = true;
  #number = 0;

  constructor(
    incarnation: Incarnation,
    callback: Callback,
    args: readonly unknown[],
    duration: number | null,
    repeats = false,
  ) {
    super("SimTimer", { requireManualDestroy: true });
    validateCallback(callback);

    this.kind = duration === null ? "immediate" : "timer";
    this.phase = duration === null ? "check" : "timers";
    this.duration = duration ?? undefined;
    this.#incarnation = incarnation;
    this.#callback = callback;
    this.#args = args;
    this.repeats = repeats;

    if (duration !== null) incarnation.run.timers.add(duration);
    this.refresh();
  }

  /** `_destroyed`, `_idleTimeout` and `_onTimeout` are internals of Node that libraries read. */
  get _destroyed(): boolean {
    return this.#event === null;
  }

  get _idleTimeout(): number {
    return this.#isCleared ? -1 : (this.duration ?? -1);
  }

  get _onTimeout(): Callback | null {
    return this.#isCleared ? null : this.#callback;
  }

  /**
   * Cancels this timer when Node's own `clearTimeout` is called on it, which assigns null to this
   * field. Node's built-in modules call that original function instead of the simulated one.
   */
  set _onTimeout(_: null) {
    this.close();
  }

  label(): string {
    if (this.duration === undefined) return "immediate";
    return `${this.repeats ? "interval" : "timer"} of ${this.duration} ms`;
  }

  run(): void {
    if (!this.repeats) this.#event = null;
    try {
      this.runInAsyncScope(this.#callback, this, ...this.#args);
    } finally {
      if (this.repeats) this.#reschedule();
    }
  }

  /**
   * Node's `timeout.refresh()`: restarts the full delay from now, even if the timer has fired, but
   * not if it was cleared. The constructor also starts the timer this way.
   */
  refresh(): this {
    const { run, machine } = this.#incarnation;
    if (this.#event !== null) this.#event.isCancelled = true;
    // Real code takes time, so the search may let a few ms pass before a timer is set, which can
    // change the order of timers. That applies only to the world's hosts: a machine without `main`
    // is a helper of the simulator, such as the machine that evaluates properties.
    if (this.duration !== undefined && machine.main !== null && !this.#isCleared)
      ordersOf(run).maybeAdvanceClock(machine, this.duration / machine.clockRate);
    return this.#reschedule();
  }

  #reschedule(): this {
    const { run, machine } = this.#incarnation;
    if (this.#event !== null) this.#event.isCancelled = true;
    if (this.#isCleared) this.#event = null;
    else {
      const { duration } = this;
      const delay =
        duration === undefined ? run.nextImmediateDelay() : duration / machine.clockRate;
      this.#event = this.#incarnation.schedule(delay, this);
    }
    return this;
  }

  close(): this {
    this.#isCleared = true;
    return this.#reschedule();
  }

  /** Changes only what `hasRef` returns, since a simulated process never exits for being idle. */
  unref(): this {
    this.#hasRef = false;
    return this;
  }

  ref(): this {
    this.#hasRef = true;
    return this;
  }

  hasRef(): boolean {
    return this.#hasRef && (this.duration !== undefined || this.#event !== null);
  }

  [Symbol.dispose](): void {
    this.close();
  }

  [Symbol.toPrimitive](): number {
    const timers = this.#incarnation.extension(timersByNumber);
    if (this.#number === 0) {
      this.#number = timers.size + 1;
      timers.set(String(this.#number), this);
    }
    return this.#number;
  }
}

export const sleep = (incarnation: Incarnation, delay: unknown): Promise<void> =>
  new Promise((resolve) => void new Timer(incarnation, () => resolve(), [], durationOf(delay)));

/**
 * Validates the arguments of a function of `node:timers/promises` as Node does, and returns the
 * option `signal`. Throws an `AbortError` if that signal is already aborted.
 */
const validateTimerArguments = (delay: unknown, options: unknown = {}): AbortSignal | undefined => {
  if (delay !== undefined && typeof delay !== "number")
    throw invalidType("delay", "of type number", delay);
  if (!isRecord(options)) throw invalidType("options", "of type object", options);
  const { signal, ref = true } = options as { signal?: AbortSignal; ref?: unknown };
  if (signal !== undefined && !(isRecord(signal) && "aborted" in signal))
    throw invalidType("options.signal", "an instance of AbortSignal", signal);
  if (typeof ref !== "boolean") throw invalidType("options.ref", "of type boolean", ref);
  if (signal?.aborted === true) throw new AbortError(signal);
  return signal;
};

/** Implements `setTimeout` and `setImmediate` of `node:timers/promises`. */
const wait = (
  incarnation: Incarnation,
  isImmediate: boolean,
  delay: unknown,
  value: unknown,
  options: unknown,
): Promise<unknown> =>
  new Promise((resolve, reject) => {
    const signal = validateTimerArguments(delay, options);
    const abort = (): void => {
      timer.close();
      reject(new AbortError(signal!));
    };
    const fire = (): void => {
      signal?.removeEventListener("abort", abort);
      resolve(value);
    };

    const timer = new Timer(incarnation, fire, [], isImmediate ? null : durationOf(delay));
    if (isRecord(options) && options["ref"] === false) timer.unref();
    signal?.addEventListener("abort", abort, { once: true });
  });

const timeout = (incarnation: Incarnation, delay?: unknown, value?: unknown, options?: unknown) =>
  wait(incarnation, false, delay, value, options);

const immediate = (incarnation: Incarnation, value?: unknown, options?: unknown) =>
  wait(incarnation, true, undefined, value, options);

/**
 * Implements `setInterval` of `node:timers/promises`. It yields once for each period, including the
 * periods that passed while the consumer was busy.
 */
async function* interval(
  incarnation: Incarnation,
  delay?: unknown,
  value?: unknown,
  options?: unknown,
): AsyncGenerator {
  const signal = validateTimerArguments(delay, options);
  let pendingPeriods = 0;
  let wake: (() => void) | undefined;
  const onPeriod = (): void => {
    pendingPeriods++;
    wake?.();
  };
  const timer = new Timer(incarnation, onPeriod, [], durationOf(delay), true);
  if (isRecord(options) && options["ref"] === false) timer.unref();
  const abort = (): void => {
    timer.close();
    wake?.();
  };
  signal?.addEventListener("abort", abort, { once: true });

  try {
    for (;;) {
      if (signal?.aborted === true) throw new AbortError(signal);
      if (pendingPeriods === 0) await new Promise<void>((resolve) => (wake = resolve));
      for (; pendingPeriods > 0; pendingPeriods--) yield value;
    }
  } finally {
    timer.close();
    signal?.removeEventListener("abort", abort);
  }
}

const startFunctionFor =
  (repeats: boolean) =>
  (incarnation: Incarnation, callback: Callback, delay: unknown, ...args: unknown[]): Timer =>
    new Timer(incarnation, callback, args, durationOf(delay), repeats);

const startImmediate = (incarnation: Incarnation, callback: Callback, ...args: unknown[]): Timer =>
  new Timer(incarnation, callback, args, null);

/**
 * Creates a replacement for `clearTimeout`, `clearInterval` or `clearImmediate`. It clears both
 * simulated and real timers, whether or not a host calls it.
 */
const clearFunctionFor =
  (kind: Timer["kind"], real: (timer: never) => void) =>
  (timer: unknown): void => {
    const incarnation = currentIncarnation();
    const isNumbered =
      incarnation !== null && (typeof timer === "number" || typeof timer === "string");
    const found = isNumbered ? incarnation.extension(timersByNumber).get(String(timer)) : timer;
    if (!(found instanceof Timer)) real(found as never);
    else if (found.kind === kind) found.close();
  };

/** Routes every function that sets or clears a timer to virtual time. */
export const patchTimers = (patches: Patches): void => {
  for (const target of [globalThis, timers]) {
    // `promisify(setTimeout)` is simulated too: `patches.method` copies the `promisify.custom`
    // getter, which returns the patched function of `timers/promises`.
    patches.method(target, "setTimeout", startFunctionFor(false));
    patches.method(target, "setInterval", startFunctionFor(true));
    patches.method(target, "setImmediate", startImmediate);
    patches.set(target, "clearTimeout", clearFunctionFor("timer", target.clearTimeout));
    patches.set(target, "clearInterval", clearFunctionFor("timer", target.clearInterval));
    patches.set(target, "clearImmediate", clearFunctionFor("immediate", target.clearImmediate));
  }

  patches.method(promises, "setTimeout", timeout);
  patches.method(promises, "setImmediate", immediate);
  patches.method(promises, "setInterval", interval);
  patches.method(promises.scheduler, "yield", (incarnation) => immediate(incarnation));
  patches.method(promises.scheduler, "wait", (incarnation, delay: unknown, options: unknown) =>
    timeout(incarnation, delay, undefined, options),
  );

  patchAbortSignal(patches);

  // These functions keep Node's own timers, and `throttle` reads the clock of libuv.
  for (const name of ["debounce", "throttle"])
    patches.refuseCalls(util, [name], unsupportedFeature(`util.${name} is not simulated`));
};

const patchAbortSignal = (patches: Patches): void => {
  const real = AbortSignal.timeout.bind(AbortSignal);
  patches.method(AbortSignal, "timeout", (incarnation, delay: number) => {
    // For a delay that is no unsigned 32-bit integer, let the real function throw Node's error.
    if (delay !== delay >>> 0) return within(null, () => real(delay));

    const controller = new AbortController();
    const message = "The operation was aborted due to timeout";
    const abort = (): void => controller.abort(new DOMException(message, "TimeoutError"));
    new Timer(incarnation, abort, [], durationOf(delay)).unref();
    return controller.signal;
  });
};
