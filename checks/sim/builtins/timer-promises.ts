/** The functions of `node:timers/promises` in virtual time. */
import { isRecord } from "../../base/values.ts";
import type { Life } from "../kernel/run.ts";
import { AbortError, invalidType } from "./errors.ts";
import { durationOf, Timer } from "./timers.ts";

/** Validates the arguments as Node does, and returns the signal among them. */
const signalOf = (delay: unknown, options: unknown = {}): AbortSignal | undefined => {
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

const wait = (
  life: Life,
  isImmediate: boolean,
  delay: unknown,
  value: unknown,
  options: unknown,
): Promise<unknown> =>
  new Promise((resolve, reject) => {
    const signal = signalOf(delay, options);
    const abort = (): void => {
      timer.close();
      reject(new AbortError(signal!));
    };
    const fire = (): void => {
      signal?.removeEventListener("abort", abort);
      resolve(value);
    };
    const timer = new Timer(life, fire, [], isImmediate ? null : durationOf(delay));
    signal?.addEventListener("abort", abort, { once: true });
  });

export const timeout = (life: Life, delay?: unknown, value?: unknown, options?: unknown) =>
  wait(life, false, delay, value, options);

export const immediate = (life: Life, value?: unknown, options?: unknown) =>
  wait(life, true, undefined, value, options);

/** Yields once for each period, also for those that passed while the consumer was busy. */
export async function* interval(
  life: Life,
  delay?: unknown,
  value?: unknown,
  options?: unknown,
): AsyncGenerator {
  const signal = signalOf(delay, options);
  let due = 0;
  let wake: (() => void) | undefined;
  const timer = new Timer(life, () => (due++, wake?.()), [], durationOf(delay), true);
  const abort = (): void => (timer.close(), wake?.());
  signal?.addEventListener("abort", abort, { once: true });
  try {
    for (;;) {
      if (signal?.aborted === true) throw new AbortError(signal);
      if (due === 0) await new Promise<void>((resolve) => (wake = resolve));
      for (; due > 0; due--) yield value;
    }
  } finally {
    timer.close();
    signal?.removeEventListener("abort", abort);
  }
}
