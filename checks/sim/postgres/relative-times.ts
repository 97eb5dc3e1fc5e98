/**
 * A *relative time* is a text such as `'now()'` or `'tomorrow 09:00'`, for which PostgreSQL reads its
 * real clock if it converts the text to a time. In a column of text, the same words are plain data.
 * This file finds such texts, and the types that the SQL itself gives them.
 */
import { sqlStringValue, type SqlToken } from "./tokens.ts";

/** Matches text that may contain a relative time, except for the function `strategos.now`. */
export const RELATIVE_WORD = /(?<!strategos\.)(?:now|today|tomorrow|yesterday)\b/i;

/** Matches the words that a relative time can have, including the names of time zones. */
const TIME_WORD =
  /^(?:now|today|tomorrow|yesterday|[ap]m|allballs|infinity|null|z|zulu|utc|[a-z]{0,3}t|(?:a[a-z]+[ac]|etc|europe|indian|pacific|us)\/.+)$/i;
export const MAX_TIME_LENGTH = 100;

export const isRelativeTime = (text: string): boolean =>
  text.length <= MAX_TIME_LENGTH &&
  RELATIVE_WORD.test(text) &&
  /^[\w\s"(){}[\]+,./:-]+$/.test(text) &&
  text.match(/[a-z][a-z_/]*/gi)!.every((word) => TIME_WORD.test(word));

/** Lists the string constants that may be relative times, each with its index in `tokens`. */
export const relativeTimesIn = (tokens: readonly SqlToken[]) =>
  tokens.flatMap((token, at) => {
    const value = RELATIVE_WORD.test(token.text) ? sqlStringValue(token) : null;
    return value !== null && isRelativeTime(value) ? { token, at, value } : [];
  });

/** Splits the rows of a `COPY` at the usual delimiters. Returns nothing if no field can be a time. */
export const timeCandidatesInCopy = (rows: string): readonly string[] =>
  RELATIVE_WORD.test(rows) ? [...new Set(rows.split(/[\t\r\n,;|]/))] : [];

export const TIME_TYPE = "(?:date|time(?:stamp)?(?:tz)?|(?:date|ts|tstz)(?:multi)?range)";

const CAST = String.raw`(?:pg_catalog \. )?${TIME_TYPE}(?: |$)`;
const DIRECT_CAST = new RegExp(String.raw`^(?:(?:\) )?::|as) ${CAST}`);
const CAST_OF_TEXT = new RegExp(String.raw`^:: text (?:\) )?:: ${CAST}`);
const DECLARATION = new RegExp(
  String.raw`(?:^| )${TIME_TYPE}(?: \( \d \))?(?: with(?:out)? time zone)?` +
    String.raw`(?:(?: not| null| unique| primary key)* default(?: \()?)?$`,
);

/** How many tokens on each side of a constant these patterns can span. */
const REACH = 14;

const wordsOf = (tokens: readonly SqlToken[], start: number, end: number): string =>
  tokens
    .slice(Math.max(0, start), end)
    .map(({ kind, word }) => (kind === "string" ? "?" : word.replaceAll('"', "")))
    .join(" ");

/** Whether `tokens[at]` is converted as in `'now'::date` or `CAST('now' AS date)`. */
export const isCastToTime = (tokens: readonly SqlToken[], at: number): boolean => {
  const next = tokens[at + 1]?.word;
  if (next === "as" && wordsOf(tokens, at - 2, at) !== "cast (") return false;
  if (next === ")" && !opensGroup(tokens, at - 1)) return false;
  return !isDeclaredTime(tokens, at) && DIRECT_CAST.test(wordsOf(tokens, at + 1, at + REACH));
};

/** Whether `tokens[at]` is converted anew for each use, as in the `('now'::text)::date` of old dumps. */
export const isCastAtRunTime = (tokens: readonly SqlToken[], at: number): boolean =>
  CAST_OF_TEXT.test(wordsOf(tokens, at + 1, at + REACH)) &&
  (tokens[at + 3]!.word !== ")" || opensGroup(tokens, at - 1));

/** Whether a type precedes `tokens[at]`, as in `date 'today'` or `at timestamp DEFAULT 'now()'`. */
export const isDeclaredTime = (tokens: readonly SqlToken[], at: number): boolean =>
  DECLARATION.test(wordsOf(tokens, at - REACH, at));

/** Whether `tokens[at]` is a parenthesis that cannot begin the arguments of a function. */
const opensGroup = (tokens: readonly SqlToken[], at: number): boolean =>
  tokens[at]?.word === "(" &&
  (tokens[at - 1]?.kind !== "name" || /^(?:default|select|return)$/.test(tokens[at - 1]!.word));
