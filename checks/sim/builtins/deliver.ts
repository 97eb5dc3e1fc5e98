/** Results that Node computes on its thread pool are computed at once, and delivered by an event. */
import { AsyncResource } from "node:async_hooks";
import { within } from "../kernel/context.ts";
import { type Incarnation, TICK } from "../kernel/run.ts";

/** Calls back in a later step, with the user's `AsyncLocalStorage` context. */
export const deliver = (incarnation: Incarnation, label: string, callback: () => void): void => {
  const context = new AsyncResource("SimResult", { requireManualDestroy: true });
  const run = (): void => context.runInAsyncScope(callback);
  incarnation.schedule(TICK, { kind: "immediate", label: () => label, run });
};

/** A promise of what `compute` returns or throws. It runs at once, outside of the host. */
export const promised = <T>(
  incarnation: Incarnation,
  label: string,
  compute: () => T,
): Promise<T> =>
  new Promise((resolve, reject) => {
    try {
      const result = within(null, compute);
      deliver(incarnation, label, () => resolve(result));
    } catch (error) {
      deliver(incarnation, label, () => reject(error));
    }
  });
