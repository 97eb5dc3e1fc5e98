/**
 * Finds the source positions of functions through V8's inspector, so models need not state them.
 */
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import type { Debugger, Session } from "node:inspector";
import { SourceMap, type SourceMapping } from "node:module";
import { fileURLToPath, pathToFileURL } from "node:url";
import { orNull, writtenOf } from "../values.ts";
import { internalProperty, withInspector } from "./inspector.ts";
import { shownPath } from "./paths.ts";
import { type CallSite, scriptPath, sitesBelow } from "./stack.ts";
import { vitestMapOf } from "./vitest-worker.ts";

/**
 * The source location of each rule, such as `models/commit/two-phase-commit.ts:88`; null if
 * unknown. A rule wrapped by the engine is located by its original function, `written`.
 */
export const locateRules = (given: readonly object[]): readonly (string | null)[] => {
  const rules = given.map(writtenOf);
  const written = rules.filter((rule) => typeof rule === "function");
  const unknown = [...new Set(written)].filter((rule) => !LOCATIONS.has(rule));

  // Without the inspector, reports omit source locations.
  const places = unknown.length === 0 ? null : withInspector((session) => locate(session, unknown));
  unknown.forEach((rule, index) => LOCATIONS.set(rule, places?.[index] ?? null));
  return rules.map((rule) => LOCATIONS.get(rule) ?? null);
};

/** Cache of source locations by function, including failed lookups. */
const LOCATIONS = new WeakMap<object, string | null>();

/**
 * The path of the script that a function was compiled from, without source maps; null if unknown.
 */
export const scriptFileOf = (callable: object): string | null =>
  withInspector((session) => {
    const { scriptId } = locationOf(session, callable)!;
    return fileURLToPath(scriptOf(session, scriptId)!.url);
  });

const locate = (session: Session, rules: readonly object[]): readonly (string | null)[] =>
  rules.map((rule) => {
    const location = locationOf(session, rule);
    const script = location && scriptOf(session, location.scriptId);
    return script ? formatLocation(script, location) : null;
  });

/**
 * Converts a 0-based line and column within a function's text to `file:line`. Returns null if the
 * function cannot be located, or is not the user's code.
 */
