import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import {
  type BabelNode,
  importsIn,
  type ModuleImport,
  parseModule,
} from "../../checks/base/host/syntax.ts";

/** A file's text, and its path relative to the repository root, always with `/`. */
export interface Source {
  readonly path: string;
  readonly text: string;
}

/** A source file with comments and strings blanked, so that prose cannot trigger lint rules. */
export interface Code extends Source {
  /** The text with comments and string contents replaced by spaces, preserving positions. */
  readonly code: string;
  /** The text with only comments replaced by spaces. */
  readonly uncommented: string;
  readonly imports: readonly ModuleImport[];
}

const GENERATED = new Set([".git", "node_modules", "dist", "coverage", "out"]);

/** Reads every text file under the root, tracked or not, except generated folders. */
export function readSources(root: string, folder = ""): Source[] {
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = folder === "" ? entry.name : `${folder}/${entry.name}`;
    // Match by name, not type: in a linked git worktree, .git is a file.
    if (GENERATED.has(entry.name)) return [];
    if (entry.isDirectory()) return readSources(root, path);
    if (!entry.isFile()) return [];
    const text = readFileSync(join(root, path), "utf8");
    return text.includes("\0") ? [] : [{ path, text }];
  });
}

export function isProgram({ path }: Source): boolean {
  return /^(?!checks\/templates)(?:models|checks|impl|test|tools)\/.*\.(?:tsx?|mjs|js)$/.test(path);
}

/** Parses a source file for the lint rules. @throws SyntaxError */
export function toCode({ path, text }: Source): Code {
  const module = parseModule(text);
  if (module === null) throw new SyntaxError(`${path} cannot be parsed`);

  const comments = module.comments.map(({ start, end }): Range => [start, end]);
  const uncommented = blank(text, comments);
  const literals = module.nodes.map(proseOf).filter((range) => range !== null);
  const imports = importsIn(module).filter(({ kind }) => kind !== "require");
  return { path, text, code: blank(uncommented, literals), uncommented, imports };
}

type Range = readonly [start: number, end: number];

/** The range of a literal's text, without its delimiters; null for a node that is code. */
function proseOf(node: BabelNode): Range | null {
  switch (node.type) {
    case "StringLiteral":
    case "DirectiveLiteral":
      return [node.start + 1, node.end - 1];
    case "RegExpLiteral":
      return [node.start + 1, node.start + 1 + node.pattern.length];
    case "TemplateElement":
    case "JSXText":
      return [node.start, node.end];
    default:
      return null;
  }
}

/** Overwrites ranges of a text with spaces, but keeps their line breaks. */
function blank(text: string, ranges: readonly Range[]): string {
  let result = "";
  for (const [start, end] of ranges.toSorted(([a], [b]) => a - b)) {
    result += text.slice(result.length, start);
    result += text.slice(result.length, end).replaceAll(/[^\n]/g, " ");
  }
  return result + text.slice(result.length);
}

/** Formats a violation as `path:line message`, which editors and terminals turn into a link. */
export function at({ path, text }: Source, position: number, what: string): string {
  return `${path}:${text.slice(0, position).split("\n").length} ${what}`;
}
