/**
 * Loads `libpg-query`: PostgreSQL's own scanner and parsers, compiled to WebAssembly. The package
 * has the grammar of one version of PostgreSQL and no catalog, so it may reject SQL that the server
 * accepts. Callers therefore never report its errors, and leave syntax errors to the server.
 */
import { createRequire } from "node:module";
import type * as PgQuery from "libpg-query";
import { isCompound, orNull } from "../../base/values.ts";

let library: typeof PgQuery;

/**
 * Loads the parser. Await this outside of any simulated host, before any SQL is analysed.
 * `createRequire` hides the package from the bundler, which would separate it from its `.wasm`
 * file.
 */
export const loadSqlParser = (): Promise<void> => {
  library ??= createRequire(import.meta.url)("libpg-query") as typeof PgQuery;
  return library.loadModule();
};

interface LexicalError {
  /** The offset in bytes of the token that the scanner has rejected. */
  readonly offset: number;
  /** Whether that token is a string, quoted name or comment that is never closed. */
  readonly isUnterminated: boolean;
}

/** Runs the scanner up to the end of the text, or up to the first token that it rejects. */
export const scanUntilError = (
  text: string,
): { tokens: readonly PgQuery.ScanToken[]; error: LexicalError | null } => {
  const scan = (part: string) => (part === "" ? [] : library.scanSync(part).tokens);

  try {
    return { tokens: scan(text), error: null };
  } catch (error) {
    if (!library.hasSqlDetails(error)) throw error;

    // The error's position counts code points, but strings are indexed by UTF-16 units. A code
    // point has at most two units, so a prefix of twice that length has all the text before the
    // error.
    const { cursorPosition } = error.sqlDetails!;
    const codePoints = Array.from(text.slice(0, 2 * cursorPosition));
    const accepted = codePoints.slice(0, cursorPosition).join("");
    const isUnterminated = error.message.startsWith("unterminated");
    return {
      tokens: scan(accepted),
      error: { offset: Buffer.byteLength(accepted), isUnterminated },
    };
  }
};

/** Lists all objects and arrays in a parse tree, breadth first. */
export const objectsIn = (tree: object): object[] => {
  const objects = [tree];
  for (const parent of objects)
    for (const child of Object.values(parent)) if (isCompound(child)) objects.push(child);
  return objects;
};

/**
 * Parses a statement, and lists the nodes of its tree. A node's only key is its type, so callers
 * test `"FuncCall" in node`. Returns null unless the text parses as exactly one statement.
 */
export const parseSqlNodes = (sql: string): PgQuery.Node[] | null => {
  const statements = orNull(() => library.parseSync(sql))?.stmts;
  return statements?.length === 1 ? (objectsIn(statements) as PgQuery.Node[]) : null;
};

interface PlpgsqlNode {
  /** Embedded SQL. `parseMode` is 0 for a whole statement, and higher for an expression. */
  readonly PLpgSQL_expr?: { readonly query: string; readonly parseMode?: number };
}

/**
 * Lists the SQL statements in the PL/pgSQL body of a `DO`, `CREATE FUNCTION` or `CREATE PROCEDURE`.
 * Returns null if the parser rejects the body. That also happens to valid code that cannot be
 * compiled without a catalog, such as opening a cursor that is declared with `%TYPE`.
 */
export const statementsInPlpgsql = (definition: string): string[] | null => {
  const tree = orNull(() => library.parsePlPgSQLSync(definition));
  if (tree === null) return null;

  return (objectsIn(tree) as PlpgsqlNode[]).flatMap(({ PLpgSQL_expr: sql }) =>
    sql !== undefined && (sql.parseMode ?? 0) === 0 ? sql.query : [],
  );
};
