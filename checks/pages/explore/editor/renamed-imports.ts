/** Migrates stored drafts and links whose imports are those of an earlier catalogue. */

const FORMER_MODULE = '"strategos/models/promises"';

const RENAMINGS: readonly (readonly [string | RegExp, string])[] = [
  [FORMER_MODULE, '"strategos/models/raft-invariants"'],
  [/\bapplyAlike\b/g, "isStateMachineSafe"],
  ["areComplete, drop, ", "areComplete, "],
  [
    "drop(server)",
    "!areComplete(server, server.flatMap(({ log }) => log.map((term, at) => ({ index: at + 1, term, committedIn: term }))))",
  ],
];

/** Migrates a text that imports Raft's invariants by their former names. */
export const migrateImports = (text: string): string =>
  text.includes(FORMER_MODULE)
    ? RENAMINGS.reduce((migrated, [from, to]) => migrated.replaceAll(from, to), text)
    : text;

const LANGUAGE_IMPORT = /^import \{([^}]*\bSchema as S\b[^}]*)\} from "strategos\/model";\n/m;

/**
 * The texts that a model of the catalogue may have had while it imported `Schema` from
 * `@effect/schema`: its other names were on one line, or on a line each. A stored patch that adds
 * an import quotes these lines.
 */
export const formerTextsOf = (source: string): readonly string[] => {
  const [statement, list] = LANGUAGE_IMPORT.exec(source) ?? [];
  if (statement === undefined || list === undefined) return [];

  const names = list.match(/\w[\w ]*\w/g)!.filter((name) => name !== "Schema as S");
  const layouts = [`\n${names.map((name) => `  ${name},\n`).join("")}`, ` ${names.join(", ")} `];
  return layouts.map((layout) =>
    source
      .replace(statement, `import {${layout}} from "strategos/model";\n`)
      .replace(/^(?=import )/m, 'import { Schema as S } from "@effect/schema";\n'),
  );
};
