/** Turns Ctrl-C into an abort signal. */
import { once } from "node:events";
import { exitWith, INTERRUPTED } from "./process-exit.ts";
import { DUPLICATE_MS } from "./watchdog.ts";

export interface Interrupt {
  readonly signal: AbortSignal;
  readonly stopListening: () => void;
}

/** Removes the previous SIGINT listener, which a failed command may have left behind. */
let stopLast = (): void => {};

/**
 * Handles Ctrl-C: the first aborts the signal, so that results so far are reported; the second ends
 * the process.
 */
export const onInterrupt = (): Interrupt => {
  stopLast();
  const controller = new AbortController();
  let first = 0;
  const listener = (): void => {
    if (!controller.signal.aborted) first = performance.now();
    else if (performance.now() - first > DUPLICATE_MS) exitWith(INTERRUPTED);
    controller.abort();
  };
  process.on("SIGINT", listener);
  const stopListening = (): void => void process.off("SIGINT", listener);
  stopLast = stopListening;
  return { signal: controller.signal, stopListening };
};

/** The signals that stop a long-running command gracefully. */
export const stopSignal = (): { signal: AbortSignal; received: Promise<unknown> } => {
  const terminated = new AbortController();
  for (const name of ["SIGTERM", "SIGHUP"]) process.on(name, () => terminated.abort());
  onInterrupt().signal.addEventListener("abort", () => terminated.abort());
  return { signal: terminated.signal, received: once(terminated.signal, "abort") };
};
