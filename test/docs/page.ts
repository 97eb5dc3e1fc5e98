/**
 * Executes a documentation page, like a doctest. Fenced blocks are processed from top to bottom:
 *
 *     ts NAME.ts              a file to save (in any language)
 *     diff NAME.ts            a patch to an existing file, with `@@` between hunks
 *     diff NAME.ts taken back a patch that is reverted after the next console block
 *     console                 commands after a `$`, each followed by its output
 *
 * A line of three dots stands for omitted output.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "../cli/strategos.ts";
import type { Project } from "./project.ts";

const FENCE = /^```(\S*)(?: (\S+\.\w+)(?: (taken back))?)?\n([^]*?)^```$/gm;

export interface Block {
  readonly language: string;
  /** The name of the file that the code block creates or patches. */
  readonly name: string;
  readonly isTemporary: boolean;
  readonly text: string;
  /** The offset of the block's text in the page. */
  readonly start: number;
}

export const blocksOf = (page: string): readonly Block[] =>
  [...page.matchAll(FENCE)].map((found) => {
    const [all, language = "", name = "", back, text = ""] = found;
    const start = found.index + all.indexOf("\n") + 1;
    return { language, name, isTemporary: back !== undefined, text, start };
  });

/** Lists the texts of a page's code blocks in one language. */
export const textsOf = (page: string, language: string): readonly string[] =>
  blocksOf(page).flatMap((block) => (block.language === language ? [block.text] : []));

/** Runs a page's commands, and returns the page with their actual output substituted. */
export const executePage = async (page: string, project: Project): Promise<string> => {
  let kept: (readonly [name: string, text: string])[] = [];
  let [result, end] = ["", 0];
  for (const { language, name, isTemporary, text, start } of blocksOf(page)) {
    if (language === "diff") {
      const before = project.read(name);
      if (isTemporary) kept.push([name, before]);
      project.write(name, applyDiff(before, text));
    } else if (name !== "") project.write(name, text);
    if (language !== "console") continue;
    result += page.slice(end, start) + (await printed(text, project));
    end = start + text.length;
    for (const file of kept.toReversed()) project.write(...file);
    kept = [];
  }
  return result + page.slice(end);
};

/** Applies a `diff` block to a file's text. */
export const applyDiff = (file: string, block: string): string =>
  block
    .split(/^@@.*\n/m)
    .filter((change) => change !== "")
    .reduce(applyHunk, file);

/** Applies one diff hunk: replaces its `-` lines with its `+` lines. */
const applyHunk = (file: string, change: string): string => {
  const lines = change.trimEnd().split("\n");
  const side = (sign: string): string =>
    lines
      .filter((line) => line[0] === " " || line[0] === sign)
      .map((line) => `${line.slice(1)}\n`)
      .join("");
  const [before, after] = [side("-"), side("+")];
  if (file.split(before).length !== 2)
    throw new Error(`cannot apply the diff: expected once in the file:\n${before}`);
  return file.replace(before, () => after);
};

const printed = async (block: string, project: Project): Promise<string> => {
  const shown = block.split(/^(?=\$ )/m).map((part) => {
    const [, command = "", output = ""] = /^\$ (.*)\n([^]*)$/.exec(part) ?? [];
    return { command, output };
  });
  const outputs = await project.run(shown.map(({ command }) => command));
  return shown
    .map(({ command, output }, at) => `$ ${command}\n${abridged(outputs[at]?.text ?? "", output)}`)
    .join("");
};

/**
 * Returns the actual output, keeping the page's `...` elisions and timings as far as it matches.
 */
const abridged = (now: string, shown: string): string => {
  const left = linesOf(now);
  const result: string[] = [];
  const parts = shown.split(/^\.\.\.\n/m).map(linesOf);
  for (const [at, part] of parts.entries()) {
    const isLast = at === parts.length - 1;
    const place = at === 0 ? 0 : isLast ? left.length - part.length : indexOfLines(part, left);
    if (place < 0 || !startsWith(left.slice(place), part)) break;
    left.splice(0, place + part.length);
    result.push(...(at === 0 ? [] : ["..."]), ...part);
  }
  return [...result, ...left].map((line) => `${line}\n`).join("");
};

const linesOf = (text: string): string[] => text.split("\n").slice(0, -1);

const indexOfLines = (part: readonly string[], lines: readonly string[]): number =>
  lines.findIndex((_, at) => startsWith(lines.slice(at), part));

const startsWith = (lines: readonly string[], part: readonly string[]): boolean =>
  part.length <= lines.length &&
  part.every((line, at) => maskTimings(line) === maskTimings(lines[at]!));

/** Masks times, rates and memory sizes, which depend on the machine. */
const maskTimings = (line: string): string =>
  line
    .replace(/\d+(?:\.\d+)? s\b(?! of virtual)(?: \([\d,.]+ states\/s\))?/, "some time")
    .replace(/[\d,]+ MiB/, "some memory");

export const pageAt = (path: string): string => readFileSync(join(root, path), "utf8");
