/** The public types of `w.postgres`. */

export interface PostgresOptions {
  /** SQL that creates the tables and their first rows: one script, or several in order. */
  readonly schema?: string | readonly string[];
  /** The name of its host. Default: `postgres`. */
  readonly name?: string;
  /**
   * A server on which to create a scratch database. Default: the variable `STRATEGOS_POSTGRES_URL`,
   * or else a temporary server, from the programs on this machine.
   */
  readonly url?: string | undefined;
  /**
   * Whether to use PGlite, on which transactions cannot overlap. Default: if the project has it, and
   * there is no server.
   */
  readonly embedded?: boolean;
}

export interface Postgres {
  /** The address for clients in the world. Any user, password and database will do. */
  readonly url: string;
  /** Reads committed rows as JSON values, synchronously. Only properties may call it. */
  // oxlint-disable-next-line no-explicit-any
  readonly query: <Row = Record<string, any>>(
    sql: string,
    parameters?: readonly unknown[],
  ) => Row[];
}
