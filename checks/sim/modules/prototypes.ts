/**
 * Speeds up classes that get their methods in a loop, as the clients of ioredis and node-redis get
 * one for each command. V8 copies the layout of a class's prototype for each method that is added,
 * which takes quadratic time in every incarnation. But it makes a hash table of a prototype from
 * which a new object inherits, until the first call of a method.
 */
import type { Patches } from "../kernel/patch.ts";

/** Valid only in the body of a class. It calls nothing, and its object is garbage at once. */
const HINT = "static{({__proto__:this.prototype})}";

const INDEXED = /(?<![\w$])([\w$]+)\.prototype\[/g;
/** The brace must end its line, so that no column moves. */
const CLASS = /(?<![\w$])(?:([\w$]+) = )?class(?: ([\w$]+))?(?: extends [\w$.]+)? \{(?=\r?\n)/g;

/**
 * Adds the hint to each class `C` if the code has `C.prototype[`. The patterns only propose places,
 * and V8 is the parser: a stray parenthesis compiles only in a string or a comment.
 */
export const hintPrototypes = (code: string, compiles: (code: string) => boolean): string => {
  const indexed = new Set(Array.from(code.matchAll(INDEXED), ([, name]) => name));
  if (indexed.size === 0) return code;
  const hinted = code.replace(CLASS, (head, variable?: string, name?: string, at = 0) => {
    if (!indexed.has(variable) && !indexed.has(name)) return head;
    const end = at + head.length;
    return compiles(`${code.slice(0, end)})${code.slice(end)}`) ? head : head + HINT;
  });
  return hinted === code || compiles(hinted) ? hinted : code;
};

/** Hosts read the text of a function as it was written. */
export const hideHints = (patches: Patches): void =>
  patches.wrap(Function.prototype, "toString", (_, real) => String(real()).replaceAll(HINT, ""));
