/**
 * Finds a misspelt field of a node's state in the editor's text, such as `node.promized`. The editor
 * checks no types, and such a read would only yield undefined.
 */
import { lineError } from "../../base/errors.ts";
import { misspelt } from "../../base/names.ts";
import { fieldNamesOf } from "../../model/faults/restarts.ts";
import type { Instance } from "../../model/instance.ts";

/** @throws UsageError, made by `lineError`. */
export const refuseMisspeltFields = (text: string, { nodes }: Instance): void => {
  const fields = nodes.flatMap(({ shape }) => fieldNamesOf(shape) ?? []);
  for (const [at, line] of text.split("\n").entries())
    for (const [, name] of line.replace(COMMENT, "").matchAll(/(?<![\w.])node\.(\w+)\b(?!\()/g)) {
      const isDeclared = fields.includes(name!) || new RegExp(`(?<![\\w.])${name}\\??:`).test(text);
      const meant = isDeclared ? null : misspelt(name!, fields);
      if (meant !== null)
        throw lineError(at + 1, `no node has a field ${name}; did you mean ${meant}?`);
    }
};

const COMMENT = /\/\/.*|^\s*\/?\*.*/;
