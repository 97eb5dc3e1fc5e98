/**
 * The scratch database in which a search runs. It is created once from the world's schema, and
 * restored before each run. All of the user's SQL passes through this class to be analysed, so it
 * knows what to refuse, what the verdict must assume, and what a run may have changed.
 */
import type { WorldAssumption } from "../kernel/caveats.ts";
import type { BuiltInServerHost } from "../servers/driver.ts";
import { type Backend, SqlError, type SqlRows } from "./backend.ts";
import { BackendPool, connectDriver } from "./backend-pool.ts";
import { Baseline } from "./baseline.ts";
import type { DatabaseServer, SessionParameters } from "./cluster.ts";
import {
  CREATE_FUNCTIONS,
  createSequencesSql,
  SET_ADVANCING,
  SET_ENTROPY,
  SET_TIMES,
} from "./functions.ts";
import { sqlLabel } from "./labels.ts";
import { revealsLocale } from "./locale.ts";
import { CREATE_RAISE_LOCK_ERROR } from "./lock-errors.ts";
import type { Migration } from "./migration.ts";
import { analyseWithIds, type SimulatedIds } from "./rewrite-ids.ts";
import { CREATE_POINT_FUNCTIONS } from "./point-functions.ts";
import { isRelativeTime } from "./relative-times.ts";
import { readBypassedTables, RowSecurityAssumption } from "./row-security.ts";
import { SchemaLoader } from "./schema-loader.ts";
import { controlConnections } from "./sequences.ts";
import { createGuardSql } from "./shared-catalogs.ts";
import { analyseStatement, type Statement } from "./statement.ts";
import { TimeResolver } from "./time-resolver.ts";
import { splitStatements } from "./tokens.ts";
import { CREATE_ID_FUNCTIONS, ID_ORIGINS, RESTART_IDS } from "./transaction-ids.ts";
import { driverSqlMessages, executeMessages, prepareMessage } from "./wire.ts";

/**
 * Makes the transaction of a property's query read-only. The query gives up on a lock at once: all
 * clients are suspended while it runs, so the lock would never be released. With `row_security`
 * off, the query fails if a policy would hide rows from it.
 */
const READ_ONLY = `SELECT WHERE set_config('transaction_read_only', 'on', true) ||
  set_config('lock_timeout', '1', true) || set_config('row_security', 'off', true) IS NULL`;
const LOCK_NOT_AVAILABLE = "55P03";
const INSUFFICIENT_PRIVILEGE = "42501";
const NEEDS_ALL_ROWS =
  "a property must see all rows, so query the table itself, as a superuser or on the temporary server";

const ROLE_SETTINGS = "SELECT * FROM pg_db_role_setting ORDER BY 1, 2";

const SYSTEM_RELATIONS = `SELECT relname FROM pg_class
  WHERE relnamespace = 'pg_catalog'::regnamespace AND relkind IN ('r', 'v')`;

/**
 * A cache of analysed SQL is emptied at this many entries. Clients that write values into their
 * SQL, instead of passing parameters, would otherwise make it grow without bound.
 */
const MAX_CACHED_TEXTS = 10_000;

export interface DatabaseSetup {
  readonly scripts: readonly string[];
  readonly migrations: readonly Migration[];
  readonly locale: string | undefined;
  /** The time at which the scripts run, and each run starts, in ms since 1970. */
  readonly epoch: number;
  /** Whether the world calls `w.app`. */
  readonly hasApps: boolean;
  /** Whether the default locale is one of UTF-8. With old replay tokens, it is the locale C. */
  readonly prefersUtf8: boolean;
}

