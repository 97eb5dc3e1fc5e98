/** Replaces `../sources.ts` in a page. */
import type * as node from "../sources.ts";

export const sourceShownAs: typeof node.sourceShownAs = () => null;
