/** Recognises words, ids and times within the texts that an application stores or sends. */
import { isCompound, orNull } from "../../base/values.ts";

/** An ISO 8601 time, or the seconds or milliseconds since 1970. */
export const TIMESTAMPS =
  /\d{4}-\d\d-\d\d(?:[T ]\d\d:\d\d[\d:.]*(?:Z|[+-]\d\d:?\d\d)?)?|(?<![\d.])[1-4]\d{9}(?:\d{3})?(?!\d)/g;

export const hasTimestamp = (text: string): boolean => text.search(TIMESTAMPS) >= 0;

export const withoutTimes = (text: string): string =>
  text.replaceAll(TIMESTAMPS, "*").replaceAll(/\d?\d:\d\d(?::[\d.]+)?/g, "*");

/** Replaces the segments of a path or key that look like ids: `/v1/orders/7` gives `/v1/orders/*`. */
export const withoutIdSegments = (name: string): string =>
  name.replaceAll(/[^/:?&=]+/g, (segment) => {
    const isRandom = segment.length >= 16 && /(?:[A-Z].*){5}/.test(segment);
    return isRandom || /^(?!v\d$|oauth2$).*\d/.test(segment) ? "*" : segment;
  });

/** Splits a name into lower-case words: `rateLimit:USER_1` gives `rate limit user 1`. */
const spacedWords = (name: string): string =>
  name
    .replaceAll(/(?<=[a-z])(?=[A-Z])|[\W_]+/g, " ")
    .toLowerCase()
    .trim();

/**
 * Returns a test of whether a name contains one of some words, in the singular or plural.
 * @param words patterns between spaces. `log-in` matches `login`, `logIn` and `log_in`.
 */
export const wordTest = (words: string): ((name: string) => boolean) => {
  const pattern = new RegExp(`\\b(?:${words.split(/\s+/).join("|").replaceAll("-", " ?")})s?\\b`);
  return (name) => pattern.test(spacedWords(name));
};

/** Parses a JSON object or array, so that its fields are compared one by one. Other text stays. */
export const parsedIfCompound = (text: string): unknown => {
  const value: unknown = /^[[{]/.test(text) && orNull(() => JSON.parse(text));
  return isCompound(value) ? value : text;
};
