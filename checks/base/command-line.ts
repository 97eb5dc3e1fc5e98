/** Builds a `strategos` command line that can be pasted into a shell. */

export const commandLine = (...words: readonly string[]): string =>
  ["npx", "strategos", ...words].map(quoted).join(" ");

/** Shell-quotes an argument, unless it is safe as it is. */
export const quoted = (word: string): string =>
  /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