export const locateWithin = (callable: object, line: number, column: number): string | null =>
  withInspector((session) => {
    const start = locationOf(session, callable);
    const script = start && scriptOf(session, start.scriptId);
    if (!script || /\/(?:node_modules|models\/language)\//.test(script.url)) return null;

    // V8 locates a function at its parameters, which follow its name if it has one.
    const [head = ""] = /^[\w$ ]*(?=\()/.exec(Function.prototype.toString.call(callable)) ?? [];
    const shift = line === 0 ? (start.columnNumber ?? 0) - head.length : 0;
    const lineNumber = start.lineNumber + line;
    return formatLocation(script, { lineNumber, columnNumber: column + shift });
  });

/**
 * Maps a stack frame to `file:line`; null if its script is unknown or has no source map. The script
 * is found by hash, since a test runner and the simulator may each have compiled the same file.
 */
export const locateFrame = (frame: CallSite): string | null => {
  // The simulator's scripts have no source map, and listing all scripts to learn that is slow.
  if (frame.getFileName()?.endsWith("?simulated")) return null;

  const hash = frame.getScriptHash();
  if (!SCRIPTS_BY_HASH.has(hash)) withInspector(loadAnnouncedScripts);
  if (!SCRIPTS_BY_HASH.has(hash)) withInspector(loadScripts);
  if (!SCRIPTS_BY_HASH.has(hash)) SCRIPTS_BY_HASH.set(hash, null);
  const script = SCRIPTS_BY_HASH.get(hash);
  if (!script?.sourceMap) return null;

  const line = frame.getLineNumber() ?? 1;
  const column = frame.getColumnNumber() ?? 1;
  return formatLocation(script, { lineNumber: line - 1, columnNumber: column - 1 });
};

/** Maps a stack frame to `file:line`, through its script's source map if there is one. */
export const locateSite = (site: CallSite): string =>
  locateFrame(site) ?? `${shownPath(scriptPath(site.getFileName() ?? ""))}:${site.getLineNumber()}`;

interface Script {
  /** The script's file URL, against which its source map is resolved. */
  readonly url: string;
  readonly sourceMap: string | undefined;
  /** Maps compiled positions to source positions. Parsed from the source map on first use. */
  original?: PositionMapper | null;
}

/**
 * Cache of loaded scripts by V8 script id. V8 hashes all sources to list them, which takes longer
 * than most checks, so the cache is refreshed only on a miss.
 */
const SCRIPTS = new Map<string, Script | null>();
/** Cache of loaded scripts by source hash, since a stack frame has no script id. */
const SCRIPTS_BY_HASH = new Map<string, Script | null>();

/** Loaders that evaluate source text name a script by a path instead of a URL. */
const urlOfScript = (name: string): string =>
  name.startsWith("/") ? pathToFileURL(name).href : name;

/** Caches the URL and source map of every loaded script, which V8 lists on `Debugger.enable`. */
const loadScripts = (session: Session): void => {
  session.on("Debugger.scriptParsed", ({ params }) => {
    const url = urlOfScript(params.url);
    // Vitest hides the function that it wraps around a module by a negative offset of the columns.
    const script = url.startsWith("file:")
      ? scriptAt(url, params.sourceMapURL, params.startColumn < 0)
      : null;
    if (!SCRIPTS.has(params.scriptId)) SCRIPTS.set(params.scriptId, script);
    if (!SCRIPTS_BY_HASH.has(params.hash)) SCRIPTS_BY_HASH.set(params.hash, script);
  });
  session.post("Debugger.enable");
};

const scriptAt = (url: string, sourceMap: string | undefined, isOfVitest: boolean): Script => ({
  url,
  sourceMap: sourceMap || (isOfVitest ? vitestMapOf(url) : undefined),
});

const VITEST_WRAPPER = /^'use strict';async \(__vite_ssr_/;
const SOURCE_MAP = /^\/\/# sourceMappingURL=(\S+)/gm;

/** The announced scripts that are not cached yet, each by a function that it defines. */
const ANNOUNCED = new Map<object, { readonly name: string; readonly source: string }>();

/**
 * Makes a compiled script known, so that locating its code needs no list of all scripts.
 * @param member any function that the script defines.
 * @param name the script's path or file URL, as it was given to the compiler.
 */
export const announceScript = (member: object, name: string, source: string): void => {
  ANNOUNCED.set(member, { name, source });
};

const loadAnnouncedScripts = (session: Session): void => {
  for (const [member, { name, source }] of ANNOUNCED) {
    ANNOUNCED.delete(member);
    const sourceMap = [...source.matchAll(SOURCE_MAP)].at(-1)?.[1];
    const script = scriptAt(urlOfScript(name), sourceMap, VITEST_WRAPPER.test(source));
    const hash = createHash("sha256").update(source).digest("hex");
    const location = locationOf(session, member);
    if (location) SCRIPTS.set(location.scriptId, script);
    if (!SCRIPTS_BY_HASH.has(hash)) SCRIPTS_BY_HASH.set(hash, script);
  }
};

const scriptOf = (session: Session, id: string): Script | null => {
  if (!SCRIPTS.has(id)) loadAnnouncedScripts(session);
  if (!SCRIPTS.has(id)) loadScripts(session);
  return SCRIPTS.get(id) ?? null;
};

const locationOf = (session: Session, rule: object): Debugger.Location | undefined =>
  internalProperty(session, rule, "[[FunctionLocation]]")?.value;

type PositionMapper = (line: number, column: number) => { url: string; line: number } | null;

const formatLocation = (
  script: Script,
  { lineNumber, columnNumber = 0 }: Omit<Debugger.Location, "scriptId">,
): string => {
  if (script.original === undefined) script.original = loadSourceMap(script);
  const written = script.original?.(lineNumber, columnNumber);
  const { url, line } = written ?? { url: script.url, line: lineNumber };
  return `${shownPath(fileURLToPath(url.replace(/\?.*$/s, "")))}:${line + 1}`;
};

/** Loads a script's source map, inline or from a file; null if there is none. */
const loadSourceMap = ({ url, sourceMap }: Script): PositionMapper | null => {
  if (sourceMap === undefined || sourceMap === "") return null;
  return orNull((): PositionMapper => {
    const address = new URL(sourceMap, url);
    const map = new SourceMap(JSON.parse(textAt(address)));
    const base = address.protocol === "file:" ? address.href : url;
    return (line, column) => {
      const entry = entryAt(map, line, column);
      if (entry === null) return null;
      return { url: new URL(entry.originalSource, base).href, line: entry.originalLine };
    };
  });
};

/**
 * Returns the source map entry for a function's position. V8 gives the position of the `(` that
 * opens the parameters, but some compilers map only the first parameter, one column later.
 */
const entryAt = (map: SourceMap, line: number, column: number): SourceMapping | null => {
  const findEntry = (position: number): SourceMapping | null => {
    const entry = map.findEntry(line, position);
    return "generatedLine" in entry ? entry : null;
  };
  const entry = findEntry(column);
  const next = findEntry(column + 1);
  const isNextMarked = next?.generatedLine === line && next.generatedColumn === column + 1;
  return entry?.generatedColumn !== column && isNextMarked ? next : entry;
};

const textAt = (address: URL): string => {
  if (address.protocol === "file:") return readFileSync(address, "utf8");
  const [kind = "", data = ""] = address.pathname.split(/,(.*)/s);
  return kind.endsWith(";base64")
    ? Buffer.from(data, "base64").toString("utf8")
    : decodeURIComponent(data);
};

/**
 * Finds the line of a user's function that has triggered a callback, such as the line where a rule
 * reads a field of a Proxy. Returns a function that computes `file:line`, since that is slow. Call
 * this from the callback. The module that defines the callback must also be the caller of the
 * user's function, since that function is recognised on the stack as the module's direct callee.
 */
export const captureCallee = (): (() => string | null) => {
  const [callback, ...outer] = sitesBelow(captureCallee, 50) ?? [];
  const callerIndex = outer.findIndex((frame) => frame.getFileName() === callback!.getFileName());
  const site = outer[callerIndex - 1];
  const file = site?.getFileName();
  if (site === undefined || typeof file !== "string") return () => null;
  return () => locateSite(site);
};
