/**
 * Attributes the steps of a run to the HTTP requests that they serve. For a database statement, the
 * context of the write is not enough: a pool sends a queued statement in the context of whichever
 * request has released the connection. So a statement belongs to the request whose promise awaits
 * its reply. If that is ambiguous, it belongs to none.
 */
import { creationStackOf, ownerOf } from "../kernel/context.ts";
import type { RunLog, RunLogEntry } from "../kernel/log.ts";
import type { HandledRequest, TrackedPromise } from "../kernel/request-context.ts";
import { functionsIn } from "../kernel/places.ts";

const waiters = new WeakMap<RunLogEntry, readonly TrackedPromise[]>();

/** The request that a log entry delivers, answers, or serves with a statement; null if unknown. */
export const requestServedBy = (log: RunLog, at: number): HandledRequest | null => {
  const requests = log.context?.requests ?? [];
  const { origin, host, label, kind } = log.entries[at]!;
  if (requests.length === 0 || origin === null) return null;

  const arrivals = requests.filter(({ entry }) => entry === at);
  if (arrivals.length === 1) return arrivals[0]!;

  const { handling } = origin;
  // A statement that is lost in flight has no `origin.request`, since no server has read it.
  const isLost = kind === "message" && origin.session !== undefined;
  const statement = origin.request ?? (isLost ? log.entries[at] : undefined);
  const isResponse =
    handling && /^\d{3}\b/.test(label) && log.entries[handling.entry]!.from === host;
  const request = statement ? senderOf(log, statement, at) : isResponse && handling;
  if (!request || request.hasLeaked) return null;
  return statement && mayServeAnother(log, request, statement) ? null : request;
};

/**
 * Whether a statement is written when its request is over, and a later request has reached the host.
 * A loop that drains a queue of jobs stays in the context of the request that has started it.
 */
const mayServeAnother = (
  { context, entries }: RunLog,
  request: HandledRequest,
  { origin, from }: RunLogEntry,
): boolean =>
  request.answered <= origin!.cause &&
  context!.requests.some(
    ({ id, entry }) => id > request.id && entry <= origin!.cause && entries[entry]!.host === from,
  );

/** @param at the entry of the statement's arrival, of the server's work on it, or of a reply. */
const senderOf = (log: RunLog, statement: RunLogEntry, at: number): HandledRequest | null => {
  const { entries } = log;
  const { cause, handling } = statement.origin!;
  const waiting = waiters.getOrInsertComputed(statement, () => waitingAt(log, statement));
  const answered = waiting.filter(
    ({ settled, settler }) => !settler && entries[settled]?.origin?.request === statement,
  );

  // One write may pipeline the commands of several requests, so a step's own reply counts first.
  const own = answered.filter(
    ({ settled }) => settled === at || entries[settled]!.origin!.cause === at,
  );
  if (own.length > 0) return soleRequestOf(own);
  if (answered.length > 0 && !statement.label.includes("; ")) return soleRequestOf(answered);

  // No reply identifies the request, as when the run ends first. So credit the request in whose
  // context the statement was written, if only that request has just begun to wait.
  // Some clients defer their writes with `setImmediate`.
  let start = cause;
  while (entries[start]?.kind === "immediate") start = entries[start]!.origin?.cause ?? -1;
  const waiter = soleRequestOf([...answered, ...waiting.filter(({ created }) => created >= start)]);
  return answered.length > 0 || waiter === handling ? waiter : null;
};

/** The client's promises that were pending when it wrote a statement, and may await the reply. */
const waitingAt = ({ context }: RunLog, { origin, from }: RunLogEntry): readonly TrackedPromise[] =>
  context!.promises
    .slice(0, origin!.promiseCount)
    .filter(
      ({ settled, promise }) => settled > origin!.cause && ownerOf(promise)?.machine.name === from,
    )
    .filter(mayAwaitReply);

const soleRequestOf = (promises: readonly TrackedPromise[]): HandledRequest | null => {
  const [first, ...others] = new Set(promises.map(({ request }) => request));
  return others.length === 0 ? (first ?? null) : null;
};

/**
 * Whether `new Promise` has made a promise, other than to wait for a connection. The reply to one
 * request can free a pool's connection, and so end such a wait of another request.
 */
const mayAwaitReply = ({ promise }: TrackedPromise): boolean => {
  const stack = creationStackOf(promise);
  const names = stack === null ? [] : functionsIn(stack);
  const at = names.indexOf("Promise");
  return at >= 0 && !names.slice(at + 1, at + 4).some((name) => /^(?:connect|acquire)$/.test(name));
};
