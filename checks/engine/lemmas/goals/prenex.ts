/**
 * Recognises the leading quantifiers of a predicate by its source, as in
 * `({ server }) => server.every((one) => server.every((other) => ...))`. Nothing mutable is created
 * before them, so in a pure predicate, their functions can keep no state from one node to the next.
 */
const PARAMETERS = String.raw`(?:[\w$]+|\([\w$\s,:{}[\]]*\))`;
const QUANTIFIER = new RegExp(String.raw`^${PARAMETERS}\s*=>\s*!?[\w$.\s]+\.(?:every|some)\(\s*`);
const ONLY_A_NAME = /^[\w$.]+[\s,]*\)$/;

const MUTATION =
  /\+\+|--|[^=!<>]=(?![=>])|<<=|>>=|\bdelete\b|\bfor\s*\((?!const\b)|\.(?:add|set|push|pop|shift|unshift|splice|clear|next)\(/;
const DECLARATION = /\b(?:const|let)\s*(?:[\w$]+|\{[^=}]*\}|\[[^=\]]*\])\s*=/g;

/** Whether some code seems to assign to a variable, or to change a collection. */
export const seemsToMutate = (source: string): boolean =>
  MUTATION.test(source.replaceAll(DECLARATION, ""));

/**
 * Whether a function that a predicate has passed to `every` or `some` is that of a leading quantifier.
 * @param isFirst whether it is the first that this call of the predicate has passed.
 */
export const isLeadingQuantifier = (
  predicate: string,
  passed: string,
  isFirst: boolean,
): boolean => {
  if (seemsToMutate(predicate)) return false;
  for (let rest = predicate; QUANTIFIER.test(rest);) {
    rest = rest.replace(QUANTIFIER, "");
    if (isFirst && ONLY_A_NAME.test(rest)) return true;
    if (rest.startsWith(passed) && /^[\s,]*\)/.test(rest.slice(passed.length))) return true;
  }
  return false;
};
