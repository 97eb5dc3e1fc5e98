/** Reads the option `startDate` of a world. */
import { inspect } from "node:util";
import { UsageError } from "../../base/errors.ts";

/** A date of ISO 8601. A time needs its zone, or else the run would depend on the machine's. */
const ISO_DATE = /^(\d{4}-\d\d-\d\d)(?:T\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?:Z|[+-]\d\d:\d\d))?$/;

/**
 * The range of start dates. The driver of Redis subtracts 32 years from the times in a stream, and
 * the result must lie between 1970 and the real date.
 */
const [EARLIEST, LIMIT] = [Date.UTC(2002, 0), Date.UTC(2056, 0)];

/** Returns the date in ms since 1970. @throws UsageError if it is malformed or out of range. */
export const parseStartDate = (date: string): number => {
  const day = ISO_DATE.exec(date)?.[1];
  const time = Date.parse(date);
  // `Date.parse` takes February 30 for a day in March.
  if (day && time >= EARLIEST && time < LIMIT && new Date(day).toISOString().startsWith(day))
    return time;

  throw new UsageError(
    `startDate: expected text such as "2026-03-01" or "2026-03-01T09:30:00Z", from 2002 to 2055, actual ${inspect(date)}`,
  );
};
