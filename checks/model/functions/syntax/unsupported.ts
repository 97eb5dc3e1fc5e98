/** How an interpreter of a model's functions gives up, and names the line at which it did. */
import { locateWithin } from "../../../base/host/host.ts";
import type { TextPosition } from "./tree.ts";

/** A place in the text of one of the model's functions. */
export interface CodeSite extends TextPosition {
  readonly owner: object;
}

/** Ends a symbolic execution at an operation whose result it cannot know. */
export class UnsupportedOperation extends Error {
  /**
   * The stack trace in the interpreted code: a position in each active function, innermost first.
   */
  readonly sites: CodeSite[] = [];
}

export const giveUp = (reason: string): never => {
  throw new UnsupportedOperation(reason);
};

export const giveUpAt = ({ type }: { readonly type: string }): never =>
  giveUp(`it uses a ${type.replaceAll(/\B[A-Z]/g, " $&").toLowerCase()}; write it without`);

/** Returns `file:line` of the innermost site in the user's own code; null if there is none. */
export const locateSites = (sites: readonly CodeSite[]): string | null =>
  // The parser counts lines from 1, and `Sources` has put one line before the function's text.
  sites
    .map(({ owner, line, column }) => locateWithin(owner, line - 2, column))
    .find((place) => place !== null) ?? null;
