/** Guesses whether a function has side effects, where parsing it would take too long. */
import { findSideEffects } from "./side-effects.ts";

/** Matches text that may log or write, as `seen.add(`, `count += ` and `seen[key] = ` do. */
const SUSPECT =
  /\b(?:console|stdout|stderr)\b|\+\+(\w+)|(\w+)(?:\.\w+|\[[^\]]*\]+)*(?:\.(?:add|push|set)\(|\+\+|\s*(?:[-+]|\|\||\?\?)?=(?![=>]))/g;
/** Matches text that may be a coverage counter, such as `.s[3]++`. */
const COUNTER = /\.[sf]\[\d+\]\+\+/;

/**
 * A guess from a function's own text, on which no verdict may rest. It serves ordinary checks, which
 * take less time than loading the parser. Only instrumented code gets the full test.
 */
export const seemsToHaveSideEffects = (callee: object): boolean => {
  const text = Function.prototype.toString.call(callee);
  if (COUNTER.test(text)) return findSideEffects(callee) !== "none";

  const locals = new Set([...text.matchAll(/\b(?:const|let|var) (\w+)/g)].map(([, name]) => name));
  const changed = [...text.matchAll(SUSPECT)].map(([, prefixed, name]) => prefixed ?? name);
  return changed.some((name) => !locals.has(name));
};