export class ScratchDatabase {
  readonly server: DatabaseServer;
  /** The connection for the driver's own queries, and for those of properties. */
  control!: Backend;
  times!: TimeResolver;
  /**
   * Whether any SQL so far reads the clock, as `now()` does. Until then, the driver saves the work
   * of sending the simulated time to the server.
   */
  usesClock: boolean;
  /** Whether a routine contains `LISTEN`, so that any session may be listening. */
  hasListeningCode = false;
  /**
   * Whether some SQL view or function may give a new result although nothing was committed, for
   * example because it reads the clock.
   */
  hasVolatileCode = false;
  readonly #setup: DatabaseSetup;
  /** What every verdict must assume about the database's locale and roles. */
  #setupAssumptions: WorldAssumption[] = [];
  /** How the database's locale differs from the one that is wanted. */
  #localeAssumptions: readonly WorldAssumption[] = [];
  /** The roles whose owners or grants the schema could not apply. */
  #skippedRoles: ReadonlySet<string> = new Set();
  #simulatedIds!: SimulatedIds;
  /** Whether `clock_timestamp()` currently advances within a statement. */
  #isAdvancing = false;
  /** Whether UUIDs and salts derive from a counter (`SET_ENTROPY`), or will from the next statement. */
  #entropy: "random" | "due" | "counter" = "random";
  /** Caches the division of clients' simple queries into statements, by their text. */
  readonly #splits = new Map<string, readonly string[]>();
  /** Caches the analysis of statements, by their text. */
  readonly #statements = new Map<string, Statement>();
  readonly #propertyQueries = new Map<string, Statement>();
  #backends!: BackendPool;
  #baseline!: Baseline;
  #systemRelations: ReadonlySet<string> = new Set();
  /** The roles that the schema has created. A client that names one logs in as that role. */
  #roles: readonly string[] = [];
  /** The tables whose row-level security the driver's user bypasses at the start of a run. */
  #bypassedTables: readonly string[] = [];
  #rowSecurity!: RowSecurityAssumption;
  /**
   * The statements of the user's schema whose effects reach into every run:
   * - definitions of functions and procedures, which any run may call;
   * - uses of something that the simulator cannot control, for which each run records an
   * assumption.
   */
  #schemaCode: Statement[] = [];
  /**
   * Whether a statement of the current run, or a routine that it calls, may change PostgreSQL's
   * system catalogs, as `CREATE TABLE` does.
   */
  #mayHaveChangedCatalogs = false;
  /** The statements that clients have sent in the current run. */
  readonly #runStatements = new Set<Statement>();
  #host: BuiltInServerHost | null = null;

  constructor(server: DatabaseServer, setup: DatabaseSetup) {
    this.server = server;
    this.#setup = setup;
    // A real server is sent the simulated time only once some SQL reads the clock. PGlite gets it
    // from the start: its clock cannot be set within a transaction, where the first `now()` may
    // appear.
    this.usesClock = server.kind === "embedded";
  }

  /** Drops the database if it exists, creates it from the schema, and saves its initial state. */
  async create(): Promise<void> {
    this.disconnect();
    const { scripts, migrations, locale, epoch, hasApps, prefersUtf8 } = this.#setup;
    this.#localeAssumptions = await this.server.createDatabase(locale, prefersUtf8);
    this.#setupAssumptions = this.#localeAssumptionsOf(scripts);
    this.control = await connectDriver(this.server);
    this.times = new TimeResolver(this.server.kind === "embedded" ? null : this.control);
    this.#entropy = "random";
    this.#backends = new BackendPool(this.server, this.control);
    this.#systemRelations = new Set(
      (await this.control.run(SYSTEM_RELATIONS)).map(([name]) => name!),
    );
    await this.control.run(
      [
        CREATE_FUNCTIONS,
        CREATE_POINT_FUNCTIONS,
        CREATE_RAISE_LOCK_ERROR,
        createGuardSql(this.guardsCommits),
        createSequencesSql(0),
      ].join(";"),
    );
    await this.#setUpIds();
    // Replay tokens of all versions share the initial rows, so these keep the times of version 1.
    await this.#setAdvancing(hasApps);

