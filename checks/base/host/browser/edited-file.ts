/**
 * Source locations in a browser, whose only source file is the one in the playground's editor.
 * Its compiled code has the same lines as its text, so no source map is needed.
 */
import { writtenOf } from "../../values.ts";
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

/** Matches the loops that may not end, unlike `for (const item of list)`. */
export const OPEN_LOOP = /\bwhile\s*\(|\bfor\s*\((?!const\b)/;

/**
 * Whether the edited model may be called on made-up states without a time limit. If it loops in an
 * imported function nevertheless, the user can stop the check.
 */
export const canRunUntimed = (): boolean => edited !== null && !OPEN_LOOP.test(edited.code);

/** Finds a function by its text, since a browser has no inspector. A repeated text has no location. */
export const locateByText = (given: unknown): string | null => {
  const callable = writtenOf(given);
  if (edited === null || typeof callable !== "function") return null;

  const [before, ...after] = edited.code.split(Function.prototype.toString.call(callable));
  return after.length === 1 ? `${edited.name}:${before!.split("\n").length}` : null;
};

/** The frames of an error's stack that lie in the edited file, innermost first. */
export const editedFramesOf = ({ stack }: Error): node.UserFrames => {
  const positions = edited === null ? [] : String(stack).split(`${edited.url}:`).slice(1);
  const keys = positions.map((position) => /^[\d:]*/.exec(position)![0]);
  return { keys, locate: () => keys.map((key) => `${edited!.name}:${Number.parseInt(key)}`) };
};

export const locateByStack: typeof node.throwLocation = (error) =>
  editedFramesOf(error).locate()[0] ?? null;
