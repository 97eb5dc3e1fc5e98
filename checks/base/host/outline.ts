/**
 * The outline of a source file is what commands need from its syntax tree: the files that it names,
 * and the comments that document a model. Outlines are cached on disk by the hash of the text, so
 * that a command whose sources have not changed need not load the parser.
 */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { orNull } from "../values.ts";
import { pruneCompileCaches } from "./cache-folders.ts";
import { digestOf } from "./machine.ts";
import { cacheFolder } from "./paths.ts";
import {
  type BabelNode,
  constantStringOf,
  findObjectMembers,
  importsIn,
  leadingCommentOf,
  memberKeyOf,
  objectMembersOf,
  openingCommentOf,
  type ParsedModule,
  parseModule,
  SYNTAX_URL,
} from "./syntax.ts";

/** The parts of a model whose entries have comments that reports show. */
export type DocumentedTable = "parameters" | "properties" | "scenarios" | "bugs";

/** The key of an object literal's member, and the comment above the member. */
type DocumentedEntry = readonly [key: string | null, comment: string | null];

interface SourceOutline {
  /** The names of the imported modules, as they are written. */
  readonly specifiers: readonly string[];
  /** All string literals that start with `./` or `../`, which may name modules or data files. */
  readonly relativePaths: readonly string[];
  /** The text of the JSDoc comment at the top of the file; null if there is none. */
  readonly header: string | null;
  readonly tables: Readonly<Record<DocumentedTable, readonly DocumentedEntry[]>>;
}

const FOLDER = join(cacheFolder, "outlines");

/** The outlines that this process has used, by the digest of their source text. */
const outlines = new Map<string, SourceOutline | null>();

/**
 * The length, in characters, of the longest module that is parsed for its imports and comments. A
 * longer module is generated data or a bundle, and would take seconds.
 */
const MAX_LENGTH = 300_000;

/** Returns a module's imports and comments; null if its text has a syntax error, or is too long. */
export const sourceOutlineOf = (text: string): SourceOutline | null => {
  if (text.length > MAX_LENGTH) return null;

  // Strategos may run from its sources or from either of its two builds, and all three use one
  // cache folder. Hashing this file's URL too keeps them from overwriting each other's entries.
  const digest = digestOf(import.meta.url + text);
  if (!outlines.has(digest))
    outlines.set(digest, readOrParse(join(FOLDER, `${digest}.json`), text));
  return outlines.get(digest) ?? null;
};

/**
 * Reads an outline from its cache file, or else parses the text and writes that file. Concurrent
 * processes need no lock, because a partly written file is invalid JSON, and so a cache miss.
 */
const readOrParse = (cacheFile: string, text: string): SourceOutline | null => {
  version ??= digestOfOwnCode();
  const entry = orNull(() => JSON.parse(readFileSync(cacheFile, "utf8")));
  if (entry?.version === version) return entry.outline;

  const module = parseModule(text);
  const outline = module === null ? null : buildOutline(module);
  pruneCompileCaches();
  try {
    mkdirSync(FOLDER, { recursive: true });
    writeFileSync(cacheFile, JSON.stringify({ version, outline }));
  } catch {
    // Ignore a failure to write the cache, as on a full or read-only disk. The next command then
    // parses the text again.
  }
  return outline;
};

/**
 * Identifies the code that builds outlines, so that a change to this code invalidates the cache.
 */
let version: string | undefined;

const digestOfOwnCode = (): string =>
  digestOf([import.meta.url, SYNTAX_URL].map((url) => readFileSync(new URL(url), "utf8")).join());

const buildOutline = (module: ParsedModule): SourceOutline => {
  const strings = module.nodes.flatMap((node) => constantStringOf(node) ?? []);
  const entriesOf = (objects: readonly BabelNode[]): readonly DocumentedEntry[] =>
    objects
      .flatMap((object) => objectMembersOf(object) ?? [])
      .map((member) => [memberKeyOf(member), leadingCommentOf(module, member)]);

  return {
    specifiers: importsIn(module).map(({ specifier }) => specifier),
    relativePaths: strings.filter((string) => /^\.{1,2}\/./.test(string)),
    header: openingCommentOf(module),
    tables: {
      parameters: entriesOf(parameterObjects(module)),
      properties: entriesOf(valuesUnder(module, "properties").filter(mayHoldProperties)),
      scenarios: entriesOf(valuesUnder(module, "scenarios")),
      bugs: entriesOf(valuesUnder(module, "bugs")),
    },
  };
};

/**
 * Guesses whether the object literal after `properties:` holds a model's properties. Those are
 * calls or identifiers, as in `{ safe: always(...) }`. An object with only literal values is other
 * data, such as part of a JSON schema.
 */
const mayHoldProperties = (object: BabelNode): boolean =>
  objectMembersOf(object)?.some(({ value }) => !/Literal$|^ObjectExpression$/.test(value?.type)) ??
  false;

const valuesUnder = (module: ParsedModule, key: string): readonly BabelNode[] =>
  findObjectMembers(module, key).flatMap(({ value }) => value ?? []);

/** Finds the `{...}` in `parameters: S.Struct({...})` and `const Parameters = S.Struct({...})`. */
const parameterObjects = (module: ParsedModule): readonly BabelNode[] => {
  const constants = module.nodes
    .filter(({ type, id }) => type === "VariableDeclarator" && id.name === "Parameters")
    .flatMap(({ init }) => init ?? []);
  return [...valuesUnder(module, "parameters"), ...constants].flatMap(structArgumentsOf);
};

/** The arguments of `S.Struct(...)`, which may be followed by method calls such as `.pipe(...)`. */
const structArgumentsOf = (node: BabelNode): readonly BabelNode[] => {
  if (node.type === "TSAsExpression" || node.type === "TSSatisfiesExpression")
    return structArgumentsOf(node.expression);
  if (node.type !== "CallExpression" || node.callee.type !== "MemberExpression") return [];
  const { object, property } = node.callee;
  return property.name === "Struct" ? node.arguments : structArgumentsOf(object);
};
