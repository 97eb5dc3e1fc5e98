/** A small system and its workload, run in virtual time: no test depends on the machine's speed. */
import { vi } from "vitest";
import type { Invoke } from "../../../checks/harness/run/clients.ts";
import { Recorder } from "../../../checks/harness/run/recorder.ts";
import { type DriveOptions, driveWorkload } from "../../../checks/harness/run/run-workload.ts";
import type { CallGenerator, Workload } from "../../../checks/harness/run/workload.ts";

export type RegisterCall =
  | { readonly do: "read" }
  | { readonly do: "write"; readonly value: number };

export const READ: RegisterCall = { do: "read" };

/** Writes and reads in turn, and reads once at the end. */
export const register = (
  changes: Partial<CallGenerator<RegisterCall>> = {},
): Workload<RegisterCall> => ({
  name: "register",
  check: { object: "register" },
  start: () => {
    let count = 0;
    return {
      next: () => (++count % 2 === 1 ? { do: "write", value: count } : READ),
      finalReads: () => [[READ]],
      ...changes,
    };
  },
});

export const after = (ms: number): Promise<void> => new Promise((done) => setTimeout(done, ms));
export const never = (): Promise<never> => new Promise(() => {});

/** A correct register, whose calls take 2 ms. */
export const memory = (): Invoke<RegisterCall> => {
  let value: number | null = null;
  return async (request) => {
    await after(2);
    if (request.do === "write") value = request.value;
    return value;
  };
};

/** Also fails if the work leaves a timer behind. */
export const inVirtualTime = async <T>(work: () => Promise<T>): Promise<T> => {
  vi.useFakeTimers();
  try {
    const result = work();
    const state = { isSettled: false };
    void Promise.allSettled([result]).then(() => (state.isSettled = true));
    for (let rounds = 0; !state.isSettled; rounds++) {
      if (rounds > 10_000) throw new Error("the run hangs");
      await vi.advanceTimersByTimeAsync(100);
    }
    if (vi.getTimerCount() > 0) throw new Error("a timer was left behind");
    return await result;
  } finally {
    vi.useRealTimers();
  }
};

/** Runs the register for one second, at 20 calls a second. */
export const run = (options: Partial<DriveOptions<RegisterCall>> = {}) =>
  inVirtualTime(async () => {
    const recorder = new Recorder();
    const defaults = { workload: register(), invoke: memory(), seconds: 1, rate: 20, seed: 1 };
    const report = await driveWorkload({ ...defaults, recorder, ...options });
    return { report, calls: recorder.calls, ms: recorder.now() };
  });
