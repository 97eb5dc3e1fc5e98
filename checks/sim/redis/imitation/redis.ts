/**
 * An imitation of Redis that runs as an ordinary simulated host, so it needs no `redis-server`.
 * This file reads requests from sockets, and makes blocking commands wait; `dispatch.ts` executes
 * the commands.
 */
import type * as Net from "node:net";
import { catchError } from "../../../base/errors.ts";
import { currentIncarnation } from "../../kernel/context.ts";
import { ErrorReply, NULL_ARRAY, type Reply } from "../resp.ts";
import type { Host } from "../../world/world.ts";
import { imitatedRedisHostsOf } from "./hosts.ts";
import { timeoutOf } from "./lists.ts";
import { Client, Server } from "./server.ts";
import { dispatchRedisCommand } from "./dispatch.ts";

const PORT = 6379;
const BLOCKING = new Set(["blpop", "brpop", "blmove", "brpoplpush"]);

/** The main function of a host that imitates a Redis server on port 6379. */
export const redis = async (host: Host): Promise<void> => {
  const { run, machine } = currentIncarnation()!;
  imitatedRedisHostsOf(run).add(machine.name);

  const net = await host.import<typeof Net>("node:net");
  const connections = new Connections();
  net.createServer((socket) => connections.accept(socket)).listen(PORT);
};

/** A blocking command, such as BLPOP, that waits for an item to arrive in a list. */
interface BlockedCommand {
  readonly name: string;
  readonly args: readonly string[];
  readonly timer: NodeJS.Timeout | undefined;
}

class Connections {
  readonly #server = new Server();
  /** The clients that wait in a blocking command, longest waiting first. */
  readonly #blocked = new Map<Client, BlockedCommand>();
  /** The clients that may have requests to run. */
  readonly #ready = new Set<Client>();

  accept(socket: Net.Socket): void {
    const client = new Client(this.#server, socket);
    const close = (): void => this.#close(client);
    socket.on("error", close).on("end", close).on("close", close);
    socket.on("data", (data: Buffer) => {
      client.requests.add(data.toString("latin1"));
      this.#ready.add(client);
      this.#serve();
    });
  }

  /** Runs all requests that can run, and then writes the replies. */
  #serve(): void {
    for (const client of this.#ready) {
      this.#ready.delete(client);
      while (this.#runNext(client)) this.#wakeBlockedClients();
    }

    for (const client of this.#server.clients) {
      if (client.output !== "") client.socket.write(client.output, "latin1");
      client.output = "";
      if (client.isClosing) this.#close(client);
    }
  }

  /** Runs a client's next request. Returns false if it has none, or is blocked or closing. */
  #runNext(client: Client): boolean {
    if (client.isClosing || this.#blocked.has(client)) return false;
    const request = catchError(ErrorReply, () => client.requests.next());
    if (request === null) return false;

    if (request instanceof ErrorReply) {
      client.send(request);
      client.isClosing = true;
    } else if (request.length > 0) this.#run(client, request[0]!.toLowerCase(), request.slice(1));
    return true;
  }

  #run(client: Client, name: string, args: readonly string[]): void {
    const reply = dispatchRedisCommand(client, name, args);
    client.isClosing = name === "quit";
    if (!BLOCKING.has(name) || (reply !== null && reply !== NULL_ARRAY)) return client.send(reply);

    const timeout = timeoutOf(args.at(-1)!);
    const giveUp = (): void => {
      this.#unblock(client, NULL_ARRAY);
      this.#serve();
    };
    const timer = timeout > 0 ? setTimeout(giveUp, timeout) : undefined;
    this.#blocked.set(client, { name, args, timer });
  }

  /** Completes each blocking command whose list is no longer empty. */
  #wakeBlockedClients(): void {
    for (const [client, { name, args }] of this.#blocked) {
      const isPop = name.endsWith("pop");
      const key = args
        .slice(0, isPop ? -1 : 1)
        .find((candidate) => client.db.find(candidate)?.type === "list");
      if (key === undefined) continue;
      this.#unblock(client, dispatchRedisCommand(client, name, isPop ? [key, "0"] : args));
      // Start over, since BLMOVE may have filled a list for which an earlier client waits.
      return this.#wakeBlockedClients();
    }
  }

  #unblock(client: Client, reply: Reply): void {
    clearTimeout(this.#blocked.get(client)?.timer);
    this.#blocked.delete(client);
    this.#ready.add(client);
    client.send(reply);
  }

  #close(client: Client): void {
    if (!this.#server.clients.delete(client)) return;
    clearTimeout(this.#blocked.get(client)?.timer);
    this.#blocked.delete(client);
    client.isClosing = true;
    client.socket.end();
  }
}
