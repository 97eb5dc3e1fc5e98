/**
 * The data with which every run starts. A changed table is truncated and filled again: after a
 * `DELETE` its pages would differ, and with them the order of rows and the predicate locks.
 */
import type { Backend, SqlRows } from "./backend.ts";

const OF_USER = "nspname !~ '^pg_' AND nspname NOT IN ('information_schema', 'strategos')";
const RELATIONS = `pg_class c JOIN pg_namespace n ON n.oid = relnamespace AND ${OF_USER}`;
const NAME = "format('%I.%I', nspname, relname)";

const TABLES = `SELECT c.oid, ${NAME}, relpersistence = 'u',
    (SELECT string_agg(quote_ident(attname), ',' ORDER BY attnum) FROM pg_attribute
      WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped AND attgenerated = ''),
    (SELECT string_agg('$ TRIGGER ' || quote_ident(tgname), ',') FROM pg_trigger
      WHERE tgrelid = c.oid AND NOT tgisinternal AND tgenabled IN ('O', 'A'))
  FROM ${RELATIONS} WHERE relkind = 'r'`;

/** Truncating the first relation of a pair takes the second with it. */
const DEPENDENCIES = `SELECT confrelid, conrelid FROM pg_constraint WHERE contype = 'f'
  UNION SELECT inhparent, inhrelid FROM pg_inherits
  UNION SELECT inhrelid, inhparent FROM pg_inherits JOIN pg_constraint ON confrelid = inhparent`;

const USER_OID = "oid >= 16384";
const PERMANENT = `(SELECT c.oid FROM ${RELATIONS} WHERE c.${USER_OID})`;
const versions = (catalog: string, where = USER_OID): string =>
  `SELECT xmin::text FROM ${catalog} WHERE ${where}`;

/** Changes with the schema, but not with `restore`, nor with temporary tables. */
const FINGERPRINT = `SELECT md5(string_agg(part, ',' ORDER BY part)) FROM (${[
  `SELECT (c.oid, relname, relnamespace, relacl, relowner, relrowsecurity, reloptions,
      CASE relkind WHEN 'm' THEN relfilenode END)::text FROM ${RELATIONS}`,
  "SELECT (oid, tgname, tgenabled)::text FROM pg_trigger",
  "SELECT (oid, rolname)::text FROM pg_roles",
  "SELECT count(*)::text FROM pg_stats WHERE schemaname !~ '^(pg_|information_schema)'",
  versions("pg_attribute", `attrelid IN ${PERMANENT}`),
  versions("pg_sequence", `seqrelid IN ${PERMANENT}`),
  versions("pg_namespace", OF_USER),
  versions("pg_type", `${USER_OID} AND typrelid = 0 AND typelem = 0`),
  ...["proc", "constraint", "attrdef", "policy", "rewrite", "enum", "extension"].map((name) =>
    versions(`pg_${name}`),
  ),
  versions("pg_largeobject_metadata"),
].join(" UNION ALL ")}) parts (part)`;

/** Each truncation leaves a dead row in the catalog, and a file until the next checkpoint. */
const RESTORES_PER_VACUUM = 100;

interface Table {
  readonly oid: string;
  readonly name: string;
  readonly isUnlogged: boolean;
  /** A condition that holds if its rows differ from the initial ones. */
  readonly isChanged: string;
  /** Inserts the initial rows; null if there are none. */
  readonly fill: string | null;
  /** Switches its triggers, with `$` for `ENABLE` or `DISABLE`; null if it has none. */
  readonly triggers: string | null;
}

export class Baseline {
  readonly #control: Backend;
  readonly #isOwn: boolean;
  readonly #tables: Table[] = [];
  #dependencies: SqlRows = [];
  /** The OID and the lower-case name of each table, partitioned ones included. */
  #names: SqlRows = [];
  #fingerprint = "";
  /** Queries whose results change if a materialised view is refreshed concurrently. */
  #views: readonly string[] = [];
  /** Queries without a row, each of which restores a sequence. */
  readonly #sequences: string[] = [];
  #restores = 0;

  /** @param isOwn whether the server is a temporary one. */
  constructor(control: Backend, isOwn: boolean) {
    this.#control = control;
    this.#isOwn = isOwn;
  }

