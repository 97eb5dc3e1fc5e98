/** A small Redis as a host: reads requests from sockets, and lets blocking commands wait. */
import type * as Net from "node:net";
import type { Host } from "../world/world.ts";
import { attempt, dispatch } from "./dispatch.ts";
import { timeoutOf } from "./lists.ts";
import { ErrorReply, NO_ARRAY, type Reply, Requests } from "./resp.ts";
import { Client, Server } from "./server.ts";

const PORT = 6379;
const BLOCKING = new Set(["blpop", "brpop", "blmove", "brpoplpush"]);

/**
 * The main function of a Redis server on port 6379, as in `w.host("redis1", redis)`. It has no
 * persistence, so it restarts empty. A command that it lacks ends the search.
 */
export const redis = async (host: Host): Promise<void> => {
  const net = await host.import<typeof Net>("node:net");
  const connections = new Connections();
  net.createServer((socket) => connections.accept(socket)).listen(PORT);
};

interface Connection {
  readonly socket: Net.Socket;
  readonly client: Client;
  readonly requests: Requests;
  isClosing: boolean;
}

/** A command that waits for an item in a list. */
interface Waiting {
  readonly name: string;
  readonly args: readonly string[];
  readonly timer: NodeJS.Timeout | undefined;
}

class Connections {
  readonly #server = new Server();
  readonly #open = new Set<Connection>();
  /** In the order in which they began to wait. */
  readonly #blocked = new Map<Connection, Waiting>();
  /** The connections that may have requests to run. */
  readonly #ready = new Set<Connection>();

  accept(socket: Net.Socket): void {
    const client = new Client(this.#server);
    const connection = { socket, client, requests: new Requests(), isClosing: false };
    const close = (): void => this.#close(connection);
    this.#open.add(connection);
    socket.on("error", close).on("end", close).on("close", close);
    socket.on("data", (data: Buffer) => {
      connection.requests.add(data.toString("latin1"));
      this.#ready.add(connection);
      this.#serve();
    });
  }

  /** Runs all requests that can run, and then writes the replies. */
  #serve(): void {
    for (const connection of this.#ready) {
      this.#ready.delete(connection);
      while (this.#runNext(connection)) this.#wake();
    }
    for (const connection of this.#open) {
      const { socket, client, isClosing } = connection;
      if (client.output !== "") socket.write(client.output, "latin1");
      client.output = "";
      if (isClosing) this.#close(connection);
    }
  }

  /** Returns false if the connection has no request that can run. */
  #runNext(connection: Connection): boolean {
    const { client, requests } = connection;
    if (connection.isClosing || this.#blocked.has(connection)) return false;
    const request = attempt(() => requests.next());
    if (request === null) return false;
    if (request instanceof ErrorReply) {
      client.send(request);
      connection.isClosing = true;
    } else if (request.length > 0)
      this.#run(connection, request[0]!.toLowerCase(), request.slice(1));
    return true;
  }

  #run(connection: Connection, name: string, args: readonly string[]): void {
    const reply = dispatch(connection.client, name, args);
    connection.isClosing = name === "quit";
    if (!BLOCKING.has(name) || (reply !== null && reply !== NO_ARRAY))
      return connection.client.send(reply);
    const timeout = timeoutOf(args.at(-1)!);
    const giveUp = (): void => {
      this.#unblock(connection, NO_ARRAY);
      this.#serve();
    };
    const timer = timeout > 0 ? setTimeout(giveUp, timeout) : undefined;
    this.#blocked.set(connection, { name, args, timer });
  }

  /** Completes the blocking commands for which there is an item. */
  #wake(): void {
    for (const [connection, { name, args }] of this.#blocked) {
      const { client } = connection;
      const isPop = name.endsWith("pop");
      const key = args.slice(0, isPop ? -1 : 1).find((one) => client.db.find(one)?.type === "list");
      if (key === undefined) continue;
      this.#unblock(connection, dispatch(client, name, isPop ? [key, "0"] : args));
      // A move may have filled a list for which an earlier client waits.
      return this.#wake();
    }
  }

  #unblock(connection: Connection, reply: Reply): void {
    clearTimeout(this.#blocked.get(connection)?.timer);
    this.#blocked.delete(connection);
    this.#ready.add(connection);
    connection.client.send(reply);
  }

  #close(connection: Connection): void {
    if (!this.#open.delete(connection)) return;
    clearTimeout(this.#blocked.get(connection)?.timer);
    this.#blocked.delete(connection);
    this.#server.clients.delete(connection.client);
    connection.isClosing = true;
    connection.socket.end();
  }
}
