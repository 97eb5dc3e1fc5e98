/** Reduces a chunk of the built catalogue to what its model does. */

const COMMENT = String.raw`//.*|/\*[^]*?\*/`;
const QUOTED = String.raw`"(?:\\[^]|[^"\\\n])*"|'(?:\\[^]|[^'\\\n])*'`;
const templateWith = (nested: string): string =>
  String.raw`\x60(?:\\[^]|\$\{(?:${nested}[^}\x60])*\}|[^\x60\\])*\x60`;
const TEMPLATE = templateWith(`${templateWith("")}|`);
const PART = new RegExp(String.raw`(${QUOTED}|${TEMPLATE})|(?:\s|${COMMENT})+`, "g");

/** The bundler names other chunks, and what they export, anew in each build. */
const LINK = /(?<=^|[;}])(?:import|export)(?:(?:\{[^{}]*\}|\*)(?:from"[^"]*")?|"[^"]*");/g;

/** Removes comments and layout. It takes a regular expression for code: the catalogue's allow that. */
export const withoutComments = (text: string): string =>
  text.replaceAll(PART, (part, literal: string | undefined, at: number) => {
    const neighbours = (text[at - 1] ?? "") + (text[at + part.length] ?? "");
    return literal ?? (/^(?:[\w$]{2}|\+\+|--)$/.test(neighbours) ? " " : "");
  });

export const bareCodeOf = (text: string): string => withoutComments(text).replaceAll(LINK, "");
