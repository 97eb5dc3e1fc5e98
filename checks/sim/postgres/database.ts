/** The scratch database of a search: its schema, its data between runs, and its backends. */
import { getOrCreate } from "../../base/collections.ts";
import { EPOCH } from "../kernel/run.ts";
import type { ServerHost } from "../servers/driver.ts";
import { type Backend, SqlError } from "./backend.ts";
import { Baseline } from "./baseline.ts";
import type { DatabaseServer, SessionParameters } from "./cluster.ts";
import { CREATE_FUNCTIONS, createSequencesSql, SET_TIMES } from "./functions.ts";
import { sqlLabel } from "./labels.ts";
import { type Statement, statementOf } from "./statement.ts";
import { TIMEOUT_NAMES, withVirtualTimeouts } from "./timeouts.ts";
import { splitStatements } from "./tokens.ts";

/** Parallel and synchronised scans return rows in any order. A client may set others. */
const SETTINGS: SessionParameters = {
  TimeZone: "UTC",
  jit: "off",
  max_parallel_workers_per_gather: "0",
  synchronize_seqscans: "off",
  ...Object.fromEntries(TIMEOUT_NAMES.slice(0, 4).map((name) => [name, "0"])),
};

/** In lockstep nobody releases a lock while a property waits, so any wait would be forever. */
const READ_ONLY = `SELECT WHERE set_config('transaction_read_only', 'on', true) ||
  set_config('lock_timeout', '1', true) IS NULL`;
const LOCK_NOT_AVAILABLE = "55P03";

const MAX_STATEMENTS = 10_000;
const MAX_BACKENDS = 64;

export class ScratchDatabase {
  readonly server: DatabaseServer;
  /** For the driver's own queries. */
  control!: Backend;
  /** Whether any statement so far reads the clock. Until then, nobody needs to set it. */
  usesClock: boolean;
  /** Whether the result of a view or a function may change without a commit. */
  hasVolatileCode = false;
  readonly #scripts: readonly string[];
  readonly #statements = new Map<string, Statement>();
  readonly #observations = new Map<string, Statement>();
  /** Starting a backend takes longer than a run, so they are reused. A key has their parameters. */
  #backends: { readonly key: string; readonly backend: Backend; isLent: boolean }[] = [];
  #baseline!: Baseline;
  #roles: readonly string[] = [];
  /** Of the schema, the statements that define code, and those with uncontrolled parts. */
  #code: Statement[] = [];
  /** The statements of the current run. */
  readonly #used = new Set<Statement>();
  #host: ServerHost | null = null;

  constructor(server: DatabaseServer, scripts: readonly string[]) {
    this.server = server;
    this.#scripts = scripts;
    // On PGlite the clock can be set only before a transaction.
    this.usesClock = server.kind === "embedded";
  }

