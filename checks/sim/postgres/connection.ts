/**
 * Speaks PostgreSQL's protocol with one simulated client. It divides the client's messages into
 * steps of the simulation: one for each statement, and another for the commit of an implicit
 * transaction. `session.ts` runs each step on the real server. `wire.ts` lists the message types.
 */
import { WORK_LABELS } from "../../results/session-labels.ts";
import { bufferOf } from "../servers/client.ts";
import type { ServerClient } from "../servers/driver.ts";
import { SqlError } from "./backend.ts";
import { replyLabel, sqlLabel, stablePart } from "./labels.ts";
import { bindPointColumn } from "./point-messages.ts";
import type { PlannedStatement } from "./statement-plans.ts";
import { isControl, type Statement } from "./statement.ts";
import { BackendSession } from "./session.ts";
import type { Sessions } from "./lockstep.ts";
import { withVirtualTimeouts } from "./timeouts.ts";
import { SessionEnd } from "./waits.ts";
import {
  bindFields,
  driverSqlMessages,
  encodeMessages,
  executeMessages,
  int32,
  isErrorMessage,
  MessageFields,
  MessageStream,
  noticeFields,
  OPENING,
  pgMessage,
  type PgMessage,
  prepareMessage,
  startupParameters,
} from "./wire.ts";

const [BIND, EXECUTE] = executeMessages("");
const DESCRIBE_PORTAL = pgMessage("D", "P");
/**
 * The types of the replies to drop when a simple query runs in the extended protocol:
 * ParseComplete, BindComplete, NoData, and ReadyForQuery, which the client must get only once, at
 * the end.
 */
const EXTENDED_ONLY = "12nZ";
/** How much of a parameter is decoded to recognise a value such as `lock_timeout`. */
const MAX_NAME_BYTES = 64;
/** The SQLSTATE of the warning that the server gives for a `BEGIN` within a transaction. */
const ACTIVE_TRANSACTION = "25001";

export class PostgresConnection {
  readonly #sessions: Sessions;
  readonly #client: ServerClient;
  readonly #stream = new MessageStream();
  /** The client's messages that have been decoded, but not handled yet. */
  readonly #input: PgMessage[] = [];
  /** The messages for the server that are held back until the next Execute, Flush or Sync. */
  #pending: PgMessage[] = [];
  /** The server's messages that the client gets with the next reply. */
  #output: PgMessage[] = [];
  /** The client's prepared statements, by name. */
  readonly #statements = new Map<string, PlannedStatement>();
  /** The statement of each portal (a prepared statement with bound parameters), by portal name. */
  readonly #portals = new Map<string, PlannedStatement | undefined>();
  /** The statements that were executed since the last reply. */
  #executed: Statement[] = [];
  /** Whether a statement has run in this step of the simulation, so the next needs a new step. */
  #isStepUsed = false;
  #session!: BackendSession;

  constructor(sessions: Sessions, client: ServerClient) {
    this.#sessions = sessions;
    this.#client = client;
  }