  /** Takes the database as it is now. */
  async take(): Promise<void> {
    const control = this.#control;
    for (const row of await control.run(TABLES)) this.#tables.push(await this.#copy(row));
    this.#dependencies = await control.run(DEPENDENCIES);
    this.#names = await control.run(
      `SELECT c.oid, lower(relname) FROM ${RELATIONS} WHERE relkind IN ('r', 'p')`,
    );
    const sequences = await control.run(
      `SELECT c.oid, ${NAME} FROM ${RELATIONS} WHERE relkind = 'S'`,
    );
    for (const [oid, name] of sequences) {
      const [value, isCalled] = (
        await control.run(`SELECT last_value, is_called FROM ${name}`)
      )[0]!;
      this.#sequences.push(`SELECT 0 WHERE setval(${oid}, ${value}, '${isCalled}') IS NULL`);
    }
    await this.#refill(this.#tables);
    const views = await control.run(
      `SELECT ${NAME} FROM ${RELATIONS} WHERE relkind = 'm' AND relispopulated`,
    );
    this.#views = views.map(
      ([name]) => `SELECT (count(*), max(xmin::text::bigint))::text FROM ${name}`,
    );
    this.#fingerprint = await this.#readFingerprint();
  }

  async hasSameSchema(): Promise<boolean> {
    // The query fails if a materialised view is gone.
    return (await this.#readFingerprint().catch(() => null)) === this.#fingerprint;
  }

  /** @param written names of tables. A write that was rolled back leaves no row, but takes a slot. */
  async restore(written: ReadonlySet<string>): Promise<void> {
    const named = this.#names.flatMap(([oid, name]) => (written.has(name!) ? oid : []));
    const known = this.#withDependents(named);
    const others = this.#tables.filter((table) => !known.includes(table));
    const checks = others.map(({ oid, isChanged }) => `SELECT ${oid} WHERE ${isChanged}`);
    const sql = [...checks, ...this.#sequences].join(" UNION ALL ");
    const changed = sql === "" ? [] : (await this.#control.query(sql)).flat();
    await this.#refill(this.#withDependents([...named, ...changed]));
    if (!this.#isOwn || ++this.#restores % RESTORES_PER_VACUUM !== 0) return;
    await this.#control.run("VACUUM pg_class, pg_trigger");
    await this.#control.run("CHECKPOINT");
  }

  /** Recovery from a crash empties unlogged tables. */
  async crash(): Promise<void> {
    const unlogged = this.#tables.filter(({ isUnlogged }) => isUnlogged);
    await this.#refill(unlogged.map((table) => ({ ...table, fill: null })));
  }

  async #readFingerprint(): Promise<string> {
    return (await this.#control.query([FINGERPRINT, ...this.#views].join(" UNION ALL "))).join();
  }

  #withDependents(some: readonly (string | null | undefined)[]): Table[] {
    const oids = new Set(some);
    for (const oid of oids)
      for (const [from, to] of this.#dependencies) if (from === oid) oids.add(to);
    return this.#tables.filter(({ oid }) => oids.has(oid));
  }

  async #copy([oid, name, isUnlogged, columns, triggers]: (string | null)[]): Promise<Table> {
    const copy = `strategos.rows_${oid}`;
    const [count] = (
      await this.#control.run(`ALTER TABLE ${name} SET (autovacuum_enabled = off);
        CREATE TABLE ${copy} AS SELECT ${columns ?? ""} FROM ONLY ${name};
        SELECT count(*) FROM ${copy}`)
    )[0]!;
    const into = `${name} ${columns === null ? "" : `(${columns})`} OVERRIDING SYSTEM VALUE`;
    // `TRUNCATE` has updated the table's row in the catalog, in the transaction that filled it.
    const intact = `SELECT count(*) = ${count}
      AND bool_and(xmin = (SELECT xmin FROM pg_class WHERE oid = ${oid})) FROM ONLY ${name}`;
    return {
      oid: oid!,
      name: name!,
      isUnlogged: isUnlogged === "t",
      isChanged: count === "0" ? `pg_relation_size(${oid}) > 0` : `NOT (${intact})`,
      fill: count === "0" ? null : `INSERT INTO ${into} SELECT * FROM ${copy}`,
      triggers: triggers ? `ALTER TABLE ONLY ${name} ${triggers}` : null,
    };
  }

  /** One statement fills all tables, so that foreign keys are checked only at its end. */
  async #refill(tables: readonly Table[]): Promise<void> {
    if (tables.length === 0) return;
    const switches = (word: string): string[] =>
      tables.flatMap(({ triggers }) => triggers?.replaceAll("$ TRIGGER", `${word} TRIGGER`) ?? []);
    const fills = tables.flatMap(({ fill, oid }) => (fill === null ? [] : `t${oid} AS (${fill})`));
    await this.#control.run(
      [
        // No trigger can be switched while a check is pending.
        ...(tables.some(({ triggers }) => triggers) ? ["SET CONSTRAINTS ALL IMMEDIATE"] : []),
        ...switches("DISABLE"),
        `TRUNCATE ${tables.map(({ name }) => name).join()} CASCADE`,
        ...(fills.length === 0 ? [] : [`WITH ${fills.join()} SELECT`]),
        ...switches("ENABLE"),
      ].join(";"),
    );
  }
}
