/**
 * Runs a world on PGlite, PostgreSQL in WebAssembly, in place of a server. PGlite has one session,
 * which all connections share. They take turns by transaction (`lockstep.ts`), and the names of
 * each connection's prepared statements get a prefix, so that they do not clash.
 */
import { Blob } from "node:buffer";
import { createRequire } from "node:module";
import { Duplex } from "node:stream";
import type { WorldAssumption } from "../kernel/caveats.ts";
import { Backend } from "./backend.ts";
import { catalogNamesSql, fingerprintSql } from "./catalogs.ts";
import type { DatabaseServer, SessionParameters } from "./cluster.ts";
import {
  encodeMessages,
  FLUSH,
  MessageFields,
  MessageStream,
  pgMessage,
  type PgMessage,
} from "./wire.ts";

const PGLITE = "@electric-sql/pglite";

interface PGlite {
  exec(sql: string, options?: { blob: Blob }): Promise<unknown>;
  query(sql: string, values?: unknown[]): Promise<{ rows: Record<string, string | number>[] }>;
  execProtocolRaw(bytes: Uint8Array): Promise<Uint8Array>;
  close(): Promise<void>;
}

/** Whether PGlite is installed where the given file of the user's project could import it. */
const hasPGlite = (file: string): boolean => {
  try {
    createRequire(file).resolve(PGLITE);
    return true;
  } catch {
    return false;
  }
};

/** The PGlite instances that no search is using. They are kept, since a start takes seconds. */
const idleInstances: PGlite[] = [];

/**
 * For each PGlite instance, the hash of its system catalogs when it was new and all schemas were
 * dropped. A different hash after a later cleanup shows that something was left behind.
 */
const initialFingerprints = new WeakMap<PGlite, unknown>();

const SCHEMAS = `SELECT string_agg(quote_ident(nspname), ',') AS names FROM pg_namespace
  WHERE nspname !~ '^(pg_|information_schema)'`;

/** The startup parameters in which clients may differ although they share PGlite's one session. */
const HARMLESS_PARAMETERS = /^(?:application_name|client_encoding|database|strategos\..*)$/;

const DISCARD = pgMessage("Q", "DISCARD ALL");
const DISCARDED = encodeMessages([{ ...DISCARD, type: "C" }, pgMessage("Z", Buffer.from("I"))]);

export class EmbeddedServer implements DatabaseServer {
  readonly kind = "embedded";
  readonly #create: () => Promise<PGlite>;
  #pglite: PGlite;
  #connections = 0;
  /** The startup parameters of the first connection, which apply to the shared session. */
  #settings: SessionParameters | null = null;
  /** Settles when all work given to PGlite is done. New work is chained to it, to run in order. */
  #queue: Promise<unknown> = Promise.resolve();

  static async open(file: string): Promise<EmbeddedServer> {
    if (!hasPGlite(file))
      throw new Error(`PGlite is not installed: run \`npm install -D ${PGLITE}\``);
    const create = (): Promise<PGlite> => createRequire(file)(PGLITE).PGlite.create();
    return new EmbeddedServer(idleInstances.pop() ?? (await create()), create);
  }

  constructor(pglite: PGlite, create: () => Promise<PGlite>) {
    this.#create = create;
    this.#pglite = pglite;
  }

