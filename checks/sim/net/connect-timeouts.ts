/**
 * The search derives its delays from the hosts' timers, so a delay may outlast the 10 s that `fetch`
 * waits for a connection. Nearly every test client would then throw, which says nothing about the
 * system under test. In tokens of versions 3 to 5, such an error is therefore a violation only with a
 * fault, or with `delays`. Later versions have the wider rule of `platform-timeouts.ts`.
 */
import { faultsOf } from "../kernel/faults.ts";
import type { Run } from "../kernel/interfaces.ts";
import type { Socket } from "./socket.ts";

/**
 * In a world with `w.app`, the longest delay that the search tries for a message of a handshake.
 * The five messages of TCP and TLS then arrive within the connect timeout.
 */
const HANDSHAKE_DELAY_MS = 1_900;

/** Limits the delays on a new socket until it emits `lastEvent`, which ends its handshake. */
export const limitHandshake = (socket: Socket, lastEvent: string): Socket => {
  const endpoint = socket._handle;
  if (endpoint === null) return socket;
  endpoint.delayLimit = HANDSHAKE_DELAY_MS;
  return socket.prependOnceListener(lastEvent, () => (endpoint.delayLimit = Infinity));
};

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
