/** Parses the timestamps that loggers write. `Date.parse` is not enough, since it drops nanoseconds. */

/**
 * Matches a date and a time as in ISO 8601, or a time of day alone. It also allows Python's comma
 * before the fraction, and the name of the zone and the monotonic reading that Go appends.
 */
const TIMESTAMP =
  /^(?:(\d{4})[-/](\d\d)[-/](\d\d)[T ])?(\d\d):(\d\d):(\d\d)(?:[.,](\d{1,9}))?(?: ?(?:Z|UTC)| ?([+-])(\d\d):?(\d\d)?(?: [A-Z\d+-]{3,5})?)?(?: m=[+-][\d.]+)?$/;

/**
 * Returns the nanoseconds since 1970, or since midnight if the text has no date. Without a zone, UTC
 * is assumed. Returns undefined if the text is no timestamp.
 */
export const nanosecondsOf = (text: string): bigint | undefined => {
  const match = TIMESTAMP.exec(text);
  if (match === null) return undefined;

  const [year = 1970, month = 1, day = 1, hour = 0, minute = 0, second = 0] = match
    .slice(1, 7)
    .map((digits) => (digits === undefined ? undefined : Number(digits)));
  const [fraction = "", sign = "+", hours = "0", minutes = "0"] = match.slice(7);
  const zone = Number(`${sign}1`) * (60 * Number(hours) + Number(minutes));
  const days = dayNumber(year, month, day) - dayNumber(1970, 1, 1);
  const seconds = ((days * 24 + hour) * 60 + minute - zone) * 60 + second;
  return BigInt(seconds) * 1_000_000_000n + BigInt(fraction.padEnd(9, "0"));
};

/**
 * Converts a Gregorian date to a count of days from an arbitrary origin. Years are taken to start
 * in March, which puts the leap day last and simplifies the formula.
 */
const dayNumber = (year: number, month: number, day: number): number => {
  const years = month < 3 ? year - 1 : year;
  const leapDays = Math.floor(years / 4) - Math.floor(years / 100) + Math.floor(years / 400);
  return 365 * years + leapDays + Math.floor((153 * ((month + 9) % 12) + 2) / 5) + day;
};
