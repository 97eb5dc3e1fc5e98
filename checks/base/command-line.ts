/** Builds command lines that are ready to be pasted into a shell. */

export const commandLine = (...words: readonly string[]): string =>
  ["npx", "strategos", ...words].map(quoted).join(" ");

/** Quotes a text if a shell would not take it for one word. */
export const quoted = (word: string): string =>
  /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
