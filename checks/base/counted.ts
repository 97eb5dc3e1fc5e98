/** Formats whole numbers for people. */

/**
 * Groups digits: `1,234,567`. Replaces `toLocaleString`, whose first call takes ten milliseconds.
 */
export const grouped = (value: number): string => String(value).replace(/\B(?=(?:\d{3})+$)/g, ",");

/** `states`, `copies`. */
export const pluralOf = (noun: string): string => {
  if (/[^aeiou]y$/.test(noun)) return `${noun.slice(0, -1)}ies`;
  return `${noun}${/(?:[sx]|ch|sh)$/.test(noun) ? "es" : "s"}`;
};

/** `1 state`, `288 states`. */
export const counted = (value: number, noun: string): string =>
  `${grouped(value)} ${value === 1 ? noun : pluralOf(noun)}`;