  /**
   * Empties the database by dropping all schemas. If something remains that belongs to no schema,
   * such as default privileges, the whole instance is replaced.
   */
  async createDatabase(locale?: string): Promise<readonly WorldAssumption[]> {
    if (locale !== undefined)
      throw new Error("PGlite has one locale, so `locale` needs a real server");
    await this.#queue;

    if (!(await this.#dropSchemas())) {
      await this.#pglite.close();
      this.#pglite = await this.#create();
      await this.#dropSchemas();
    }
    await this.#pglite.exec("CREATE SCHEMA public");
    return [];
  }

  /** PGlite cannot wait for a client's rows, and reads them from a virtual device instead. */
  async copyIn(_: Backend, sql: string, rows: string): Promise<void> {
    await this.#queue;
    const fromDevice = sql.replace(/\bfrom\s+stdin\b/i, "FROM '/dev/blob'");
    await this.#pglite.exec(fromDevice, { blob: new Blob([rows]) });
  }

  async connect(parameters: SessionParameters): Promise<Backend> {
    const settings = (this.#settings ??= parameters);
    const conflicting = Object.keys(parameters).find(
      (name) => !HARMLESS_PARAMETERS.test(name) && parameters[name] !== settings[name],
    );
    if (conflicting !== undefined)
      throw new Error(`PGlite has one session, so no client can set ${conflicting}`);

    this.#queue = this.#queue.then(() => this.#resetSettings());
    await this.#queue;

    const backend = new Backend(this.#createSocket(`c${++this.#connections}_`));
    const { rows } = await this.#pglite.query("SHOW server_version");
    backend.pid = this.#connections;
    const status = { server_version: String(rows[0]!["server_version"]), client_encoding: "UTF8" };
    backend.greeting = Object.entries(status).map((entry) => pgMessage("S", ...entry));
    return backend;
  }

  async roles(): Promise<readonly string[]> {
    return [];
  }

  async close(): Promise<void> {
    await this.#queue;
    idleInstances.push(this.#pglite);
  }

  /**
   * Drops all schemas. Returns false if something has survived, such as default privileges:
   * PostgreSQL's system catalogs then differ from those of a new instance without schemas.
   */
  async #dropSchemas(): Promise<boolean> {
    const pglite = this.#pglite;

    await pglite.exec("ROLLBACK; DEALLOCATE ALL");
    const { names } = (await pglite.query(SCHEMAS)).rows[0]!;
    await pglite.exec(`DROP SCHEMA ${names} CASCADE`);

    const catalogs = (await pglite.query(catalogNamesSql(true))).rows;
    const sql = fingerprintSql(catalogs.map(({ relname }) => String(relname)));
    const { fingerprint } = (await pglite.query(sql)).rows[0]!;
    return initialFingerprints.getOrInsertComputed(pglite, () => fingerprint) === fingerprint;
  }

  async #resetSettings(): Promise<void> {
    await this.#pglite.exec("RESET ALL");
    await this.#pglite.query("SELECT set_config(key, value, false) FROM json_each_text($1)", [
      this.#settings,
    ]);
  }

  /**
   * Returns a stream that acts as one client's socket to PGlite.
   * @param prefix is put before the names of the client's prepared statements. All clients share
   * PGlite's one session, so their names could otherwise clash.
   */
  #createSocket(prefix: string): Duplex {
    const stream = new MessageStream();
    const names = new Set<string>();
    const rename = (name: string): string => {
      if (name !== "") names.add(prefix + name);
      return name && prefix + name;
    };

    const exchange = async (message: PgMessage): Promise<Buffer> => {
      if (message.type !== "Q" || !message.body.equals(DISCARD.body))
        return this.#send([renameStatement(message, rename)]);
      // A real `DISCARD ALL` would disturb the other connections of the shared session, so only
      // this connection's prepared statements are closed.
      await this.#send([...[...names].map((name) => pgMessage("C", `S${name}`)), FLUSH]);
      names.clear();
      return DISCARDED;
    };

    const answer = async (bytes: Buffer): Promise<Buffer> => {
      const parts: Buffer[] = [];
      stream.add(bytes);
      for (let next = stream.next(); next; next = stream.next()) parts.push(await exchange(next));
      return Buffer.concat(parts);
    };

    const socket: Duplex = new Duplex({
      read: () => {},
      // All connections share one session, so its settings are reset when a connection closes.
      // Otherwise a `SET` by the connection that loads the schema would affect later connections.
      destroy: (error, done) => {
        this.#queue = this.#queue.then(() => this.#resetSettings()).catch(() => {});
        done(error);
      },
      write: (bytes: Buffer, _, done) => {
        const answered = this.#queue.then(() => answer(bytes));
        this.#queue = answered.then((reply) => {
          done();
          socket.push(reply);
        }, done);
      },
    });
    return socket;
  }

  async #send(messages: readonly PgMessage[]): Promise<Buffer> {
    return Buffer.from(await this.#pglite.execProtocolRaw(encodeMessages(messages)));
  }
}

/** Changes the name of the prepared statement that a message refers to. */
const renameStatement = (message: PgMessage, rename: (name: string) => string): PgMessage => {
  const { type, body } = message;
  const fields = new MessageFields(message);
  if (type === "P") return pgMessage(type, rename(fields.text()), fields.bytes());
  if (type === "B") return pgMessage(type, fields.text(), rename(fields.text()), fields.bytes());
  if (!"CD".includes(type) || body.toString("latin1", 0, 1) !== "S") return message;
  return pgMessage(type, fields.bytes(1), rename(fields.text()));
};
