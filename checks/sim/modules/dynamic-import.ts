/** Redirects `import()` in CommonJS. Node's own hook for that needs a command-line flag. */
import { compileFunction } from "node:vm";

/** The function that stands for `import`. It is as long, so that columns stay as they are. */
export const IMPORT = "$mport";

const CANDIDATE = /(?<![\w$\\])import(?=\s*(?:\(|\/[*/]))/g;
/** Means the same as `import` in a string, a comment or a property name, but is no keyword. */
const ESCAPED = String.raw`\u0069mport`;

/** Uses V8 as the parser: a candidate is a keyword if the code does not compile with it escaped. */
export const redirectImports = (code: string): string => {
  const escaped = code.replace(CANDIDATE, ESCAPED);
  if (escaped === code || compiles(escaped) || !compiles(code)) return code;
  return code.replace(CANDIDATE, (word, at: number) =>
    compiles(code.slice(0, at) + ESCAPED + code.slice(at + word.length)) ? word : IMPORT,
  );
};

const compiles = (code: string): boolean => {
  try {
    compileFunction(code);
    return true;
  } catch {
    return false;
  }
};
