/** Results that Node computes on its thread pool are computed at once, and delivered by an event. */
import { AsyncResource } from "node:async_hooks";
import { within } from "../kernel/context.ts";
import { type Life, TICK } from "../kernel/run.ts";

/** Calls back in a later step, with the user's `AsyncLocalStorage` context. */
export const deliver = (life: Life, label: string, callback: () => void): void => {
  const context = new AsyncResource("SimResult", { requireManualDestroy: true });
  const run = (): void => context.runInAsyncScope(callback);
  life.schedule(TICK, { kind: "immediate", label: () => label, run });
};

/** A promise of what `compute` returns or throws. It runs at once, outside of the host. */
export const promised = <T>(life: Life, label: string, compute: () => T): Promise<T> =>
  new Promise((resolve, reject) => {
    try {
      const result = within(null, compute);
      deliver(life, label, () => resolve(result));
    } catch (error) {
      deliver(life, label, () => reject(error));
    }
  });
