/**
 * Rewrites the SQL that follows the simulation only on some servers. It runs before `rewrite.ts`.
 *
 *     txid_current(), t.xmin     strategos.txid_current(), strategos.xmin(t.xmin)
 *     uuidv7()                   strategos.uuidv7()
 */
import type { SelectStmt } from "libpg-query";
import { words } from "../modules/stand-ins.ts";
import { readSqlCode, type SqlCode } from "./nested-code.ts";
import type { SqlCall } from "./outline.ts";
import { parseSqlNodes } from "./parser.ts";
import { applyEdits, type SqlEdit } from "./rewrite.ts";
import type { Statement } from "./statement.ts";
import { requoteSqlString, sqlIdentifier, type SqlToken } from "./tokens.ts";
import { ID_COLUMNS, ID_FUNCTIONS } from "./transaction-ids.ts";

export interface SimulatedIds {
  readonly transactions: boolean;
  /** Whether `uuidv7` is built in. Before PostgreSQL 18, such a function is the user's own. */
  readonly uuidv7: boolean;
}

const FUNCTIONS = ["uuidv7", ...Object.keys(ID_FUNCTIONS)];
const MENTIONS_IDS = new RegExp(`\\b(?:${[...FUNCTIONS, ...ID_COLUMNS].join("|")})\\b`, "i");

/** Redirects a statement's ids to the simulation, and has `analyse` do the rest. */
export const analyseWithIds = (
  text: string,
  ids: SimulatedIds,
  analyse: (sql: string) => Statement,
): Statement => {
  if (!MENTIONS_IDS.test(text)) return analyse(text);

  const missed = new Set<string>();
  const sql = rewrite(readSqlCode(text), ids, missed);
  const statement = analyse(sql);
  const isStillReal = (name: string): boolean =>
    !FUNCTIONS.includes(name) || new RegExp(`(?<!strategos\\.)\\b${name}"?\\s*\\(`, "i").test(sql);

  return {
    ...statement,
    text,
    usesClock: statement.usesClock || sql.includes("strategos.uuidv7"),
    isVolatile: statement.isVolatile || sql !== text,
    uncontrolled: [...statement.uncontrolled.filter(isStillReal), ...missed],
  };
};

/** @param missed collects the columns that may be read where they cannot be rewritten. */
const rewrite = (code: SqlCode, ids: SimulatedIds, missed: Set<string>): string => {
  const edits = code.outlines.flatMap(({ calls, tokens }): SqlEdit[] => [
    ...calls
      .filter((call) => isSimulated(call, ids))
      .map((call) => ({ range: call, replacement: `strategos.${call.name}` })),
    ...(ids.transactions ? redirectColumns(code, tokens, missed) : []),
  ]);

  for (const [token, inner] of code.nested) {
    const text = rewrite(inner, ids, missed);
    if (text !== inner.text)
      edits.push({ range: token, replacement: requoteSqlString(token, text) });
  }
  return applyEdits(code.text, edits);
};

const isSimulated = (call: SqlCall, ids: SimulatedIds): boolean => {
  const { schema = "pg_catalog", name, argumentStarts } = call;
  if (schema !== "pg_catalog") return false;
  if (name !== "uuidv7") return ids.transactions && Object.hasOwn(ID_FUNCTIONS, name);
  // Another argument may select an overload of the user's, such as `uuidv7(created_at)`.
  return ids.uuidv7 && argumentStarts.every(({ word }) => word === "interval");
};

/** The functions that compare their argument with the server's own ids. */
const NEED_REAL_ID = new Set(words("age mxid_age pg_xact_commit_timestamp"));

const redirectColumns = (
  code: SqlCode,
  tokens: readonly SqlToken[],
  missed: Set<string>,
): SqlEdit[] => {
  const names = tokens.map(sqlIdentifier);
  const columns = new Set(ID_COLUMNS);
  if (!names.includes("pg_locks")) columns.delete("transactionid");
  const parsed = code.isProcedural ? null : columnOffsets(code.text, tokens);

  if (code.isProcedural && names.includes("execute"))
    for (const token of tokens.filter(
      (candidate) => candidate.kind === "string" && !code.nested.has(candidate),
    ))
      for (const word of token.word.split(/\W+/)) if (columns.has(word)) missed.add(word);

  return names.flatMap((name, at) => {
    if (!columns.has(name)) return [];

    let first = at;
    while (names[first - 1] === "." && tokens[first - 2]?.kind === "name") first -= 2;
    if (names[first - 1] === "(" && NEED_REAL_ID.has(names[first - 2]!)) return [];

    const range = { start: tokens[first]!.start, end: tokens[at]!.end };
    const isColumn = parsed?.has(range.start) ?? isInExpression(tokens, first);
    if (isColumn && ![".", "(", "[", "=>", ":="].includes(names[at + 1]!)) {
      const column = tokens.slice(first, at + 1).map(({ text }) => text);
      return { range, replacement: `strategos.${name}(${column.join("")})` };
    }

    if (parsed === null && names[first - 1] !== "as") missed.add(name);
    return [];
  });
};

/**
 * Finds the offsets at which a statement reads a column; null if it does not parse. A bare name in
 * `ORDER BY`, `GROUP BY` or `DISTINCT ON` is left out: it may be an alias, which no call can take.
 */
const columnOffsets = (text: string, tokens: readonly SqlToken[]): Set<number> | null => {
  const { start } = tokens[0]!;
  const nodes = parseSqlNodes(Buffer.from(text).toString("utf8", start, tokens.at(-1)!.end));
  if (nodes === null) return null;

  const keys = new Set(
    nodes.flatMap((node) => {
      if ("SortBy" in node) return node.SortBy.node;
      const { groupClause = [], distinctClause = [] } = node as SelectStmt;
      return [...groupClause, ...distinctClause];
    }),
  );
  return new Set(
    nodes.flatMap((node) =>
      "ColumnRef" in node && !keys.has(node) ? start + node.ColumnRef.location! : [],
    ),
  );
};

const BEFORE_EXPRESSION = new Set(
  words("select perform returning return where and or not if elsif when values := = <> != ||"),
);
const BEFORE_NAMES = new Set(words("; into from join by on set with declare begin loop"));

/** Whether an expression starts at an index, in code that has no parse tree, such as PL/pgSQL. */
const isInExpression = (tokens: readonly SqlToken[], at: number): boolean => {
  const before = tokens.slice(0, at).map(({ word }) => word);
  const previous = before.at(-1) ?? "";
  if (previous !== "," && previous !== "(") return BEFORE_EXPRESSION.has(previous);

  const clause = before.findLast((word) => BEFORE_EXPRESSION.has(word) || BEFORE_NAMES.has(word));
  // After `SET a = 1,` comes the name of a column to assign to.
  return BEFORE_EXPRESSION.has(clause ?? "") && !(clause === "=" && previous === ",");
};
