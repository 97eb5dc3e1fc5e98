/** What standard output can show. `browser/terminal.ts` replaces this module in a page. */
import { stripVTControlCharacters, styleText } from "node:util";

/**
 * Whether to use colours. NO_COLOR overrides FORCE_COLOR, and both override what the terminal
 * supports.
 */
const isColoured = ((): boolean => {
  const { NO_COLOR = "", FORCE_COLOR } = process.env;
  if (NO_COLOR !== "") return false;
  if (FORCE_COLOR !== undefined) return !["0", "false"].includes(FORCE_COLOR);
  return process.stdout.isTTY && process.stdout.hasColors();
})();

export const styled = (
  formats: readonly ("bold" | "dim" | "green" | "red" | "yellow")[],
  text: string,
): string => (isColoured ? styleText([...formats], text, { validateStream: false }) : text);

/** Strips ANSI colour codes. */
export const unstyled = (text: string): string => stripVTControlCharacters(text);

/** The width of the terminal; Infinity if standard output is none. */
export const columns: number = process.stdout.isTTY ? process.stdout.columns : Infinity;
