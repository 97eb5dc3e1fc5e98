/**
 * A minimal PostgreSQL client over a real socket. It exposes the raw messages, so that the driver
 * can relay those of a simulated client, and it runs the driver's own queries.
 */
import type { Duplex } from "node:stream";
import { clearTimeout, setTimeout } from "node:timers";
import { authenticator, connectToServer, type ServerAddress } from "./login.ts";
import {
  driverSqlMessages,
  encodeMessages,
  executeMessages,
  isErrorMessage,
  MessageStream,
  noticeFields,
  pgMessage,
  type PgMessage,
  prepareMessage,
  rowsIn,
  startupMessage,
  SYNC,
} from "./wire.ts";

/** An error that the server has reported. */
export class SqlError extends Error {
  readonly code: string | undefined;

  constructor(message: PgMessage) {
    const { C: code, M: text } = noticeFields(message);
    super(text);
    this.code = code;
  }
}

/** The rows of a result, with each value in PostgreSQL's text format. */
export type SqlRows = (string | null)[][];

/** A real connection. PostgreSQL calls the server process at its other end a *backend*. */
export class Backend {
  pid = 0;
  /**
   * The driver passes virtual times to SQL through PostgreSQL sequences, one set per connection.
   * This number selects the set: 2 means `strategos.began_2`, and so on. It is 0 for the driver's
   * own connections, and on PGlite.
   */
  slot = 0;
  /** The ParameterStatus messages that the server sent at login, to be repeated to each client. */
  greeting: readonly PgMessage[] = [];
  /** The messages from the server that no caller has taken yet. */
  readonly inbox: PgMessage[] = [];
  readonly #socket: Duplex;
  /** The names of the statements that `query` has prepared, by their SQL. */
  readonly #prepared = new Map<string, string>();
  #nextStatementNumber = 0;
  /** The queries that `defer` has queued, which go out with the next `send`. */
  readonly #deferred: PgMessage[] = [];
  /**
   * How many of the server's next replies must be discarded, because they answer statements that
   * were queued with `defer`, and no caller waits for them.
   */
  #repliesToDrop = 0;
  #onChange: () => void = () => {};
  #failure: Error | null = null;

  static async connect(
    address: ServerAddress,
    parameters: Readonly<Record<string, string>> = {},
  ): Promise<Backend> {
    const backend = new Backend(await connectToServer(address));
    try {
      await backend.#logIn(address, parameters);
      return backend;
    } catch (error) {
      backend.close();
      throw error;
    }
  }

  constructor(socket: Duplex) {
    this.#socket = socket;

    const stream = new MessageStream();
    socket.on("data", (bytes: Buffer) => {
      stream.add(bytes);
      for (let message = stream.next(); message !== null; message = stream.next())
        if (this.#repliesToDrop === 0) this.inbox.push(message);
        else if (message.type === "Z") this.#repliesToDrop--;
      if (this.inbox.length > 0) this.#onChange();
    });

    socket.on("error", () => {});
    socket.on("close", () => {
      const last = this.inbox.findLast(isErrorMessage);
      const reason = last === undefined ? "" : `: ${new SqlError(last).message}`;
      this.#failure = new Error(`the real PostgreSQL has closed a connection${reason}`);
      this.#onChange();
    });
  }

  send(messages: readonly PgMessage[]): void {
    this.#repliesToDrop += this.#deferred.length;
    this.#socket.write(encodeMessages([...this.#deferred.splice(0), ...messages]));
  }

  /** Queues a statement for the next `send`, which saves a round trip. Its reply is dropped. */
  defer(sql: string): void {
    this.#deferred.push(pgMessage("Q", sql));
  }

  /**
   * Waits until more messages arrive, the connection closes, or `ms` of real time have passed.
   * Rejects if the connection is closed already.
   */
  waitForMessages(ms?: number): Promise<void> {
    if (this.#failure !== null) return Promise.reject(this.#failure);
    return new Promise((resolve) => {
      const timer = ms === undefined ? undefined : setTimeout(resolve, ms);
      this.#onChange = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }

  /** Waits for ReadyForQuery, and takes it and all earlier messages out of the inbox. */
  async untilReady(): Promise<PgMessage[]> {
    for (let at = 0; ; at++) {
      while (at === this.inbox.length) await this.waitForMessages();
      if (this.inbox[at]!.type === "Z") return this.inbox.splice(0, at + 1);
    }
  }

  /**
   * Runs a statement, and keeps it prepared for the next call with the same SQL.
   * @param before a statement without parameters that runs first, in the same transaction.
   * @throws SqlError
   */
  async query(
    sql: string,
    parameters: readonly (string | null)[] = [],
    before?: string,
  ): Promise<SqlRows> {
    const texts = before === undefined ? [sql] : [before, sql];
    const names = texts.map(
      (text) => this.#prepared.get(text) ?? `s${this.#nextStatementNumber++}`,
    );
    const messages = texts.flatMap((text, at) => [
      ...(this.#prepared.has(text) ? [] : [prepareMessage(names[at]!, text)]),
      ...executeMessages(names[at]!, text === sql ? parameters : []),
    ]);

    const rows = await this.runMessages(messages);
    for (const [at, text] of texts.entries()) this.#prepared.set(text, names[at]!);
    return rows;
  }

  /** Runs any number of statements as one simple query, and returns all rows. @throws SqlError */
  async run(sql: string): Promise<SqlRows> {
    this.send([pgMessage("Q", sql)]);
    return rowsOrError(await this.untilReady());
  }

  /**
   * Runs statements in one implicit transaction, as a pipeline of the extended protocol. `run`
   * would put several statements into a transaction block, where PostgreSQL rejects commands such
   * as `VACUUM`. Here such a command is allowed as the first statement.
   * @throws SqlError
   */
  async runTogether(statements: readonly string[]): Promise<void> {
    await this.runMessages(statements.flatMap(driverSqlMessages));
  }

  /** Sends messages of the extended protocol and a Sync, and returns all rows. @throws SqlError */
  async runMessages(messages: readonly PgMessage[]): Promise<SqlRows> {
    this.send([...messages, SYNC]);
    return rowsOrError(await this.untilReady());
  }

  /** Runs a simple query that has one `COPY … FROM STDIN`, with its rows. @throws SqlError */
  async copyIn(sql: string, rows: string): Promise<void> {
    this.send([pgMessage("Q", sql), pgMessage("d", Buffer.from(rows)), pgMessage("c")]);
    rowsOrError(await this.untilReady());
  }

  close(): void {
    this.#socket.destroy();
  }

  async #logIn(address: ServerAddress, parameters: Readonly<Record<string, string>>) {
    const authenticate = authenticator(address);
    this.send([startupMessage({ ...parameters, user: address.user, database: address.database })]);

    const greeting: PgMessage[] = [];
    for (;;) {
      while (this.inbox.length === 0) await this.waitForMessages();
      const message = this.inbox.shift()!;
      if (message.type === "Z") {
        this.greeting = greeting;
        return;
      }
      if (message.type === "E") throw new SqlError(message);
      if (message.type === "K") this.pid = message.body.readInt32BE();
      if (message.type === "S") greeting.push(message);
      const response = message.type === "R" ? authenticate(message) : null;
      if (response !== null) this.send([response]);
    }
  }
}

const rowsOrError = (messages: readonly PgMessage[]): SqlRows => {
  const error = messages.find(isErrorMessage);
  if (error !== undefined) throw new SqlError(error);
  return rowsIn(messages);
};
