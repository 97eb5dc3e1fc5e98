/** Reads the committed rows of all tables of a world's PostgreSQL servers, and their keys. */
import { mapNumbers } from "../../base/text.ts";
import type { RealHost } from "../servers/host.ts";

/** A column that identifies a row, or refers to one. */
interface KeyColumn {
  readonly hasSequence: boolean;
  /** For a foreign key, the column that it refers to, such as `orders.id`. */
  readonly parent: string | null;
}

export interface TableContents {
  /** The rows of each table. */
  readonly rows: ReadonlyMap<string, readonly object[]>;
  /** The names of all columns, such as `orders.id`. */
  readonly columns: readonly string[];
  readonly keys: ReadonlyMap<string, KeyColumn>;
}

/** A partitioned table stands for its partitions. The tables of extensions are left out. */
const CATALOG = `WITH tables AS (
    SELECT c.oid, format('%I.%I', nspname, relname) AS sql,
      CASE nspname WHEN 'public' THEN relname::text ELSE nspname || '.' || relname END AS name
    FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
    WHERE relkind IN ('r', 'p') AND NOT relispartition
      AND nspname !~ '^(pg_|information_schema$|strategos$)'
      AND NOT EXISTS (SELECT FROM pg_depend
        WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype = 'e'))
  SELECT t.sql, t.name AS table, a.attname AS column,
    a.attidentity <> '' OR EXISTS (SELECT FROM pg_attrdef
      WHERE adrelid = t.oid AND adnum = a.attnum AND pg_get_expr(adbin, adrelid) ~ 'nextval')
      AS "hasSequence",
    EXISTS (SELECT FROM pg_constraint
      WHERE conrelid = t.oid AND contype = 'p' AND a.attnum = ANY (conkey)) AS "isPrimary",
    (SELECT min(p.name || '.' || f.attname) FROM pg_constraint JOIN tables p ON p.oid = confrelid
      JOIN pg_attribute f
        ON f.attrelid = confrelid AND f.attnum = confkey[array_position(conkey, a.attnum)]
      WHERE conrelid = t.oid AND contype = 'f') AS parent
  FROM tables t JOIN pg_attribute a ON a.attrelid = t.oid AND a.attnum > 0 AND NOT a.attisdropped
  ORDER BY t.name, a.attnum`;

interface CatalogRow extends KeyColumn {
  readonly sql: string;
  readonly table: string;
  readonly column: string;
  readonly isPrimary: boolean;
}

/** Reads one server during one run. The run must be suspended meanwhile. */
export class TableReader {
  readonly host: RealHost;
  readonly #prefix: string;
  #latest: { readonly activations: number; readonly contents: TableContents } | null = null;

  /** @param isNamed whether the names of tables start with the name of their server. */
  constructor(host: RealHost, isNamed: boolean) {
    this.host = host;
    this.#prefix = isNamed ? `${host.name}.` : "";
  }

  /** Returns null if a session's lock is in the way. */
  async read(): Promise<TableContents | null> {
    const { activations } = this.host;
    if (this.#latest?.activations === activations) return this.#latest.contents;

    const catalog = await this.#query<CatalogRow>(CATALOG);
    if (catalog === undefined) return null;
    const tables = [...new Map(catalog.map(({ table, sql }) => [this.#prefix + table, sql]))];
    const selects = tables.map(([, sql]) => `(SELECT json_agg(t.*) FROM ${sql} t)`);
    const result = await this.#query<{ rows: (string | null)[] }>(
      `SELECT ARRAY[${selects.join(", ")}]::text[] AS rows`,
    );
    if (result === undefined) return null;

    const nameOf = ({ table, column }: CatalogRow): string => `${this.#prefix}${table}.${column}`;
    const keys = catalog
      .filter(({ isPrimary, hasSequence, parent }) => isPrimary || hasSequence || parent !== null)
      .map(
        (key) =>
          [nameOf(key), { ...key, parent: key.parent && this.#prefix + key.parent }] as const,
      );
    const contents = {
      rows: new Map(tables.map(([name], at) => [name, parseRows(result[0]!.rows[at] ?? "[]")])),
      columns: catalog.map(nameOf),
      keys: new Map(keys),
    };
    this.#latest = { activations, contents };
    return contents;
  }

  #query<Row>(sql: string) {
    return this.host.server.query!(sql) as Promise<Row[] | undefined>;
  }
}

/** Keeps a number as text if a double would round it, which could hide a lost update. */
const parseRows = (json: string): readonly object[] =>
  JSON.parse(
    mapNumbers(json, (number) => {
      const digits = number.replace(/(?:\.|(\.\d*?[1-9]))0+$/, "$1");
      const value = Number(digits);
      const isExact = String(value) === digits && Math.abs(value) <= Number.MAX_SAFE_INTEGER;
      return isExact ? digits : `"${digits}"`;
    }),
  ) as readonly object[];

export const mergeContents = (parts: readonly TableContents[]): TableContents => ({
  rows: new Map(parts.flatMap(({ rows }) => [...rows])),
  columns: parts.flatMap(({ columns }) => columns),
  keys: new Map(parts.flatMap(({ keys }) => [...keys])),
});
