/** Compiles the text of the playground's editor to a module for the loader of `linked.ts`. */
import { transform } from "sucrase";
import { lineError } from "../../../base/errors.ts";
import type { ProvidedPackages } from "../../../reports/explore/linked.ts";

/**
 * Strips the types of a TypeScript module, and converts it to CommonJS with the same lines.
 * @throws UsageError, made by `lineError`, for a syntax error.
 */
export const compileDraft = (text: string, provided: ProvidedPackages) => {
  // The block lets a model declare the name `module`, which is also a parameter of CommonJS.
  const code = `"use strict"; {${commonJsOf(text).replace(/^#!.*/, "")}\n}`;
  const packages = Object.keys(provided).filter((name) => code.includes(`require('${name}')`));
  return { code, imports: Object.fromEntries(packages.map((name) => [name, name])) };
};

const commonJsOf = (text: string): string => {
  try {
    return transform(text, { transforms: ["typescript", "imports"], disableESTransforms: true })
      .code;
  } catch (error) {
    const { pos, message } = error as Error & { readonly pos?: number };
    if (pos === undefined) throw error;
    throwAtUnclosedQuote(text);
    throwErrorInArrowBody(text, pos);
    const line = text.slice(0, pos).split("\n").length;
    throw lineError(line, `SyntaxError: ${message.replace(/ \(\d+:\d+\)$/, "")}`);
  }
};

/** Matches a comment, a template or a string, or else, as its group, a quotation mark that is left. */
const QUOTED =
  /\/\/.*|\/\*[^]*?\*\/|`(?:\\.|[^`\\])*`|"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'|(["'])/g;

/** Sucrase lets a string go on to the next quotation mark, and so blames a later line. */
const throwAtUnclosedQuote = (text: string): void => {
  const unclosed = text.matchAll(QUOTED).find(([, mark]) => mark !== undefined);
  if (unclosed === undefined) return;
  const line = text.slice(0, unclosed.index).split("\n").length;
  throw lineError(line, `SyntaxError: a closing ${unclosed[1]} is missing`);
};

/**
 * If the body of `(...) => body` has an error, Sucrase backtracks, and blames the arrow or the return
 * type. It does not do so for `_ => body`, so this compiles the rest of the text in that form.
 */
const throwErrorInArrowBody = (text: string, blamed: number): void => {
  const arrow = /(?<=\)\s*)(?::[^=]*)?=>/y;
  arrow.lastIndex = blamed;
  if (!arrow.test(text)) return;

  const emptyLines = text.slice(0, arrow.lastIndex).replaceAll(/[^\n]/g, "");
  commonJsOf(`${emptyLines}_ =>${text.slice(arrow.lastIndex)}`);
};
