/**
 * Finds the source line of a request to a real server. A pool sends it from a callback of its own,
 * so the stack trace of the write often has no line of the user's code.
 */
import { firstFound, getOrCreate } from "../../base/collections.ts";
import type { Entry, RunLog } from "../kernel/log.ts";
import { placeOf, userPlaceOf } from "./places.ts";

/** Reading a stack trace is slow, and a library passes a reply through a few promises only. */
const MAX_PROMISES = 64;

const places = new WeakMap<Entry, string | null>();

/**
 * The first that is known: the line that wrote it, the line that awaits its reply, that of an equal
 * request, or the last line that made a promise in the steps that led to it.
 * @param request its arrival.
 */
export const placeOfRequest = (log: RunLog, request: Entry): string | null =>
  getOrCreate(places, request, () => {
    const equals = log.entries.filter((one) => isRequest(one) && textOf(one) === textOf(request));
    return (
      firstFound([request, ...equals], (one) => certainPlace(log, one)) ??
      latestPlace(log, request) ??
      placeOf(request.origin!.stack)
    );
  });

/** A pool that has no connection yet sends the request after it has logged in, in so many steps. */
const MAX_CAUSES = 12;

const latestPlace = ({ entries, promises }: RunLog, request: Entry): string | null => {
  let at = request.origin!.cause;
  for (let left = MAX_CAUSES; at >= 0 && left > 0; left--) {
    const created = promises?.created[at] ?? [];
    const place = firstFound(created.slice(-MAX_PROMISES).toReversed(), userPlaceOf);
    if (place !== null) return place;
    at = entries[at]!.origin?.cause ?? -1;
  }
  return null;
};

const isRequest = (entry: Entry): boolean => entry.origin?.request === entry;

/** Without the number of its connection. */
const textOf = ({ label }: Entry): string => label.slice(label.indexOf(" "));

const certainPlace = ({ entries, promises }: RunLog, request: Entry): string | null => {
  const reply = entries.findLastIndex(
    ({ origin }) => origin?.request === request && origin.digest !== undefined,
  );
  const resumed = promises?.resumed[reply] ?? [];
  return firstFound([request.origin!.stack, ...resumed.slice(0, MAX_PROMISES)], userPlaceOf);
};
