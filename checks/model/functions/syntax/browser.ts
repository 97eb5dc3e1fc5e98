/** Replaces `side-effects.ts` in a browser, which can neither parse a function nor read its closure. */
import type * as node from "./side-effects.ts";

const giveUp: typeof node.findSideEffects = () => "unknown";

export { giveUp as findSideEffects };
