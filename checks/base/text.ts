/** Text for people and shells: counts, English lists, truncation, escaping and quoting. */

/**
 * Adds thousands separators: `1,234,567`. Avoids `toLocaleString`, whose first call takes 10 ms.
 */
export const grouped = (value: number): string =>
  String(value).replace(/(?<!\.\d*)\B(?=(?:\d{3})+(?:\.|$))/g, ",");

/** The English plural of a noun: `states`, `copies`. */
export const pluralOf = (noun: string): string => {
  if (/[^aeiou]y$/.test(noun)) return `${noun.slice(0, -1)}ies`;
  return `${noun}${/(?:[sx]|ch|sh)$/.test(noun) ? "es" : "s"}`;
};

/** Formats a count with its noun, singular or plural: `1 state`, `288 states`. */
export const counted = (value: number, noun: string): string =>
  `${grouped(value)} ${value === 1 ? noun : pluralOf(noun)}`;

/** Joins items as an English list: `a`, `a and b`, `a, b and c`. */
export const listed = (items: readonly string[], joint = "and"): string =>
  items.length < 2
    ? items.join("")
    : `${items.slice(0, -1).join(", ")} ${joint} ${items.at(-1) ?? ""}`;

/** Leaves out what is not a text, or is empty, so that a list can have `condition && text`. */
export const filled = (texts: readonly (string | false | null | undefined)[]): readonly string[] =>
  texts.filter((text): text is string => Boolean(text));

export const capitalised = (text: string): string =>
  text.replace(/^[a-z]/, (first) => first.toUpperCase());

/** Limits text to its first `most` characters, and marks a cut with an ellipsis. */
export const truncated = (text: string, most: number): string =>
  text.length > most ? `${text.slice(0, most)}…` : text;

const INVISIBLE = /[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]/gu;

/**
 * Makes text from models and files safe for terminals and pages: escapes every character that could
 * move the cursor, change the text direction or be invisible.
 */
export const sanitize = (text: string): string =>
  text.replace(INVISIBLE, (character) => `\\u{${character.codePointAt(0)!.toString(16)}}`);

/** Builds a `strategos` command line that can be pasted into a shell. */
export const commandLine = (...words: readonly string[]): string =>
  ["npx", "strategos", ...words].map(quoted).join(" ");

type OptionValue = string | number | boolean | null | undefined;

/**
 * The words of options, by their names without dashes. True is a flag without a value, a list repeats
 * its option, and undefined, null and false leave it out.
 */
export const optionWords = (
  options: Readonly<Record<string, OptionValue | readonly OptionValue[]>>,
): readonly string[] =>
  Object.entries(options).flatMap(([name, values]) =>
    [values].flat().flatMap((value) => {
      if (value === undefined || value === null || value === false) return [];
      return value === true ? [`--${name}`] : [`--${name}`, String(value)];
    }),
  );

/** Shell-quotes an argument, unless it is safe as it is. */
export const quoted = (word: string): string =>
  /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;

/** Replaces each number of a JSON text. Scans, as a pattern for strings overflows on long ones. */
export const mapNumbers = (json: string, replace: (number: string) => string): string => {
  let isInString = false;
  return json.replaceAll(/\\.|"|-?\d[\d.eE+-]*/g, (token) => {
    if (token === '"') isInString = !isInString;
    return isInString || token === '"' ? token : replace(token);
  });
};
