import { at, type Code, type Source } from "./source.ts";

const BANNED: readonly (readonly [RegExp, string])[] = [
  [/\basync\b/g, "async: rules are pure, and so is all beside them"],
  [/(?:[:<|&]|\bas|=>|\bextends)\s*any\b|\bany\s*(?:\[\]|>)/g, "any: schemas give the types"],
  [/\bthrow\b/g, "throw: a failed guard is null"],
];

/** It refuses wrong arguments of the language while a model is loaded, and no rule calls it. */
const ARGUMENTS = "models/language/arguments.ts";

/** Words that no model needs. `Date` and `Math.random` are banned as words of the host. */
export function findBannedWords(files: readonly Code[]): string[] {
  return files
    .filter(({ path }) => path.startsWith("models/") && path !== ARGUMENTS)
    .flatMap((file) => [
      ...BANNED.flatMap(([word, what]) =>
        [...file.code.matchAll(word)].map(({ index }) => at(file, index, what)),
      ),
      ...findTraitors(file),
    ]);
}

/**
 * Traitors belong to the engine. A model may count them in its parameters, in `traitors:` and in
 * `predicts`, but not from its first rules to its `model({`, nor in its properties.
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

/** Openings that lean on the line above, or keep the subject of a sentence for its end. */
const LEANING =
  "The same|And|But|Or|So|Also|Those|Of|As|What|How|(?:In w|To w|W)hich|Who\\w*|Whatever";
const OPENING = new RegExp(String.raw`/\*\*[\s*]*(${LEANING})\b`, "g");

/** Editors show a doc comment alone, so each has to be understood without the line above it. */
export function findLeaningComments(files: readonly Source[]): string[] {
  return files
    .filter(({ path }) => /^(?:models|checks|impl|pages)\//.test(path))
    .flatMap((file) =>
      [...file.text.matchAll(OPENING)].map(({ 1: word, index }) =>
        at(file, index, `a doc comment begins with "${word}": begin with its subject or verb`),
      ),
    );
}

// Written so that this file does not contain what it looks for.
const MACHINE: readonly (readonly [RegExp, string])[] = [
  [/\/(?:work|root)\//g, "a path of one machine"],
  [/\bregistry\.(?:npm|yarn)[a-z]*\./g, "the host of a registry"],
  [/"resolved": "https?:/g, "a lockfile tied to one registry"],
];

/** What only the author's machine knows; the repository must work on any other. */
export function findMachineWords(files: readonly Source[]): string[] {
  return files.flatMap((file) =>
    MACHINE.flatMap(([word, what]) =>
      [...file.text.matchAll(word)].map(({ index }) => at(file, index, what)),
    ),
  );
}
