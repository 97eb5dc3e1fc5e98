/**
 * The search derives its delays from the hosts' timers, so a delay may outlast a timeout that the
 * user never wrote: the keep-alive of an HTTP server, or the 10 s that `fetch` waits for a connection.
 * Nearly every test client would then fail, which says nothing about the system under test.
 *
 * So if default delays alone outlast a keep-alive, the server keeps the connection. The request then
 * fares as on a new connection, and the run can still show what its delay does to the system. Before
 * any other such timeout breaks a request, the run stops. The verdict names this bound. With
 * `delays`, or after a fault that takes time, all timeouts have their real effect.
 */
import type { WorldFault } from "../../results/constants.ts";
import { faultsOf } from "../kernel/faults.ts";
import type { Incarnation, Run } from "../kernel/interfaces.ts";
import type { Endpoint } from "./endpoint.ts";

/** The faults that a peer learns of at once, and that therefore cause no timeout. */
const PROMPT_FAULTS: ReadonlySet<WorldFault> = new Set(["crash", "restart", "disconnect"]);

/** How many ms undici waits by default: to connect, for more of a response, and for a ping's reply. */
export const UNDICI_TIMEOUTS = { connect: 10_000, response: 300_000, ping: 60_000 };

const stoppedRuns = new WeakSet<Run>();
/** For the client's end of each connection that a server has closed as idle: since when. */
const idleTimes = new WeakMap<Endpoint, number>();

export const hasStoppedAtTimeout = (run: Run): boolean => stoppedRuns.has(run);

/** Whether default delays have disturbed a run after a given time, and no fault can be to blame. */
const isOnlyDelayedAfter = (run: Run, time: number): boolean => {
  if (!run.compatibility.exemptsPlatformTimeouts || run.reach.given.length > 0) return false;

  const { used } = faultsOf(run).budgets;
  const faultCount = used.values().reduce((sum, count) => sum + count, 0);
  const isDelayed = run.quietAt > time && run.choices.taken.length > faultCount;
  return isDelayed && used.keys().every((fault) => PROMPT_FAULTS.has(fault));
};

const tryStopIfDelayedAfter = (run: Run, time: number): boolean => {
  if (!isOnlyDelayedAfter(run, time)) return false;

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
  const { connect, response, ping } = UNDICI_TIMEOUTS;
  if (message === "HTTP/2: connection unresponsive") return tryStopAtTimeout(run, ping);
  if (code === "UND_ERR_CONNECT_TIMEOUT")
    return message.endsWith(` ${connect}ms)`) && tryStopAtTimeout(run, connect);
  if (code !== "UND_ERR_HEADERS_TIMEOUT" && code !== "UND_ERR_BODY_TIMEOUT") return false;

  return fieldOf(socket, "parser").timeoutValue === response && tryStopAtTimeout(run, response);
};

/** Like `tryStopAtTimeout`, for the timeout of an HTTP/2 stream if undici has set it by default. */
export const tryStopAtStreamTimeout = ({ run }: Incarnation, stream: object, ms: number): boolean =>
  ms === UNDICI_TIMEOUTS.response &&
  "headersTimeout" in fieldOf(stream, "request stream state") &&
  tryStopAtTimeout(run, ms);

/** Reads an object that undici has attached under a private symbol. It is empty if there is none. */
const fieldOf = (owner: object, name: string): { readonly timeoutValue?: number } => {
  const key = Object.getOwnPropertySymbols(owner).find(({ description }) => description === name);
  return Object(key && Reflect.get(owner, key));
};

/**
 * Call this when a server is about to close a connection that has been idle for `ms`. Returns true if
 * it must keep the connection instead.
 */
export const tryKeepIdleConnection = ({ incarnation, peer }: Endpoint, ms: number): boolean => {
  const { run } = incarnation;
  if (peer === null || !peer.isOpen) return false;
  if (!isOnlyDelayedAfter(run, run.now - ms)) {
    idleTimes.set(peer, run.now - ms);
    return false;
  }

  run.assume({ kind: "no-connect-timeout" }, "pass");
  incarnation.note("keeps the connection, since only a default delay has made it idle");
  return true;
};

/** Stops the run if a client writes a request because the close of its idle connection is delayed. */
export const noteWrite = (client: Endpoint): void => {
  const idleSince = idleTimes.get(client);
  if (idleSince !== undefined) tryStopIfDelayedAfter(client.incarnation.run, idleSince);
};
