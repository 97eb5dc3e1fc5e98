/**
 * The search derives its delays from the hosts' timers, so a delay may outlast a timeout that the
 * user never wrote: the keep-alive of an HTTP server, or the 10 s that `fetch` waits for a connection.
 * Nearly every test client would then fail, which says nothing about the system under test.
 *
 * So if default delays alone are about to break a request in that way, the run stops just before,
 * and the verdict names this bound. With `delays`, or after a fault that takes time, the run goes on.
 */
import type { WorldFault } from "../../results/constants.ts";
import { faultsOf } from "../kernel/faults.ts";
import type { Incarnation, Run } from "../kernel/interfaces.ts";
import type { Endpoint } from "./endpoint.ts";

/** The faults that a peer learns of at once, and that therefore cause no timeout. */
const PROMPT_FAULTS: ReadonlySet<WorldFault> = new Set(["crash", "restart", "disconnect"]);

/** The defaults of undici, in ms: to connect, and to wait for the headers or more of the body. */
const UNDICI_TIMEOUTS = { connect: 10_000, response: 300_000 };

const stoppedRuns = new WeakSet<Run>();
/** For the client's end of each connection whose keep-alive has ended: when it became idle. */
const idleTimes = new WeakMap<Endpoint, number>();

export const hasStoppedAtTimeout = (run: Run): boolean => stoppedRuns.has(run);

/** Stops the run, and returns true, if only default delays have disturbed it after a given time. */
const tryStopIfDelayedAfter = (run: Run, time: number): boolean => {
  if (!run.compatibility.exemptsPlatformTimeouts || run.reach.given.length > 0) return false;

  const { used } = faultsOf(run).budgets;
  const faultCount = used.values().reduce((sum, count) => sum + count, 0);
  const isDelayed = run.quietAt > time && run.choices.taken.length > faultCount;
  if (!isDelayed || used.keys().some((fault) => !PROMPT_FAULTS.has(fault))) return false;

  stoppedRuns.add(run);
  run.assume({ kind: "no-connect-timeout" }, "pass");
  // With an event pending, the hosts count as cut off, and not as hung.
  run.scheduleInternal(0, () => {});
  return true;
};

/**
 * Call this when a timeout of the platform expires after `ms`. Returns true if the run stops, and
 * the timeout must have no effect. If the delays ended early in the wait, the peer is to blame.
 */
export const tryStopAtTimeout = (run: Run, ms: number): boolean =>
  tryStopIfDelayedAfter(run, run.now - ms / 2);

/**
 * Like `tryStopAtTimeout`, for the error with which any copy of undici destroys a socket. A timeout
 * of another length than the default is the user's own.
 */
export const tryStopAtUndiciTimeout = (
  { run }: Incarnation,
  socket: object,
  { code, message }: NodeJS.ErrnoException,
): boolean => {
  const { connect, response } = UNDICI_TIMEOUTS;
  if (code === "UND_ERR_CONNECT_TIMEOUT")
    return message.endsWith(` ${connect}ms)`) && tryStopAtTimeout(run, connect);
  if (code !== "UND_ERR_HEADERS_TIMEOUT" && code !== "UND_ERR_BODY_TIMEOUT") return false;

  const key = Object.getOwnPropertySymbols(socket).find((symbol) => symbol.description === "parser");
  const parser: { timeoutValue?: number } | undefined = key && Reflect.get(socket, key);
  return parser?.timeoutValue === response && tryStopAtTimeout(run, response);
};

/**
 * Call this when a server closes a connection that was idle for `ms`. That breaks a request only if
 * the client has written one that is still in flight, or writes one before it learns of the close.
 */
export const noteKeepAliveEnd = ({ incarnation, peer, bytesRead }: Endpoint, ms: number): void => {
  const { run } = incarnation;
  if (peer === null || !peer.isOpen) return;
  if (peer.bytesWritten > bytesRead) tryStopIfDelayedAfter(run, run.now - ms);
  else idleTimes.set(peer, run.now - ms);
};

export const noteWrite = (client: Endpoint): void => {
  const idleSince = idleTimes.get(client);
  if (idleSince !== undefined) tryStopIfDelayedAfter(client.incarnation.run, idleSince);
};
