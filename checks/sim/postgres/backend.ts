/** A real connection, and the server's process at its other end. */
import type { Duplex } from "node:stream";
import { clearTimeout, setTimeout } from "node:timers";
import { authenticator, connectToServer, type ServerAddress } from "./login.ts";
import { encodeMessages, executeMessages, isErrorMessage, MessageStream } from "./wire.ts";
import { noticeFields, prepareMessage, rowsIn, startupMessage, SYNC } from "./wire.ts";
import { type PgMessage, pgMessage } from "./wire.ts";

/** An error that the server has reported. */
export class SqlError extends Error {
  readonly code: string | undefined;

  constructor(message: PgMessage) {
    const { C: code, M: text } = noticeFields(message);
    super(text);
    this.code = code;
  }
}

export type SqlRows = (string | null)[][];

export class Backend {
  /** As clients know it, and as SQL does. They differ only on PGlite. */
  pid = 0;
  processId = 0;
  /** The server's parameters, as it sent them after the login. */
  greeting: readonly PgMessage[] = [];
  /** The messages that have arrived, and were not taken yet. */
  readonly inbox: PgMessage[] = [];
  readonly #socket: Duplex;
  /** The names of the statements that `query` has prepared, by their SQL. */
  readonly #prepared = new Map<string, string>();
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
      for (let next = stream.next(); next !== null; next = stream.next()) this.inbox.push(next);
      this.#onChange();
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
    this.#socket.write(encodeMessages(messages));
  }

  /** Waits until more has arrived, or for some real ms. */
  change(ms?: number): Promise<void> {
    if (this.#failure !== null) return Promise.reject(this.#failure);
    return new Promise((resolve) => {
      const timer = ms === undefined ? undefined : setTimeout(resolve, ms);
      this.#onChange = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }

  /** Takes the messages up to the `count`-th ReadyForQuery. */
  async untilReady(count = 1): Promise<PgMessage[]> {
    for (let at = 0, left = count; ; at++) {
      while (at === this.inbox.length) await this.change();
      if (this.inbox[at]!.type === "Z" && --left === 0) return this.inbox.splice(0, at + 1);
    }
  }

  /**
   * Runs one statement, which stays prepared.
   * @param before is sent first, in the same transaction.
   * @throws SqlError
   */
  async query(
    sql: string,
    parameters: readonly (string | null)[] = [],
    before: readonly PgMessage[] = [],
  ): Promise<SqlRows> {
    const known = this.#prepared.get(sql);
    const name = known ?? `s${this.#prepared.size}`;
    const parse =
      known === undefined ? [pgMessage("C", `S${name}`), prepareMessage(name, sql)] : [];
    this.send([...before, ...parse, ...executeMessages(name, parameters), SYNC]);
    const answer = await this.untilReady();
    const rows = rowsOrError(answer);
    this.#prepared.set(sql, name);
    return rows;
  }

  /** Runs any number of statements. @throws SqlError */
  async run(sql: string): Promise<SqlRows> {
    this.send([pgMessage("Q", sql)]);
    return rowsOrError(await this.untilReady());
  }

  close(): void {
    this.#socket.destroy();
  }

  async #logIn(address: ServerAddress, parameters: Readonly<Record<string, string>>) {
    const answer = authenticator(address);
    this.send([startupMessage({ ...parameters, user: address.user, database: address.database })]);
    const greeting: PgMessage[] = [];
    for (;;) {
      while (this.inbox.length === 0) await this.change();
      const next = this.inbox.shift()!;
      if (next.type === "Z") return void (this.greeting = greeting);
      if (next.type === "E") throw new SqlError(next);
      if (next.type === "K") this.processId = this.pid = next.body.readInt32BE();
      if (next.type === "S") greeting.push(next);
      const response = next.type === "R" ? answer(next) : null;
      if (response !== null) this.send([response]);
    }
  }
}

const rowsOrError = (messages: readonly PgMessage[]): SqlRows => {
  const error = messages.find(isErrorMessage);
  if (error !== undefined) throw new SqlError(error);
  return rowsIn(messages);
};