  async serve(): Promise<void> {
    try {
      if (!(await this.#logIn())) return;
      for (
        let next = await this.#nextMessage();
        next && next.type !== "X";
        next = await this.#nextMessage()
      )
        await this.#handle(next);
    } catch (error) {
      if (!(error instanceof SessionEnd)) throw error;
      this.#reply(error.reply);
    } finally {
      await this.#session?.close();
    }
  }

  /** Waits for the client's next message. Returns null once the client has disconnected. */
  async #nextMessage(): Promise<PgMessage | null> {
    while (this.#input.length === 0) {
      await this.#session?.waitForInput();
      const bytes = await this.#client.read();
      if (bytes === null) return null;

      this.#isStepUsed = false;
      this.#stream.add(bufferOf(bytes));
      for (let message = this.#stream.next(); message; message = this.#stream.next())
        this.#input.push(message);
    }
    return this.#input.shift()!;
  }

  /**
   * Handles the start of a connection. It accepts any user, and TLS, which the simulated network
   * does not encrypt. Returns false if the client has left, or came only to cancel another's
   * statement.
   */
  async #logIn(): Promise<boolean> {
    for (
      let next = await this.#nextMessage();
      next?.type === "";
      next = await this.#nextMessage()
    ) {
      const fields = new MessageFields(next);
      const code = fields.int32();
      if (code === OPENING.ssl) this.#client.write(Buffer.from("S"), () => "TLS accepted");
      else if (code === OPENING.gss) this.#client.write(Buffer.from("N"), () => "GSS declined");
      else {
        if (code === OPENING.cancel) this.#sessions.open.get(fields.int32())?.signal("cancel");
        else await this.#openSession(this.#negotiate(code, startupParameters(fields)));
        return code !== OPENING.cancel;
      }
    }
    return false;
  }

  /**
   * Answers a request for another version of the protocol than 3.0, or for its options, as a server
   * does that has only that version. Returns the startup parameters without those options.
   * @throws SessionEnd for another major version.
   */
  #negotiate(version: number, given: Readonly<Record<string, string>>): Record<string, string> {
    const [major, minor] = [version >>> 16, version & 0xff_ff];
    if (major !== 3) {
      const text = `unsupported frontend protocol ${major}.${minor}: server supports 3.0 to 3.0`;
      throw new SessionEnd("0A000", text);
    }

    const options = Object.keys(given).filter((name) => name.startsWith("_pq_."));
    if (minor > 0 || options.length > 0)
      this.#output.push(pgMessage("v", int32(OPENING.startup), int32(options.length), ...options));
    return Object.fromEntries(Object.entries(given).filter(([name]) => !options.includes(name)));
  }

  async #openSession(given: Readonly<Record<string, string>>): Promise<void> {
    const { database, host } = this.#sessions;
    if (given["replication"] !== undefined) throw new Error("replication is not simulated");
    const { parameters, timeouts } = withVirtualTimeouts(given);

    await this.#sessions.awaitTurn(this.#client);
    const backend = await database.lend(parameters).catch((error: unknown) => {
      throw error instanceof SqlError ? new SessionEnd(error.code!, error.message) : error;
    });
    backend.defer(`SET seed = ${host.random()}`);