  /** Creates the database, in place of an earlier one. */
  async create(): Promise<void> {
    this.disconnect();
    await this.server.createDatabase();
    this.control = await this.server.connect({
      ...SETTINGS,
      ...withVirtualTimeouts({}).parameters,
    });
    await this.control.run(`${CREATE_FUNCTIONS}; ${createSequencesSql(this.control.processId)}`);
    const loader = await this.#connect();
    try {
      await this.setTimes(loader, EPOCH * 1000);
      await loader.run("SELECT setseed(0)");
      this.#code = [];
      for (const [index, script] of this.#scripts.entries())
        await this.#load(loader, script, index);
    } finally {
      loader.close();
    }
    this.#roles = await this.server.roles();
    this.#baseline = new Baseline(this.control, this.server.kind === "temporary");
    await this.#baseline.take();
  }

  /** Undoes the previous run. */
  async reset(host: ServerHost): Promise<void> {
    const used = [...this.#used];
    this.#used.clear();
    this.#host = host;
    if (this.server.kind === "embedded")
      host.assume(`no two transactions in ${host.name} overlap, since PGlite has one session`);
    const routines = this.#code.filter(({ isRoutine }) => isRoutine);
    const ran = used.length === 0 ? [] : [...used, ...routines];
    const isSuspect = used.some((one) => one.mayChangeSchema) || ran.some((one) => one.mayRunDdl);
    if (isSuspect && !(await this.#baseline.hasSameSchema())) await this.create();
    else if (ran.length > 0)
      await this.#baseline.restore(new Set(ran.flatMap((one) => one.writes)));
    for (const statement of this.#code) this.#nameAssumptions(statement);
  }

  crash(): Promise<void> {
    return this.#baseline.crash();
  }

  /** A statement of a client. @throws if it would leave the database. */
  prepare(text: string): Statement {
    const statement = this.#statementOf(text);
    if (statement.needsOwnSession && this.server.kind === "embedded")
      throw new Error(`PGlite has one session, so this needs a real server: ${sqlLabel(text)}`);
    if (!this.#used.has(statement)) this.#nameAssumptions(statement);
    this.#used.add(statement);
    return statement;
  }

  /** Whether a session of this run may hold something, such as an advisory lock, between transactions. */
  get hasSessionState(): boolean {
    return [...this.#used, ...this.#code].some(({ needsOwnSession }) => needsOwnSession);
  }

  /** Lends the first free backend, so that a connection has the same pid in every run. */
  async lend({ user = "", ...parameters }: SessionParameters): Promise<Backend> {
    const role = this.#roles.includes(user) ? user : undefined;
    const key = JSON.stringify([role, parameters]);
    let entry = this.#backends.find((one) => !one.isLent && one.key === key);
    if (entry === undefined) {
      const spare = this.#backends.findLastIndex(({ isLent }) => !isLent);
      if (this.#backends.length >= MAX_BACKENDS && spare >= 0)
        this.#backends.splice(spare, 1)[0]!.backend.close();
      entry = { key, backend: await this.#connect(parameters, role), isLent: true };
      this.#backends.push(entry);
    }
    entry.isLent = true;
    return entry.backend;
  }

  takeBack(backend: Backend): void {
    this.#backends.find((one) => one.backend === backend)!.isLent = false;
  }

  /** Sets what the clock functions return in a backend, in µs. */
  async setTimes({ processId }: Backend, now: number, sent = now, began = now): Promise<void> {
    await this.control.query(SET_TIMES, [processId, began, sent, now].map(String));
  }

  /** A statement of a property, which `observe` runs. */
  observation(text: string): Statement {
    return getOrCreate(this.#observations, text, () => {
      const [first, second] = splitStatements(text);
      if (second !== undefined) throw new Error("a query is one statement");
      return this.#statementOf(first?.sql ?? "");
    });
  }

  /** Returns the rows as JSON; undefined if a transaction has locked their table. */
  async observe({ sql }: Statement, parameters: readonly (string | null)[], now: number) {
    if (this.usesClock) await this.setTimes(this.control, now);
    const json = `SELECT coalesce(json_agg(strategos_row.*), '[]') FROM (${sql}\n) strategos_row`;
    try {
      return (await this.control.query(json, parameters, READ_ONLY))[0]![0]!;
    } catch (error) {
      if (error instanceof SqlError && error.code === LOCK_NOT_AVAILABLE) return undefined;
      throw error;
    }
  }

  disconnect(): void {
    for (const { backend } of this.#backends) backend.close();
    this.control?.close();
    this.#backends = [];
  }

  async #connect(parameters = withVirtualTimeouts({}).parameters, role?: string): Promise<Backend> {
    const backend = await this.server.connect({ ...SETTINGS, ...parameters }, role);
    await this.control.run(createSequencesSql(backend.processId));
    return backend;
  }

  /** Runs a script one statement at a time, as psql does, but without psql's own commands. */
  async #load(loader: Backend, given: string, index: number): Promise<void> {
    const script = given.replace(/^\uFEFF/, "").replaceAll(/^\\(?:un)?restrict .*/gm, "");
    for (const { sql, start } of splitStatements(script))
      try {
        const statement = this.#statementOf(sql);
        if (statement.verb === "copy")
          throw new Error("COPY is not supported here: use INSERT, as pg_dump --inserts does");
        await loader.run(statement.sql);
        if (statement.isRoutine || statement.uncontrolled.length > 0) this.#code.push(statement);
      } catch (error) {
        const place = `line ${script.slice(0, start).split("\n").length}`;
        const part = this.#scripts.length > 1 ? ` of script ${index + 1}` : "";
        throw new Error(`the schema fails at ${place}${part}: ${(error as Error).message}`, {
          cause: error,
        });
      }
    await loader.run("COMMIT");
  }

  #statementOf(text: string): Statement {
    if (this.#statements.size >= MAX_STATEMENTS) this.#statements.clear();
    const statement = getOrCreate(this.#statements, text, () => statementOf(text));
    if (statement.escapes || (statement.changesRoles && this.server.kind !== "temporary"))
      throw new Error(`this statement reaches beyond the world's database: ${sqlLabel(text)}`);
    this.usesClock ||= statement.usesClock;
    this.hasVolatileCode ||= statement.isRoutine && (statement.usesClock || statement.readsCatalog);
    return statement;
  }

  #nameAssumptions({ uncontrolled, text }: Statement): void {
    for (const name of uncontrolled)
      this.#host?.assume(`${name} needs no simulation in: ${sqlLabel(text)}`);
  }
}
