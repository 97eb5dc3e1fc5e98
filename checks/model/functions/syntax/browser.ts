/**
 * Replaces `side-effects.ts`, `list-order.ts` and `sources.ts` in a browser, which can neither parse
 * a function nor read its closure.
 */
import type * as node from "./side-effects.ts";

const giveUp: typeof node.findSideEffects = () => "unknown";
const isNeverShown = (): boolean => false;
const runAsWritten = <T>(run: () => T): T => run();

class NoSources {
  of(): null {
    return null;
  }
}

export {
  giveUp as findSideEffects,
  isNeverShown as ignoresListOrder,
  NoSources as Sources,
  runAsWritten as withoutShortCircuits,
};
