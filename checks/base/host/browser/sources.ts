/** Replaces `../sources.ts` in the browser bundle, which has no parser, and no file but the editor's. */
import type * as node from "../sources.ts";
import { editedText } from "./edited-file.ts";

export const sourceOutlineOf: typeof node.sourceOutlineOf = () => null;
export const sourceShownAs: typeof node.sourceShownAs = editedText;