    this.#session = new BackendSession(this.#sessions, this.#client, backend, timeouts);
    const key = pgMessage("K", int32(backend.pid), int32(0));
    this.#reply(pgMessage("R", int32(0)), ...backend.greeting, key, this.#readyMessage());
  }

  async #handle(message: PgMessage): Promise<void> {
    const fields = new MessageFields(message);
    switch (message.type) {
      case "Q":
        return this.#runSimpleQuery(fields.text());
      case "P": {
        const name = fields.text();
        const statement = await this.#sessions.plans.prepare(fields.text());
        this.#statements.set(name, statement);
        return void this.#pending.push(pgMessage("P", name, statement.sql, fields.bytes()));
      }
      case "B": {
        const { portal, name, values } = bindFields(fields);
        const statement = this.#statements.get(name);
        this.#portals.set(portal, statement);
        if (statement !== undefined) this.#nameParameterAssumptions(statement, values);
        return void this.#pending.push(statement?.rowPoint ? bindPointColumn(message) : message);
      }
      case "D":
      case "C":
        return void this.#pending.push(message);
      case "E": {
        const portal = fields.text();
        const statement = this.#portals.get(portal);
        // A client's limit on rows must not count those that only a preemption point returns.
        const isUnlimited = statement?.rowPoint === "result";
        this.#pending.push(isUnlimited ? pgMessage("E", portal, int32(0)) : message);
        return this.#handleExecute(statement);
      }
      case "H":
        if (this.#pending.length > 0) await this.#bufferAnswer(await this.#exchange(false));
        return this.#reply();
      case "S":
        await this.#prepareCommit();
        return this.#reply(...(await this.#exchange(true)));
      // Like the server, ignore the CopyData, CopyDone and CopyFail that follow a failed COPY.
      case "d":
      case "c":
      case "f":
        return;
      default:
        throw new Error(`PostgreSQL's message "${message.type}" is not simulated`);
    }
  }

  /**
   * Adds caveats to the verdict for bound parameters that depend on the locale, or that name a
   * timeout for `set_config`. The driver redirects a timeout to virtual time only in SQL text.
   */
  #nameParameterAssumptions({ sql, text }: Statement, given: readonly (Buffer | null)[]): void {
    const { database, host } = this.#sessions;
    const values = given.map((value) => value?.toString("latin1", 0, MAX_NAME_BYTES));
    database.nameLocale(given);
    if (sql.includes("set_config") && values.some((value) => value?.endsWith("_timeout")))
      host.assume({ kind: "unknown-timeout", statement: sqlLabel(text) });
  }

  /**
   * Handles an Execute message. If the client's next message is a Sync, both run in one step of the
   * simulation, unless the Sync would commit an implicit transaction.
   */
  async #handleExecute(statement: Statement | undefined): Promise<void> {
    const syncs = this.#input[0]?.type === "S" && this.#needsNoCommit(statement);
    const answer = await this.#runStatement(statement, syncs);
    if (!syncs) return this.#bufferAnswer(answer);

    this.#input.shift();
    this.#reply(...answer);
  }

  /**
   * Buffers the server's messages for the next reply to the client. If they end with ReadyForQuery,
   * the request has failed. Then, as PostgreSQL does after an error, this skips the client's
   * messages up to its next Sync, and only then sends the ReadyForQuery.
   */
  async #bufferAnswer(answer: PgMessage[]): Promise<void> {
    const ready = answer.at(-1)?.type === "Z" ? answer.pop()! : null;
    this.#output = this.#output.concat(answer);
    if (ready === null) return;

    const hasSync = this.#input.some(({ type }) => type === "S");
    if (!hasSync) this.#reply();
    for (let next = await this.#nextMessage(); next !== null; next = await this.#nextMessage())
      if (next.type === "S") return this.#reply(ready);
  }

  /**
   * Runs a simple query through the extended protocol, where the commit is a separate message and
   * so can be a separate step. As on the server, several statements in one query share an implicit
   * transaction block, until one of them ends it.
   */
  async #runSimpleQuery(sql: string): Promise<void> {
    const session = this.#session;
    const { database } = this.#sessions;
    const texts = sql.includes(";") ? database.split(sql) : [sql];
    let isImplicit = false;
    if (this.#pending.length > 0) this.#output.push(...(await this.#exchange(false)));

    for (const text of texts.length === 0 ? [""] : texts) {
      const statement = await this.#sessions.plans.prepare(text);
      const begins = statement.verb === "begin" || statement.verb === "start";
      if (texts.length > 1 && session.status === "I" && !begins) {
        await session.exchange(driverSqlMessages("BEGIN"), true);
        isImplicit = true;
      }

      this.#pending = [prepareMessage("", statement.sql), BIND, DESCRIBE_PORTAL, EXECUTE];
      let answer = await this.#runStatement(
        statement,
        this.#needsNoCommit(statement),
        EXTENDED_ONLY,
      );
      if (begins && isImplicit)
        answer = answer.filter((message) => noticeFields(message)["C"] !== ACTIVE_TRANSACTION);
      isImplicit &&= !begins && session.status !== "I";
      this.#output = this.#output.concat(
        answer.filter(({ type }) => !EXTENDED_ONLY.includes(type)),
      );
      if (answer.some(isErrorMessage)) break;
    }

    if (isImplicit || (session.status === "I" && !session.isIdle)) await this.#commit(isImplicit);
    this.#reply(this.#readyMessage());
  }

  /**
   * Commits the implicit transaction of a simple query. If that fails, the error replaces the last
   * CommandComplete, as on the server.
   * @param isBlock whether the driver has sent a `BEGIN` for a query of several statements.
   */
  async #commit(isBlock: boolean): Promise<void> {
    await this.#prepareCommit(isBlock);
    const answer = await this.#session.exchange(isBlock ? driverSqlMessages("COMMIT") : [], true);
    if (answer.some(isErrorMessage) && this.#output.at(-1)?.type === "C") this.#output.pop();
    this.#output.push(...answer.filter(({ type }) => "ENAS".includes(type)));
  }

  /**
   * Whether a Sync message after this statement would commit no implicit transaction, so that both
   * can be sent to the server in one step of the simulation.
   */
  #needsNoCommit(statement: Statement | undefined): boolean {
    if (statement === undefined || statement.verb === "copy") return false;
    return this.#session.status !== "I" || (isControl(statement) && this.#session.isIdle);
  }

  /**
   * If an implicit transaction is about to commit, waits for a new step of the simulation, so that
   * other sessions can run between the statement and its commit. On a user's own server, it first
   * checks that the transaction has changed nothing outside the scratch database.
   */
  async #prepareCommit(isBlock = false): Promise<void> {
    const { status, isIdle } = this.#session;
    if (!isBlock && (status !== "I" || isIdle)) return;

    await this.#session.guardCommit();
    if (!this.#isStepUsed) return;
    const onlyReads = this.#executed.every(
      (statement) => statement.verb === "select" || isControl(statement),
    );
    await this.#client.step(onlyReads ? "" : WORK_LABELS.commits);
  }

  /**
   * Executes one statement by sending the client's buffered messages to the real server. Each
   * statement gets its own step of the simulation, so that other clients can run between
   * statements.
   * @param syncs whether to send a Sync after the messages.
   * @param hidden matters only for `COPY FROM STDIN`, where this method itself forwards the
   * server's request for rows to the client. Messages with these type letters are left out of that
   * reply.
   */
  async #runStatement(
    statement: Statement | undefined,
    syncs: boolean,
    hidden = "",
  ): Promise<PgMessage[]> {
    if (this.#isStepUsed)
      await this.#client.step(WORK_LABELS["runs-next"] + sqlLabel(statement?.text ?? ""));
    this.#isStepUsed = true;
    if (statement !== undefined) this.#executed.push(statement);

    if (statement?.commits === true) await this.#session.guardCommit();
    const answer = await this.#exchange(syncs, statement);
    if (answer.at(-1)?.type !== "G") return answer;

    this.#reply(...answer.filter(({ type }) => !hidden.includes(type)));
    return this.#copyIn(statement);
  }

  /** Collects all the client's rows for a `COPY FROM STDIN`, and sends them on in one step. */
  async #copyIn(statement: Statement | undefined): Promise<PgMessage[]> {
    for (let type = "d"; type !== "c" && type !== "f";) {
      const next = (await this.#nextMessage()) ?? pgMessage("f", "the client has gone");
      type = next.type;
      if ("dcf".includes(type)) this.#pending.push(next);
    }

    this.#isStepUsed = true;
    if (statement !== undefined) this.#executed.push(statement);
    return this.#exchange(false, statement);
  }

  #exchange(syncs: boolean, statement?: Statement): Promise<PgMessage[]> {
    return this.#session.exchange(this.#pending.splice(0), syncs, statement);
  }

  #readyMessage(): PgMessage {
    return pgMessage("Z", Buffer.from(this.#session.status));
  }

  /** Sends the client the buffered output, followed by the given messages. */
  #reply(...last: PgMessage[]): void {
    const messages = this.#output.concat(last);
    const isStable = !this.#executed.some(({ readsCatalog }) => readsCatalog);
    this.#output = [];
    this.#executed = [];

    const stable = isStable ? stablePart(messages) : "";
    this.#client.write(encodeMessages(messages), () => replyLabel(messages), stable);
  }
}
