/** The signals that stop a long-running command gracefully. */
import { once } from "node:events";
import { onInterrupt } from "../../io/process/interrupt.ts";

export const stopSignal = (): { signal: AbortSignal; received: Promise<unknown> } => {
  const terminated = new AbortController();
  for (const name of ["SIGTERM", "SIGHUP"]) process.on(name, () => terminated.abort());
  onInterrupt().signal.addEventListener("abort", () => terminated.abort());
  return { signal: terminated.signal, received: once(terminated.signal, "abort") };
};
