/** The public types of `w.postgres`. */

/**
 * The options of `w.postgres`: the initial tables, and which PostgreSQL server to use.
 * @category Databases
 */
export interface PostgresOptions {
  /**
   * SQL that creates the tables and their first rows: one script, or several in order. A script may
   * be the output of `pg_dump`.
   */
  readonly schema?: string | readonly string[];
  /**
   * The database's locale, which decides how text is sorted: a name of the system such as
   * `en_US.UTF-8`, or of ICU such as `en-US`. By default, the temporary server sorts by code point,
   * and knows the case of letters beyond ASCII only in a world with `w.app`.
   */
  readonly locale?: string;
  /** The name of the server's host in the simulated network. Default: `postgres`. */
  readonly name?: string;
  /**
   * The URL of a real server on which to create a scratch database. Default: the environment
   * variable `STRATEGOS_POSTGRES_URL`, or else a temporary server that is started on this machine.
   */
  readonly url?: string | undefined;
  /** Whether to use PGlite, on which transactions cannot overlap. Default: false. */
  readonly embedded?: boolean;
}

/**
 * A real PostgreSQL server in a simulated world, as `w.postgres` returns it. Hosts connect to its
 * `url`, and properties read it with `query`.
 * @category Databases
 */
export interface Postgres {
  /** The address for clients in the world. Any user, password and database will do. */
  readonly url: string;
  /**
   * Reads committed rows as JSON values, synchronously. Only properties may call it.
   *
   * @example
   * ```ts
   * import type { WorldBuilder } from "strategos/sim";
   *
   * declare const w: WorldBuilder;
   * const db = w.postgres({ schema: "CREATE TABLE accounts (balance int)" });
   * w.always(
   *   "no overdraft",
   *   () => db.query("SELECT 1 FROM accounts WHERE balance < $1", [0]).length === 0,
   * );
   * ```
   */
  // oxlint-disable-next-line no-explicit-any
  readonly query: <Row = Record<string, any>>(
    sql: string,
    parameters?: readonly unknown[],
  ) => Row[];
}
