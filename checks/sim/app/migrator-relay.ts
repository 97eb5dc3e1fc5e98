/**
 * Carries a migrator's connections to the scratch database, and records its requests. The relay
 * rewrites SQL as for a schema, so that a default such as `now()` reads the simulated clock.
 *
 * A migrator may insert random values. Wherever the database is created again, as in the other
 * processes of a search, the recording is therefore replayed, and gives the same rows.
 */
import type { Socket } from "node:net";
import { connectDriver } from "../postgres/backend-pool.ts";
import type { Backend } from "../postgres/backend.ts";
import type { MigrationTarget } from "../postgres/migration.ts";
import { hidePoints } from "../postgres/point-messages.ts";
import { timeCandidatesInCopy } from "../postgres/relative-times.ts";
import { splitStatements } from "../postgres/tokens.ts";
import {
  bindFields,
  encodeMessages,
  int32,
  isErrorMessage,
  MessageFields,
  MessageStream,
  OPENING,
  pgMessage,
  type PgMessage,
  startupParameters,
} from "../postgres/wire.ts";

/** An event on a migrator's connection. It is plain data, so it can be sent to worker processes. */
export type MigratorEvent = { readonly connection: number } & (
  | { readonly kind: "open"; readonly parameters: Readonly<Record<string, string>> }
  | { readonly kind: "request"; readonly base64: string; readonly fails: boolean }
  | { readonly kind: "close" }
);

type Opening = Extract<MigratorEvent, { kind: "open" }>;

export class MigratorRelay {
  /** The requests are in the order of their completion, so a replay never waits for a lock. */
  readonly events: MigratorEvent[] = [];
  /** Why the relay has broken a connection, such as a statement that it refuses. */
  failure: Error | null = null;
  readonly #target: MigrationTarget;
  /** The connections that await an answer, or are in a transaction. */
  readonly #busy = new Set<number>();
  #connections: number;

  /** @param first the number of the first connection, from which its random values derive. */
  constructor(target: MigrationTarget, first: number) {
    this.#connections = first;
    this.#target = target;
  }

  get isIdle(): boolean {
    return this.#busy.size === 0;
  }

  /** Serves a connection until it closes. */
  async serve(socket: Socket): Promise<void> {
    const connection = this.#connections++;
    const unanswered: PgMessage[] = [];
    let backend: Backend | null = null;
    try {
      for await (const message of messagesFrom(socket)) {
        this.#busy.add(connection);
        if (backend === null) {
          backend = await this.#greet(socket, connection, message);
          this.#busy.delete(connection);
          if (backend)
            this.#answer(backend, socket, connection, unanswered).catch(() => socket.end());
          continue;
        }
        unanswered.push(message);
        backend.send([await translate(this.#target, message)]);
      }
    } catch (error) {
      if (!("syscall" in Object(error))) this.failure ??= error as Error;
    }
    this.#busy.delete(connection);
    backend?.close();
    if (backend !== null) this.events.push({ connection, kind: "close" });
  }

  /** Accepts any login. Declines a request for encryption, and then returns null. */
  async #greet(socket: Socket, connection: number, message: PgMessage): Promise<Backend | null> {
    const fields = new MessageFields(message);
    if (fields.int32() !== OPENING.startup) {
      socket.write("N");
      return null;
    }

    const opening: Opening = { connection, kind: "open", parameters: startupParameters(fields) };
    const backend = await openBackend(this.#target, opening);
    this.events.push(opening);
    const ready = [pgMessage("K", int32(0), int32(0)), pgMessage("Z", Buffer.from("I"))];
    socket.write(encodeMessages([pgMessage("R", int32(0)), ...backend.greeting, ...ready]));
    return backend;
  }

  /** Passes on the server's messages. Rejects when the backend closes. */
  async #answer(backend: Backend, socket: Socket, connection: number, unanswered: PgMessage[]) {
    for (let fails = false; ;) {
      if (backend.inbox.length === 0) await backend.waitForMessages();
      const messages = backend.inbox.splice(0);
      for (const message of messages) {
        fails ||= isErrorMessage(message);
        if (message.type !== "Z") continue;
        // A request ends with a Query or a Sync, and the rows of a `COPY` that follow.
        const types = unanswered.map(({ type }) => type).join("");
        const request = unanswered.splice(0, /^[^QS]*[QS][dcf]*/.exec(types)![0].length);
        const base64 = encodeMessages(request).toString("base64");
        this.events.push({ connection, kind: "request", base64, fails });
        fails = false;
        const isInTransaction = String(new MessageFields(message).bytes()) !== "I";
        if (unanswered.length === 0 && !isInTransaction) this.#busy.delete(connection);
      }
      if (socket.writable) socket.write(encodeMessages(messages.flatMap(hidePoints)));
    }
  }
}

/** @throws if a request fails that succeeded when it was recorded. */
export const replayMigrator = async (
  target: MigrationTarget,
  events: readonly MigratorEvent[],
): Promise<void> => {
  const backends = new Map<number, Backend>();
  try {
    for (const event of events) {
      if (event.kind === "open") backends.set(event.connection, await openBackend(target, event));
      const backend = backends.get(event.connection)!;
      if (event.kind === "close") backend.close();
      if (event.kind !== "request") continue;

      for await (const message of messagesFrom([Buffer.from(event.base64, "base64")]))
        backend.send([await translate(target, message)]);
      if ((await backend.untilReady()).some(isErrorMessage) !== event.fails)
        throw new Error("its statements have another result when they are repeated");
    }
  } finally {
    for (const backend of backends.values()) backend.close();
  }
};

async function* messagesFrom(chunks: AsyncIterable<Buffer> | Iterable<Buffer>) {
  const stream = new MessageStream();
  for await (const chunk of chunks) {
    stream.add(chunk);
    for (let message = stream.next(); message !== null; message = stream.next()) yield message;
  }
}

const openBackend = async ({ server }: MigrationTarget, { connection, parameters }: Opening) => {
  const backend = await connectDriver(server, parameters);
  // Connections with equal seeds would generate equal UUIDs.
  await backend.run(`SELECT setseed(${1 / (connection + 2)}); SET lock_timeout = '60s'`);
  return backend;
};

const translate = async (target: MigrationTarget, message: PgMessage): Promise<PgMessage> => {
  const fields = new MessageFields(message);
  if (message.type === "d")
    target.nameTimes(timeCandidatesInCopy(message.body.toString()), "a migration");
  if (message.type === "B") target.nameTimes(bindFields(fields).values.map(String), "a migration");
  if (message.type === "P")
    return pgMessage("P", fields.text(), await target.translate(fields.text()), fields.bytes());
  if (message.type !== "Q") return message;
  const statements = Array.from(splitStatements(fields.text()), ({ sql }) => target.translate(sql));
  return pgMessage("Q", (await Promise.all(statements)).join("\n;"));
};
