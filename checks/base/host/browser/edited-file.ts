/**
 * Source locations in a browser, whose only source file is the one in the playground's editor.
 * Its compiled code has the same lines as its text, so no source map is needed.
 */
import type * as node from "../host.ts";

interface EditedFile {
  readonly name: string;
  readonly text: string;
  readonly code: string;
  /** The address of the script with `code`, as stack traces show it. */
  readonly url: string;
}

let edited: EditedFile | null = null;

export const setEditedFile = (file: EditedFile): void => {
  edited = file;
};

export const editedText = (name: string): string | null =>
  edited?.name === name ? edited.text : null;

/** Finds a function by its text, since a browser has no inspector. A repeated text has no location. */
export const locateByText = (given: unknown): string | null => {
  const callable: unknown = Object(given).written ?? given;
  if (edited === null || typeof callable !== "function") return null;

  const [before, ...after] = edited.code.split(Function.prototype.toString.call(callable));
  return after.length === 1 ? `${edited.name}:${before!.split("\n").length}` : null;
};

export const locateByStack: typeof node.throwLocation = ({ stack }) => {
  if (edited === null) return null;
  const [, position] = String(stack).split(`${edited.url}:`);
  return position === undefined ? null : `${edited.name}:${Number.parseInt(position)}`;
};
