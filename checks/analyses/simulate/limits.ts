/** Stops a simulation between two schedules: at its timeout, its memory limit or an interrupt. */
import type { Pacer } from "../../base/pacer.ts";
import type { SimulateReport } from "../../results/simulate-report.ts";

/**
 * Yields to the event loop, and begins another time slice. Returns why the simulation must stop, or
 * null if it may continue.
 */
export const pausedFor = async (
  pacer: Pacer,
  signal: AbortSignal | undefined,
): Promise<SimulateReport["stopped"]> => {
  await pacer.host.pause();
  pacer.begin();
  return signal?.aborted === true ? "interrupt" : pacer.exhausted(true);
};
