/** Migrates a stored draft or a shared text that imports Raft's invariants by their former names. */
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

export const migrateImports = (text: string): string =>
  text.includes(FORMER_MODULE)
    ? RENAMINGS.reduce((migrated, [from, to]) => migrated.replaceAll(from, to), text)
    : text;
