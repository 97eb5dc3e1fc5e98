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
 * request, or the last line that made a promise in the step that sent it.
 * @param request its arrival.
 */
export const placeOfRequest = (log: RunLog, request: Entry): string | null =>
  getOrCreate(places, request, () => {
    const equals = log.entries.filter((one) => isRequest(one) && textOf(one) === textOf(request));
    const created = log.promises?.created[request.origin!.cause] ?? [];
    return (
      firstFound([request, ...equals], (one) => certainPlace(log, one)) ??
      firstFound(created.slice(-MAX_PROMISES).toReversed(), userPlaceOf) ??
      placeOf(request.origin!.stack)
    );
  });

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
