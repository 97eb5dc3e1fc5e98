/** A minimal Redis client, which runs the same in a host and against a real server. */
import type * as Net from "node:net";
import { redis, simulate, world, type WorldReport } from "../../../../checks/sim.ts";

type Connect = () => Client;

/** A reply with the types of the wire: a line such as `+OK`, or an aggregate's header and items. */
export type Reply = string | Reply[];

export class Client {
  readonly #socket: Net.Socket;
  readonly #chunks: AsyncIterator<string>;
  #input = "";

  constructor(socket: Net.Socket) {
    this.#socket = socket;
    this.#chunks = socket.setEncoding("latin1")[Symbol.asyncIterator]();
  }

  write(bytes: string): void {
    this.#socket.write(bytes, "latin1");
  }

  /** Sends an inline command or an array of words, and waits for one reply. */
  ask(command: string | readonly string[]): Promise<Reply> {
    this.write(typeof command === "string" ? `${command}\r\n` : framed(command));
    return this.read();
  }

  /** Returns `closed` at the end of the stream. */
  async read(): Promise<Reply> {
    const header = await this.#take(() => this.#input.indexOf("\r\n"));
    const length = Number(header.slice(1));
    if (!/^[$*~>%]\d/.test(header)) return header;
    if (header.startsWith("$")) return `$${await this.#take(() => length)}`;
    const items: Reply[] = [];
    while (items.length < (header.startsWith("%") ? 2 : 1) * length) items.push(await this.read());
    return [header, ...items];
  }

  close(): void {
    this.#socket.destroy();
  }

  async #take(endOf: () => number): Promise<string> {
    while (endOf() === -1 || this.#input.length < endOf() + 2) {
      const { done, value } = await this.#chunks.next();
      if (done === true) return "closed";
      this.#input += value;
    }
    const text = this.#input.slice(0, endOf());
    this.#input = this.#input.slice(text.length + 2);
    return text;
  }
}

export const framed = (words: readonly string[]): string =>
  `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join("")}`;

export type Conversation<T> = (connect: Connect) => Promise<T>;

/** A world in which the host `app` has a conversation with the host `redis`. */
export const talking = (conversation: Conversation<unknown>) =>
  world((w) => {
    w.host("redis", redis);
    w.host("app", { start: 100 }, async (host) => {
      const net = await host.import<typeof Net>("node:net");
      await conversation(() => new Client(net.connect(6379, "redis")));
    });
  });

export const faultFreeReport = (
  conversation: Conversation<unknown>,
  replay = "1",
): Promise<WorldReport> => simulate(talking(conversation), { replay, duration: 3_600_000 });

/** The result of a conversation with the simulated Redis. Throws if the run fails. */
export async function simulated<T>(conversation: Conversation<T>, replay?: string): Promise<T> {
  const results: T[] = [];
  const { problem, reason } = await faultFreeReport(
    async (connect) => results.push(await conversation(connect)),
    replay,
  );
  if (problem !== null || reason !== null || results.length === 0)
    throw new Error(problem?.message ?? reason ?? "the conversation never finished");
  return results.at(-1)!;
}
