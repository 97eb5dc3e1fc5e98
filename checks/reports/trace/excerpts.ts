/** Reads source excerpts for HTML reports: the code of a rule, with the comment above it. */
import type { Model } from "../../../models/language/protocol.ts";
import { cached } from "../../base/collections.ts";
import { locateRules } from "../../base/host/host.ts";
import { sourceShownAs } from "../../base/host/sources.ts";
import { sanitize } from "../../base/text.ts";
import type { Excerpt, Excerpts } from "../render/page.ts";
import { commentAbove } from "./source-comments.ts";

/** Maximum number of lines in the source excerpt of a rule; the rest is truncated. */
const MAX_LINES = 40;
/** Maximum number of lines of the comment above a rule. */
const MAX_COMMENT = 6;

/** Returns source excerpts by location, such as `lock.ts:21`. Unreadable files are skipped. */
export const excerptsOf = (places: Iterable<string>, select = excerptFrom): Excerpts => {
  const linesOf = cached((path: string) => sourceShownAs(path)?.split(/\r?\n/) ?? []);
  const excerpts = [...new Set(places)].flatMap((place) => {
    const { path, line } = parseLocation(place);
    const excerpt = select(linesOf(path), line);
    return excerpt === null ? [] : [[sanitize(place), excerpt] as const];
  });
  return Object.fromEntries(excerpts);
};

/** The number of source lines to show above and below a location. */
const CONTEXT_LINES = 3;
/** Source lines are truncated to this length, since a minified package has very long lines. */
const MAX_WIDTH = 200;

/**
 * Returns the few source lines around each location, such as `server.ts:21`. This suits a location
 * that is a single call, whereas `excerptsOf` extracts a whole function.
 */
export const excerptsAround = (places: Iterable<string>): Excerpts =>
  excerptsOf(places, (lines, line) => {
    if (lines[line - 1] === undefined) return null;
    const start = Math.max(1, line - CONTEXT_LINES);
    const shown = lines
      .slice(start - 1, line + CONTEXT_LINES)
      .map((text) => text.slice(0, MAX_WIDTH));
    return { line: start, text: dedent(shown.map((text) => text.replaceAll("\t", "  "))) };
  });

/**
 * Returns the comment above a property in its model, or null.
 * @param place source location of the property's predicate, which may be a helper in another file.
 */
export const propertyComment = (model: Model, place: string, property: string): string | null => {
  const commentInFileOf = (location: string): string | null => {
    const text = sourceShownAs(parseLocation(location).path);
    return text === null ? null : commentAbove(text, "properties", property);
  };

  const comment =
    commentInFileOf(place) ?? commentInFileOf(locateRules([model.population])[0] ?? "");
  return comment === null ? null : sanitize(comment);
};

const parseLocation = (place: string): { readonly path: string; readonly line: number } => {
  const [, path = "", line = ""] = /^(.*):(\d+)$/s.exec(place) ?? [];
  return { path, line: Number(line) };
};

/**
 * Returns the excerpt that begins at `line`: all lines that are indented further, and the brackets
 * that close it. This relies on indentation alone, so no language has to be parsed. Returns null
 * for an empty line.
 */
export const excerptFrom = (lines: readonly string[], line: number): Excerpt | null => {
  const first = lines[line - 1];
  if (first === undefined || first.trim() === "") return null;

  const depth = indentOf(first);
  let end = line;
  let isOpen = true;
  while (isOpen && end < lines.length && end - line < MAX_LINES) {
    const next = lines[end] ?? "";
    if (next.trim() !== "" && indentOf(next) <= depth) {
      if (indentOf(next) < depth || !CLOSES.test(next)) break;
      isOpen = OPENS.test(next);
    }
    end++;
  }

  const start = startAbove(lines, line);
  const text = dedent(lines.slice(start - 1, end));
  const isTruncated = isOpen && end - line === MAX_LINES && end < lines.length;
  return { line: start, text: `${text.trimEnd()}${isTruncated ? "\n…" : ""}` };
};

const dedent = (lines: readonly string[]): string => {
  const margin = Math.min(...lines.filter((text) => text.trim() !== "").map(indentOf));
  return lines.map((text) => sanitize(text.slice(margin))).join("\n");
};

const CLOSES = /^\s*[)\]}]/;
const OPENS = /[([{]\s*$|=>\s*$/;

const indentOf = (text: string): number => /^\s*/.exec(text)![0].length;

/** Returns the first line of the comment directly above, or `line` if there is none. */
const startAbove = (lines: readonly string[], line: number): number => {
  let start = line;
  while (line - start < MAX_COMMENT && /^\s*(?:\/\/|\/?\*)/.test(lines[start - 2] ?? "")) start--;
  // Omit a comment that exceeds the line limit instead of showing a fragment.
  const isWhole = /^\s*\/[/*]/.test(lines[start - 1] ?? "");
  return isWhole ? start : line;
};
