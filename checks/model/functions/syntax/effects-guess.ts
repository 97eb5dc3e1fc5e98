/**
 * Guesses from a function's own text whether it has side effects. No verdict may rest on the guess.
 * It decides only whether the function is called on states outside its scenario, for a warning.
 * A wrong guess omits that warning, or lets a helper log states that no run reaches.
 *
 * `findSideEffects` cannot serve here. Every passing check needs the answer before the first such
 * call, and loading the parser takes longer than a small check. A browser has no parser at all.
 */
import { findSideEffects } from "./side-effects.ts";

/** Matches text that may log or write, as `seen.add(`, `count += ` and `seen[key] = ` do. */
const SUSPECT =
  /\b(?:console|stdout|stderr)\b|\+\+(\w+)|(\w+)(?:\.\w+|\[[^\]]*\]+)*(?:\.(?:add|push|set|getOrInsert\w*)\(|\+\+|\s*(?:[-+]|\|\||\?\?)?=(?![=>]))/g;
/** Matches text that may be a coverage counter, such as `.s[3]++`. */
const COUNTER = /\.[sf]\[\d+\]\+\+/;

/** Matches innermost brackets, and text in quotes. */
const NESTED = /\([^()[\]{}]*\)|\[[^()[\]{}]*\]|\{[^()[\]{}]*\}|"[^"\n]*"|'[^'\n]*'/g;

const withoutNested = (text: string): string => {
  const flatter = text.replaceAll(NESTED, "_");
  return flatter === text ? text : withoutNested(flatter);
};

/** The variables that a text declares, such as `a` and `b` of `let a = max(c, d), b = 0`. */
const declaredNames = (text: string): ReadonlySet<string | undefined> =>
  new Set(
    [...text.matchAll(/\b(?:const|let|var) /g)].flatMap(({ 0: keyword, index }) => {
      const rest = withoutNested(text.slice(index + keyword.length));
      const [declaration = ""] = rest.split(/[;)}]|(?<![,=\s])\s*\n(?!\s*[,.?:])/, 1);
      return declaration
        .split(",")
        .flatMap((declarator) => /^\s*(\w+)/.exec(declarator)?.[1] ?? []);
    }),
  );

/** Instrumented code gets the full test, since its coverage counters look like side effects. */
export const seemsToHaveSideEffects = (callee: object): boolean => {
  const text = Function.prototype.toString.call(callee);
  if (COUNTER.test(text)) return findSideEffects(callee) !== "none";

  const locals = declaredNames(text);
  const changed = [...text.matchAll(SUSPECT)].map(([, prefixed, name]) => prefixed ?? name);
  return changed.some((name) => !locals.has(name));
};

export const seemsToLog = (callee: object): boolean =>
  /\b(?:console|stdout|stderr)\b/.test(Function.prototype.toString.call(callee));
