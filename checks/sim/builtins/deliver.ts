/** Results that Node computes on its thread pool are computed at once, and delivered by an event. */
import { AsyncResource } from "node:async_hooks";
import { within } from "../kernel/context.ts";
import type { LoopPhase } from "../kernel/event-loop.ts";
import { type Incarnation, TICK } from "../kernel/run.ts";

/** The name of the choice point at which a host's work on the thread pool completes. */
export const poolOf = ({ machine }: Incarnation): string => `pool ${machine.name}`;

/**
 * Calls back in a later step, with the user's `AsyncLocalStorage` context.
 * @param phase for a callback that needs no thread pool, and runs in the very next such phase.
 */
export const deliver = (
  incarnation: Incarnation,
  label: string,
  callback: () => void,
  phase?: LoopPhase,
): void => {
  const context = new AsyncResource("SimResult", { requireManualDestroy: true });
  incarnation.schedule(TICK, {
    kind: "immediate",
    phase: phase ?? "poll",
    source: phase === undefined ? poolOf(incarnation) : undefined,
    label: () => label,
    run: () => context.runInAsyncScope(callback),
  });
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