    const loader = await connectDriver(this.server);
    try {
      await this.setTimes(loader, epoch * 1000);
      await loader.run("SELECT setseed(0)");
      this.#schemaCode = [];
      const schema = new SchemaLoader(this.server, loader, (sql) => this.#analyseSchema(sql));
      await schema.load(scripts);
      // A migrator's connections run in parallel, but must take turns on the control connection.
      let latest = Promise.resolve("");
      for (const migrate of migrations)
        await migrate({
          server: this.server,
          load: (script) => schema.load([script]),
          nameTimes: (values, text) => schema.nameTimes(values, text),
          translate: (text) =>
            (latest = latest.then(async () => (await this.#analyseSchema(text)).sql)),
        });
      this.#setupAssumptions.push(...schema.assumptions);
      this.#skippedRoles = schema.skippedRoles;
    } finally {
      loader.close();
    }

    this.#roles = await this.server.roles();
    this.#bypassedTables = await readBypassedTables(this.control);
    // If one run has changed a definition, most runs will, so comparing definitions wastes time.
    const isFirst = this.#baseline === undefined;
    this.#baseline = new Baseline(this.control, this.server.kind, isFirst);
    await this.#baseline.take();
  }

  /**
   * Restores the database to its initial state for a new run. Also adds to that run the assumptions
   * that the schema causes, for example by enabling row-level security that the driver's user
   * bypasses.
   */
  async reset(host: BuiltInServerHost): Promise<void> {
    this.#host = host;
    await this.#undoRun();
    controlConnections.set(host, this.control);
    if (this.#simulatedIds.transactions) await this.command(RESTART_IDS, [ID_ORIGINS.run]);
    if (this.#isAdvancing !== host.advancesClockReadings)
      await this.#setAdvancing(host.advancesClockReadings);
    if (this.#entropy === "counter") await this.command(SET_ENTROPY, [0]);
    this.#entropy = this.#schemaCode.some(({ setsSeed }) => setsSeed) ? "due" : "random";
    this.#runStatements.clear();
    this.#mayHaveChangedCatalogs = false;

    for (const assumption of this.#setupAssumptions) host.assume(assumption);
    for (const statement of this.#schemaCode) this.#nameAssumptions(statement);
    this.#rowSecurity = new RowSecurityAssumption(host);
    this.#rowSecurity.recordBypassedTables(this.#bypassedTables);
  }

  /**
   * Whether each commit must first be checked for changes outside of this database, with
   * `COMMIT_GUARD`. That is so on the user's own server, where such changes cannot be undone.
   */
  get guardsCommits(): boolean {
    return this.server.kind === "named";
  }

  crash(): Promise<void> {
    return this.#baseline.crash();
  }

  /** Runs one of the driver's own statements, with numbers as its parameters. */
  command(sql: string, values: readonly number[]): Promise<SqlRows> {
    return this.control.query(sql, values.map(String));
  }

  /** Returns the non-empty statements in the text of a client's simple query. */
  split(script: string): readonly string[] {
    if (this.#splits.size >= MAX_CACHED_TEXTS) this.#splits.clear();
    return this.#splits.getOrInsertComputed(script, () =>
      Array.from(splitStatements(script), ({ sql }) => sql),
    );
  }

  /**
   * Analyses and rewrites a client's SQL, and records it as part of the current run.
   * @throws if it has effects outside the scratch database, as `ALTER SYSTEM` does, or if it needs
   * a session of its own on PGlite.
   */
  prepare(text: string): Statement {
    const statement = this.#analyse(text);
    if ((statement.needsOwnSession || statement.definesSettings) && this.server.kind === "embedded")
      throw new Error(`PGlite has one session, so this needs a real server: ${sqlLabel(text)}`);

    if (!this.#runStatements.has(statement)) this.#nameAssumptions(statement);
    this.#runStatements.add(statement);
    if (statement.setsSeed && this.#entropy === "random") this.#entropy = "due";
    this.#mayHaveChangedCatalogs ||=
      statement.mayChangeCatalogs || this.#baseline.hasVolatileRoutines;
    return statement;
  }

  /**
   * Records the tables on which a host has enabled row-level security that the driver's database
   * user bypasses, so that the verdict can name them in an assumption. Called after each possible
   * commit.
   */
  async checkRowSecurity(): Promise<void> {
    if (this.#mayHaveChangedCatalogs)
      this.#rowSecurity.recordBypassedTables(await readBypassedTables(this.control));
  }

  /**
   * Whether SQL with the given trait may have run in this run: in a client's statement, or in a
   * function or procedure of the schema, which a client may have called.
   */
  mayHaveRun(trait: "needsOwnSession" | "definesSettings"): boolean {
    return [...this.#runStatements, ...this.#schemaCode].some((statement) => statement[trait]);
  }

  /** Whether a client, a routine or a property may see which transaction has written a row. */
  get revealsWriterIds(): boolean {
    return this.#knownStatements.some(({ readsWriterIds }) => readsWriterIds);
  }

  /** Whether such SQL also depends on which of two transactions has the lower id. */
  get ordersWriterIds(): boolean {
    return this.#knownStatements.some(({ ordersWriterIds }) => ordersWriterIds);
  }

  get #knownStatements(): readonly Statement[] {
    return [...this.#runStatements, ...this.#schemaCode, ...this.#propertyQueries.values()];
  }

  /**
   * Returns a real connection for a client that logs in with the given startup parameters. Any user
   * that is not a role of the schema becomes the driver's own user.
   */
  async lend({ user = "", ...parameters }: SessionParameters): Promise<Backend> {
    const role = this.#roles.includes(user) ? user : undefined;
    const settings = this.server.kind === "temporary" ? await this.command(ROLE_SETTINGS, []) : [];
    if (role === undefined) this.#rowSecurity.recordDriverLogin();
    // The user of `db.url` is a superuser in production too, to whom no grant matters.
    if (this.#skippedRoles.has(user) && user !== "postgres")
      this.#host!.assume({ kind: "skipped-grants", role: user });

    return this.#backends.lend(parameters, role, settings);
  }

  /**
   * Returns a client's real connection to the pool. It is closed instead if it may have had a
   * custom setting such as `app.tenant`: even after `DISCARD ALL` it would still know the setting's
   * name, and so behave differently from a new connection.
   */
  takeBack(backend: Backend): void {
    this.#backends.takeBack(backend, !this.mayHaveRun("definesSettings"));
  }

  /**
   * Sets the times that a backend reads, in µs since 1970.
   * @param now the result of `clock_timestamp()`.
   * @param sent the result of `statement_timestamp()`.
   * @param began the result of `now()`, which is the start of the transaction.
   */
  async setTimes({ slot }: Backend, now: number, sent = now, began = now): Promise<void> {
    await this.command(SET_TIMES, [slot, began, sent, now]);
  }

  /** Makes UUIDs and salts independent of `random()`, if the run may seed that. */
  async updateEntropy(): Promise<void> {
    if (this.#entropy === "due")
      await this.#startCounter(Math.floor((1 + this.#host!.random()) * 2 ** 48));
  }

  /**
   * Analyses and rewrites the SQL of a property's `db.query`.
   * @throws if it has several statements.
   */
  preparePropertyQuery(text: string): Statement {
    return this.#propertyQueries.getOrInsertComputed(text, () => {
      const [first, second] = splitStatements(text);
      if (second !== undefined) throw new Error("a query is one statement");
      return this.#analyse(first?.sql ?? "");
    });
  }

  /**
   * Runs a property's query, and returns its rows as JSON; undefined if a lock blocks the query.
   * @param now the simulated time, in µs since 1970.
   */
  async runPropertyQuery(
    statement: Statement,
    parameters: readonly (string | null)[],
    now: number,
  ) {
    this.#nameAssumptions(statement);
    this.nameTimes(parameters, statement.text);
    this.nameLocale(parameters);

    if (this.usesClock) await this.setTimes(this.control, now);
    const onMissed = (value: string) => this.nameTimes([value], statement.text);
    const sql = await this.times.resolveSql(statement.sql, { now, zone: "UTC", onMissed });
    return this.#queryJson(sql, parameters, sql === statement.sql);
  }

  disconnect(): void {
    this.#backends?.close();
    this.control?.close();
  }

  /**
   * Restores rows and sequences. If the run has changed anything else, creates the database anew.
   */
  async #undoRun(): Promise<void> {
    if (this.#mayHaveChangedCatalogs && !(await this.#baseline.hasSameCatalogs()))
      return this.create();

    const routines = this.#schemaCode.filter(({ isRoutine }) => isRoutine);
    const executed = this.#runStatements.size === 0 ? [] : [...this.#runStatements, ...routines];
    await this.#baseline.restore(new Set(executed.flatMap(({ writes }) => writes)));
  }

  /** @param recurs whether the same text will come again, so that it should stay prepared. */
  async #queryJson(
    sql: string,
    parameters: readonly (string | null)[],
    recurs: boolean,
  ): Promise<string | undefined> {
    const json = `SELECT coalesce(json_agg(strategos_row.*), '[]') FROM (${sql}\n) strategos_row`;
    try {
      const rows = recurs
        ? await this.control.query(json, parameters, READ_ONLY)
        : await this.control.runMessages([
            ...driverSqlMessages(READ_ONLY),
            prepareMessage("", json),
            ...executeMessages("", parameters),
          ]);
      return rows[0]![0]!;
    } catch (error) {
      if (!(error instanceof SqlError)) throw error;
      if (error.code === LOCK_NOT_AVAILABLE) return undefined;
      if (error.code !== INSUFFICIENT_PRIVILEGE) throw error;
      throw new Error(`${error.message}: ${NEEDS_ALL_ROWS}`, { cause: error });
    }
  }

  async #startCounter(origin: number): Promise<void> {
    this.#entropy = "counter";
    await this.command(SET_ENTROPY, [origin]);
  }

  async #setAdvancing(isAdvancing: boolean): Promise<void> {
    await this.command(SET_ADVANCING, [Number(isAdvancing)]);
    this.#isAdvancing = isAdvancing;
  }

  /** Decides whether this server can simulate transaction ids and `uuidv7()`, and prepares that. */
  async #setUpIds(): Promise<void> {
    const version = Number((await this.control.run("SHOW server_version_num"))[0]![0]) / 10_000;
    const transactions = this.server.kind !== "named" && version >= 15;
    this.#simulatedIds = { transactions, uuidv7: version >= 18 };
    if (!transactions) return;

    await this.control.run(CREATE_ID_FUNCTIONS);
    await this.command(RESTART_IDS, [ID_ORIGINS.schema]);
  }

  /** Analyses a statement that builds the initial state, and remembers it if it affects runs. */
  async #analyseSchema(text: string): Promise<Statement> {
    const analysed = this.#analyse(text);
    if (analysed.setsSeed && this.#entropy === "random") await this.#startCounter(1);

    const uncontrolled = [...analysed.uncontrolled];
    const onMissed = (value: string) => void uncontrolled.push(`'${value}'`);
    const context = { now: this.#setup.epoch * 1000, zone: "UTC", onMissed };
    const sql = await this.times.resolveSql(analysed.sql, context);

    const statement = { ...analysed, sql, uncontrolled };
    if (statement.isRoutine || statement.uncontrolled.length > 0) this.#schemaCode.push(statement);
    return statement;
  }

  #analyse(text: string): Statement {
    if (this.#statements.size >= MAX_CACHED_TEXTS) this.#statements.clear();
    const statement = this.#statements.getOrInsertComputed(text, () =>
      analyseWithIds(text, this.#simulatedIds, (sql) =>
        analyseStatement(sql, this.#systemRelations),
      ),
    );
    if (statement.escapes || (statement.changesRoles && this.server.kind !== "temporary"))
      throw new Error(`this statement reaches beyond the world's database: ${sqlLabel(text)}`);

    this.usesClock ||= statement.usesClock || statement.setsSeed;
    this.hasVolatileCode ||= statement.isRoutine && statement.isVolatile;
    this.hasListeningCode ||= statement.isRoutine && statement.listens;
    return statement;
  }

  /**
   * Adds an assumption to the verdict for each unresolved value of an SQL statement such as
   * `now` or `today`. If the server converts such a value to a time, it reads the real clock
   * instead of the simulated clock.
   */
  nameTimes(values: readonly (string | null)[], text: string): void {
    const uncontrolled = values.flatMap((value) =>
      value && isRelativeTime(value) ? `'${value}'` : [],
    );
    this.#nameAssumptions({ uncontrolled, text });
  }

  /** Names a substitute for the wanted locale in the verdict, if SQL or a parameter depends on it. */
  nameLocale(texts: readonly (string | Buffer | null)[]): void {
    for (const assumption of this.#localeAssumptionsOf(texts)) this.#host?.assume(assumption);
  }

  #localeAssumptionsOf(texts: readonly (string | Buffer | null)[]): WorldAssumption[] {
    return this.#localeAssumptions.filter((assumption) =>
      texts.some((text) => revealsLocale(String(text), assumption)),
    );
  }

  #nameAssumptions({ uncontrolled, text }: Pick<Statement, "uncontrolled" | "text">): void {
    this.nameLocale([text]);
    for (const name of uncontrolled)
      this.#host?.assume({ kind: "uncontrolled-sql", name, statement: sqlLabel(text) });
  }
}
