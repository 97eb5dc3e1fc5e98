import { at, type Code, type Source } from "./source.ts";

const BANNED: readonly (readonly [RegExp, string])[] = [
  [/\basync\b/g, "async: rules and all other model code must be pure"],
  [/(?:[:<|&]|\bas|=>|\bextends)\s*any\b|\bany\s*(?:\[\]|>)/g, "any: schemas give the types"],
  [/\bthrow\b/g, "throw: a failed guard is null"],
];

/** These files validate arguments and build schemas. They throw for misuse, never for a failed guard. */
const EXEMPT = /^models\/language\/(?:arguments|schema[\w-]*)\.ts$/;

/** Finds keywords that are banned in models. `findHostAccess` covers `Date` and `Math.random`. */
export function findBannedWords(files: readonly Code[]): string[] {
  return files
    .filter(({ path }) => path.startsWith("models/") && !EXEMPT.test(path))
    .flatMap((file) => [
      ...BANNED.flatMap(([word, what]) =>
        [...file.code.matchAll(word)].map(({ index }) => at(file, index, what)),
      ),
      ...findTraitors(file),
    ]);
}

/**
 * Finds rules and properties that mention traitors: only the engine injects Byzantine behaviour. A
 * model may count traitors in its parameters, `traitors:` and `predicts`, but may not mention them
 * between its first rules and `model({`, or in its properties.
 */
function findTraitors(file: Code): string[] {
  const { code, uncommented } = file;
  const rules = code.search(/\brules\s*\./);
  if (rules === -1) return [];
  const model = after(code, /\bmodel\s*\(/, rules) ?? code.length;
  const properties = after(code, /\bproperties\s*:/, model) ?? code.length;
  const scenarios = after(code, /\bscenarios\s*:/, properties) ?? code.length;
  return [...uncommented.matchAll(/traitor/gi)]
    .filter(
      ({ index }) => (index > rules && index < model) || (index > properties && index < scenarios),
    )
    .map(({ index }) => at(file, index, "traitor: no rule and no property mentions them"));
}

function after(text: string, pattern: RegExp, start: number): number | null {
  const index = text.slice(start).search(pattern);
  return index === -1 ? null : start + index;
}

/** The spellings that no code may use, each with its replacement. */
const SPELLINGS: readonly (readonly [RegExp, string])[] = [
  [/\(one\) =>/g, "the parameter's noun, as in (property) =>"],
  [/\bgetOrCreate\b/g, "map.getOrInsertComputed(key, create)"],
  [/\bisNativeError\b/g, "Error.isError"],
];

export function findBannedSpellings(files: readonly Code[]): string[] {
  return files.flatMap((file) =>
    SPELLINGS.flatMap(([spelling, replacement]) =>
      [...file.code.matchAll(spelling)].map(({ 0: found, index }) =>
        at(file, index, `${found} is banned: write ${replacement}`),
      ),
    ),
  );
}

const EXPORTED = /^export (?:async |abstract )?(?:const|function\*?|class|type|interface) (\w+)/gm;

/** Both are public, each in its own entry point. */
const PUBLIC_TWICE = "simulate";

/**
 * Finds names that two files of `checks` export. A browser's module repeats the one it replaces.
 */
export function findAmbiguousNames(files: readonly Code[]): string[] {
  const homes = new Map<string, string>();
  return files
    .filter(({ path }) => /^checks\/(?!base\/host\/browser\/|pages\/)/.test(path))
    .flatMap((file) =>
      [...file.code.matchAll(EXPORTED)].flatMap(({ 1: name = "", index }) => {
        const home = homes.get(name) ?? file.path;
        homes.set(name, home);
        if (home === file.path || name === PUBLIC_TWICE) return [];
        return [at(file, index, `${name} is also exported by ${home}`)];
      }),
    );
}

// These patterns are written so that this file does not match them.
const MACHINE: readonly (readonly [RegExp, string])[] = [
  [/\/(?:work|root)\//g, "a machine-specific path"],
  [/\bregistry\.(?:npm|yarn)[a-z]*\./g, "the host of a registry"],
  [/"resolved": "https?:/g, "a lockfile tied to one registry"],
];

/** Finds machine-specific paths and registry URLs, which would break on other machines. */
export function findMachinePaths(files: readonly Source[]): string[] {
  return files.flatMap((file) =>
    MACHINE.flatMap(([word, what]) =>
      [...file.text.matchAll(word)].map(({ index }) => at(file, index, what)),
    ),
  );
}
