/** Extracts comments from the source of a model, where it is unambiguous what they describe. */

export interface HeaderComment {
  /** First paragraph of the header comment: the purpose of the protocol and how it works. */
  readonly summary: string;
  /** Paragraphs with a label such as `Source`, `Network` or `Left out`. */
  readonly labelled: readonly (readonly [label: string, text: string])[];
  /** The remaining, unlabelled paragraphs of the header comment. */
  readonly rest: readonly string[];
}

/** Parses the comment at the top of a file, which only line comments may precede. */
export const headerCommentOf = (source: string): HeaderComment => {
  const [, comment = ""] = /^(?:\s|\/\/[^\n]*\n)*\/\*\*([^]*?)\*\//.exec(source) ?? [];
  const paragraphs = textOf(comment)
    .trim()
    .split(/\n{2,}/);
  const [summary = "", ...others] = paragraphs;
  const isLabelled = (paragraph: string): boolean => LABEL.test(paragraph);
  return {
    summary: onOneLine(summary),
    labelled: others.filter(isLabelled).flatMap(labelsOf),
    rest: others.filter((paragraph) => !isLabelled(paragraph)).map(onOneLine),
  };
};

/** The first sentence of a model's summary, for lists of models. */
export const firstSentenceOf = (summary: string): string =>
  summary.split(/(?<=[.?!]) (?=[A-Z`])/, 1).join("");

/** Matches a labelled header paragraph: the label, two or more spaces, then the text. */
const LABEL = /^([A-Z][a-z]*(?: [a-z]+)?) {2,}(?=\S)/m;

const labelsOf = (paragraph: string): readonly (readonly [string, string])[] =>
  paragraph.split(/\n(?=\S)/).map((part) => {
    const [start = "", label = ""] = LABEL.exec(part) ?? [];
    return [label, onOneLine(part.slice(start.length))];
  });

const textOf = (comment: string): string =>
  comment
    .split("\n")
    .map((line) => line.replace(/^ *\* ?/, "").trimEnd())
    .join("\n");

const onOneLine = (text: string): string => text.trim().replaceAll(/\s+/g, " ");

/**
 * Returns the source comment directly above a model's property, scenario or bug. Returns null if
 * there is none, if the source is not auto-formatted, or if the name is declared twice.
 */
export const commentAbove = (source: string, table: string, name: string): string | null => {
  const [head, ...more] = source.split(`\n  ${table}: {\n`).slice(1);
  if (head === undefined || more.length > 0) return null;
  const [inside = ""] = head.split(/^ {2}\},?$/m);
  return commentInside(inside, name);
};

/**
 * Returns the source comment directly above a model parameter, in the `parameters` schema or in a
 * constant `Parameters`; null if there is none.
 */
export const commentOfParameter = (source: string, name: string): string | null => {
  const [, inside = ""] = SCHEMA_OF_PARAMETERS.exec(source) ?? [];
  return commentInside(inside.replaceAll(/^ {2}(?=\S| \*)/gm, "    "), name);
};

const SCHEMA_OF_PARAMETERS =
  /^(?: {2}parameters:|const Parameters =) \w+\.Struct\(\{\n([^]*?)^ *\}\)/m;

/** @param inside source text of an object literal whose entries are indented by four spaces. */
const commentInside = (inside: string, name: string): string | null => {
  const lines = inside.split("\n");
  const keys = [`    ${name}: `, `    ${JSON.stringify(name)}: `];
  const found = lines.flatMap((line, at) => (keys.some((key) => line.startsWith(key)) ? [at] : []));
  const [at] = found;
  return at === undefined || found.length > 1 ? null : commentEndingAt(lines.slice(0, at));
};

const commentEndingAt = (lines: readonly string[]): string | null => {
  const above = lines.join("\n");
  const [, block] = /(?:^|\n) {4}\/\*\*((?:(?!\*\/)[^])*)\*\/$/.exec(above) ?? [];
  if (block !== undefined) return onOneLine(textOf(block));
  const [run] = /(?:(?:^|\n) {4}\/\/.*)+$/.exec(above) ?? [];
  return run === undefined ? null : onOneLine(run.replaceAll(/^ {4}\/\//gm, ""));
};
