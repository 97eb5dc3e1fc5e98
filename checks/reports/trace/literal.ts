/** Generates TypeScript source for test files: literals and comments. */
import { splitReference } from "../../base/export-reference.ts";
import { sanitize } from "../../base/text.ts";
import { quote } from "../../model/schema/print.ts";
import { wrapText } from "../render/terminal.ts";

/** Maximum width of a line. A value that does not fit gets a line for each item. */
const WIDTH = 100;

/**
 * Renders a value as a TypeScript expression.
 * @param indent the indentation of the line on which the value begins.
 * @param taken the number of columns already used on that line.
 */
export const literal = (value: unknown, indent = 0, taken: number = indent): string => {
  const short = inline(value);
  // Leave room on the line for the comma or semicolon that follows the value.
  if (taken + short.length + 1 <= WIDTH || typeof value !== "object" || value === null)
    return short;

  if (value instanceof Set || value instanceof Map) return short;

  const inner = " ".repeat(indent + 2);
  const lines = Array.isArray(value)
    ? value.map((item) => literal(item, indent + 2))
    : Object.entries(value).map(([name, item]) => {
        const start = `${keyText(name)}: `;
        return start + literal(item, indent + 2, indent + 2 + start.length);
      });
  const [open, close] = Array.isArray(value) ? ["[", "]"] : ["{", "}"];
  const body = lines.map((line) => `${inner}${line},\n`).join("");
  return `${open}\n${body}${" ".repeat(indent)}${close}`;
};

/** Renders a sentence as lines of a comment. */
export const comment = (sentence: string): readonly string[] =>
  wrapText("// ", sanitize(sentence), 0, 96)
    .split("\n")
    .map((line, index) => (index === 0 ? line : `// ${line}`));

/** Renders a value as a TypeScript expression on one line. */
export const inline = (value: unknown): string => {
  if (typeof value === "string") return quote(value);
  if (typeof value !== "object" || value === null) return String(value);
  if (Array.isArray(value)) return `[${value.map(inline).join(", ")}]`;
  if (value instanceof Set) return `new Set(${value.size === 0 ? "" : inline([...value])})`;
  if (value instanceof Map) return `new Map(${value.size === 0 ? "" : inline([...value])})`;
  const fields = Object.entries(value).map(([name, item]) => `${keyText(name)}: ${inline(item)}`);
  return fields.length === 0 ? "{}" : `{ ${fields.join(", ")} }`;
};

/** Renders a property name. `__proto__` needs brackets, or it would set the prototype. */
const keyText = (name: string): string => {
  if (name === "__proto__") return `["${name}"]`;
  return /^[A-Za-z_]\w*$/.test(name) ? name : quote(name);
};

/** Renders the statement that imports a module's export, such as `./lock.js#large`, as `model`. */
export const modelImport = (reference: string): string => {
  const { file, exported } = splitReference(reference);
  const binding = exported === "default" ? "model" : `{ ${exported} as model }`;
  return `import ${binding} from ${inline(file)};`;
};
