/**
 * Finds the user's source line behind a request to a real server. A connection pool sends requests
 * from its own callbacks, so the stack trace of the write often has no line of the user's code.
 */
import { firstFound } from "../../base/collections.ts";
import { withoutConnection } from "../../results/session-labels.ts";
import type { RunLogEntry, RunLog } from "../kernel/log.ts";
import { placeOf, userPlaceOf } from "../kernel/places.ts";

/**
 * How many promises of one step have their stack traces searched for a line of the user's code.
 * Reading a stack trace is slow, and a database library passes a reply through only a few promises
 * before the user's code gets it.
 */
const MAX_PROMISES = 64;

const places = new WeakMap<RunLogEntry, string | null>();

/**
 * Finds the line of the user's code behind a request to a real server, such as an SQL query. It
 * tries, in order:
 * 1. the line that sent the request or awaits its reply;
 * 2. such a line for another request with the same text;
 * 3. the last line that created a promise in the steps that led to the request.
 * @param request the log entry in which the request reaches the server.
 */
export const placeOfRequest = (log: RunLog, request: RunLogEntry): string | null =>
  places.getOrInsertComputed(request, () => {
    const equals = log.entries.filter(
      (entry) => isRequest(entry) && textOf(entry) === textOf(request),
    );
    return (
      firstFound([request, ...equals], (entry) => certainPlace(log, entry)) ??
      latestPlace(log, request) ??
      placeOf(request.origin!.stack)
    );
  });

/**
 * How many steps to walk back from a request in search of the user's code. A pool without an open
 * connection needs several steps to connect and log in before it sends the request.
 */
const MAX_CAUSES = 12;

const latestPlace = ({ entries, promises }: RunLog, request: RunLogEntry): string | null => {
  let at = request.origin!.cause;
  for (let left = MAX_CAUSES; at >= 0 && left > 0; left--) {
    const created = promises?.created[at] ?? [];
    const place = firstFound(created.slice(-MAX_PROMISES).toReversed(), userPlaceOf);
    if (place !== null) return place;
    at = entries[at]!.origin?.cause ?? -1;
  }
  return null;
};

const isRequest = (entry: RunLogEntry): boolean => entry.origin?.request === entry;

/** The label of a request without the number of its connection. */
const textOf = ({ label, origin }: RunLogEntry): string =>
  withoutConnection(origin?.session?.connection, label);

/**
 * The line of the user's code that sent a request or awaits its reply; null if neither is known.
 */
const certainPlace = ({ entries, promises }: RunLog, request: RunLogEntry): string | null => {
  const reply = entries.findLastIndex(
    ({ origin }) => origin?.request === request && origin.digest !== undefined,
  );
  const resumed = promises?.resumed[reply] ?? [];
  return firstFound([request.origin!.stack, ...resumed.slice(0, MAX_PROMISES)], userPlaceOf);
};
