/**
 * Decides whether a model is a function of its sources. It is unless some code that it imports can
 * reach the environment, the clock, the disk, or a module whose name is not in the sources.
 */
import { dirname, extname, sep } from "node:path";
import { builtFile, moduleFile, shownPath } from "../../base/host/paths.ts";
import { isModule } from "../../io/loaders/load-model.ts";
import type { SourceFile, Sources } from "../../io/modules/source-digest.ts";
import { type Use, usesIn } from "./module-uses.ts";

/** Says where a model may read an input that its sources lack; null if nowhere. */
export const findUnknownInput = (sources: Sources): string | null => findUse(sources, () => false);

/** The same for the inputs that are not recorded either, such as the output of a child process. */
export const findUnrecordedInput = (sources: Sources): string | null =>
  findUse(sources, isRecorded);

const findUse = (
  { roots, files }: Sources,
  isIgnored: (use: Use, text: string) => boolean,
): string | null => {
  const reached = new Set(roots);
  for (const file of reached) {
    const source = files.get(file)!;
    const uses = usesOf(file, source);
    if (uses === null) return `${shownPath(file)} cannot be analysed`;
    for (const use of uses) {
      if (isIgnored(use, source.text)) continue;
      const place = `${shownPath(file)}:${use.line}`;
      if ("impurity" in use) return `${place} ${use.impurity}`;
      if (isPureImport(use.specifier, use.names)) continue;
      const targets = source.imports.get(use.specifier) ?? [];
      const isKnown = (target: string): boolean => files.has(target) || isLanguage(target, file);
      if (targets.length === 0 || !targets.every(isKnown) || use.specifier.startsWith(SCHEMA))
        return `${place} imports ${use.specifier}`;
      for (const target of targets) if (files.has(target)) reached.add(target);
    }
  }
  return null;
};

const isRecorded = (use: Use, text: string): boolean => {
  const name = "impurity" in use ? use.impurity.replace("uses ", "") : use.specifier;
  if (/^(?:node:|global(?:This)?\.)?process$/.test(name)) return !REST_OF_PROCESS.test(text);
  return ("impurity" in use ? RECORDED_GLOBAL : RECORDED_MODULE).test(name);
};

/** These lead only to environment variables and files, or give no input at all. */
const RECORDED_MODULE = /^(?:node:)?(?:fs(?:\/promises)?|path|url)$/;
const RECORDED_GLOBAL =
  /^(?:process\.(?:env|loadEnvFile|stdout|stderr|exit)|import\.meta|__(?:dir|file)name)$/;
const REST_OF_PROCESS =
  /\b(?:argv0?|cwd|exec(?:Argv|Path)|p?pid|platform|arch|versions?|stdin|hrtime|uptime|get\w+Module)\b/;

/** By text, since the models of the catalogue share files. */
const analysed = new Map<string, ReturnType<typeof usesIn>>();

const usesOf = (file: string, { text }: SourceFile): ReturnType<typeof usesIn> => {
  if (extname(file) === ".json") return [];
  if (!isModule(file)) return null;
  const key = `${extname(file)} ${text}`;
  if (!analysed.has(key)) analysed.set(key, usesIn(file, text));
  return analysed.get(key) ?? null;
};

/** The package is all of Effect, which also has clocks, random numbers and configuration. */
const SCHEMA = "@effect/schema";
const PURE_OF_SCHEMA =
  /^(?:Schema(?:AST)?|ParseResult|Either|Option|Array|Brand|Data|Equal|Hash(?:Map|Set)|Match|pipe)$/;

/** The pure exports of modules that also have others. */
const PURE_EXPORTS: ReadonlyMap<string, RegExp> = new Map([
  [SCHEMA, PURE_OF_SCHEMA],
  ["strategos", /^(?:CannotHappen|InvalidModel|UsageError)$/],
  ["crypto", /^createHash$/],
  ["util", /^(?:format|inspect|isDeepStrictEqual)$/],
]);

const isPureImport = (specifier: string, names: readonly string[]): boolean => {
  const name = specifier.replace(/^node:/, "");
  if (/^(?:strategos\/model|ts-pattern|assert(?:\/strict)?)$/.test(name)) return true;
  if (name.startsWith(`${SCHEMA}/`)) return PURE_OF_SCHEMA.test(name.slice(SCHEMA.length + 1));
  const pure = PURE_EXPORTS.get(name);
  return pure !== undefined && names.every((one) => pure.test(one));
};

/** Whether a file of the engine is the modelling language, or what the bundler made of it. */
const isLanguage = (file: string, importer: string): boolean => {
  const built = builtFile("");
  const language = dirname(moduleFile("models/language/protocol"));
  return file.startsWith(language + sep) || (built !== null && importer.startsWith(built + sep));
};
