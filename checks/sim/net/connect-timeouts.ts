/**
 * The search derives its delays from the hosts' timers, so a delay may outlast the 10 s that `fetch`
 * waits for a connection. Nearly every test client would then throw, which says nothing about the
 * system under test. Such an error is therefore a violation only with a fault, or with `delays`.
 */
import { faultsOf } from "../kernel/faults.ts";
import type { Run } from "../kernel/interfaces.ts";

const delayedConnects = new WeakSet<object>();

/** Records the error of a `fetch` without a signal that has waited `ms` in vain for a connection. */
export const recordConnectTimeout = (run: Run, error: Error, ms: number): void => {
  // If the search's delays ended early in the wait, then the server is to blame for its silence.
  if (run.quietAt > run.now - ms / 2) delayedConnects.add(error);
};

/** Whether a run has ended with an uncaught connect timeout that the user has not asked to test. */
export const endsInUnwantedTimeout = (run: Run): boolean =>
  run.compatibility.ignoresConnectTimeouts &&
  delayedConnects.has(Object(run.uncaught?.error).cause) &&
  run.reach.given.length === 0 &&
  faultsOf(run).budgets.used.size === 0 &&
  // A world with applications limits the delays of handshakes instead, which wastes no run.
  !run.hasApps;
