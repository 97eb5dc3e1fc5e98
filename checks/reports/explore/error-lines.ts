/** Finds the line of the editor's text that an error is about. Lines count from 1. */
import type { DraftFile } from "./document.ts";

/** The line of the first location in a text, such as `paxos.ts:12`; null if it has none. */
export const lineOfPlace = ({ file }: DraftFile, text: string): number | null =>
  Number.parseInt(text.split(`${file}:`)[1] ?? "") || null;

const TABLES: Readonly<Record<string, string>> = {
  scenario: "scenarios",
  property: "properties",
  bug: "bugs",
};

/**
 * The line that declares the part of a model with which a message begins, such as `scenario duel`,
 * `initial.acceptor` or `acceptor.Prepare`. Data has no source location, so this searches the text
 * for each key after the one before it, and returns the last that it finds; null if it finds none.
 */
export const lineOfPart = ({ text }: DraftFile, message: string): number | null => {
  const [first = "", ...rest] = message.split(":")[0]!.match(/[\w-]+/g) ?? [];
  const rulesStart = text.indexOf(`rules.${first}(`);
  const modelStart = Math.max(0, text.search(/\bmodel\(\{/));
  const after = (start: number, key: string): number => {
    const offset = text.slice(start).search(new RegExp(`(?<![\\w-])${key}["']?:`));
    return offset < 0 ? -1 : start + offset;
  };

  const table = Object.hasOwn(TABLES, first) ? TABLES[first]! : first;
  const position =
    rulesStart >= 0
      ? rulesStart
      : rest.reduce(
          (start, key) => (start < 0 ? start : Math.max(start, after(start, key))),
          after(modelStart, table),
        );
  return position < 0 ? null : text.slice(0, position).split("\n").length;
};
