/**
 * A simulated replicated service with clients, in virtual time. Each client has an account: a
 * request appends a word to it and returns its contents. Messages are lost, and servers crash and
 * restart.
 */
import { ClientTable } from "../../../impl/consensus/client-table.ts";
import type { Request } from "../../../impl/consensus/multi-paxos/values.ts";
import type { Addressed } from "../../../impl/step.ts";
import type { Prng } from "../../fuzz/prng.ts";
import type { Replica, Step } from "./replica.ts";

const SITES = [0, 1, 2];
const CLIENTS = [1, 2];
const HEARTBEAT = 3;
const TIMEOUT_MIN = 10;

/** A server's state machine. It deduplicates requests and keeps each client's last response. */
class Accounts {
  readonly #applied = new ClientTable();
  readonly #accounts = new Map<number, string>();

  apply({ client, number, command }: Request): void {
    if (this.#applied.add(client, number))
      this.#accounts.set(client, `${this.#accounts.get(client) ?? ""}${String(command)} `);
  }

  responseTo({ client, number }: Request): string | undefined {
    return this.#applied.has(client, number) ? this.#accounts.get(client) : undefined;
  }
}

interface Server<Message extends Addressed> {
  readonly site: number;
  readonly replica: Replica<Message>;
  accounts: Accounts;
  timeout: number;
}

export class Cluster<Message extends Addressed> {
  readonly #prng: Prng;
  readonly #packetLossProbability: number;
  readonly #servers: readonly Server<Message>[];
  #inFlight: { readonly from: number; readonly to: number; readonly message: Message }[] = [];
  #now = 0;

  constructor(
    start: (site: number, sites: readonly number[]) => Replica<Message>,
    prng: Prng,
    packetLossProbability: number,
  ) {
    [this.#prng, this.#packetLossProbability] = [prng, packetLossProbability];
    this.#servers = SITES.map((site) => ({
      site,
      replica: start(site, SITES),
      accounts: new Accounts(),
      timeout: this.#laterTimeout(),
    }));
  }

  /**
   * Runs the clients, and returns the responses to each request. A client repeats a request until
   * it has three responses, then sends the next.
   */
  serve(words: readonly string[], time: number): ReadonlyMap<string, readonly string[]> {
    const responses = new Map<string, string[]>();
    const next = new Map(CLIENTS.map((client) => [client, 1]));
    for (let tick = 0; tick < time; tick++) {
      this.#tick();
      for (const [client, number] of next) {
        const command = words[number - 1];
        if (command === undefined) continue;
        const name = `${client}: ${command}`;
        const response = this.#send({ client, number, command });
        if (response !== undefined) responses.set(name, [...(responses.get(name) ?? []), response]);
        if (responses.get(name)?.length === 3) next.set(client, number + 1);
      }
    }
    return responses;
  }

  /**
   * Sends a request to a random server. Returns the response if there is one and it is not lost.
   */
  #send(request: Request): string | undefined {
    if (this.#isLost()) return undefined;
    const server = this.#prng.pick(this.#servers);
    const response = server.accounts.responseTo(request);
    if (response === undefined) this.#carryOut(server, server.replica.submit(request));
    return this.#isLost() ? undefined : response;
  }

  #tick(): void {
    this.#now++;
    const ready = this.#inFlight;
    this.#inFlight = [];
    for (const { from, to, message } of ready) {
      const server = this.#servers[to]!;
      if (!this.#isLost()) this.#carryOut(server, server.replica.receive(from, message));
    }
    for (const server of this.#servers) {
      if (this.#now % HEARTBEAT === 0) this.#carryOut(server, server.replica.heartbeat());
      if (this.#now >= server.timeout) this.#carryOut(server, server.replica.timeout());
    }
    if (this.#prng.chance(0.01)) this.#restart(this.#prng.pick(this.#servers));
  }

  #restart(server: Server<Message>): void {
    server.replica.restart();
    server.accounts = new Accounts();
    server.timeout = this.#laterTimeout();
  }

  #carryOut(server: Server<Message>, { messages, agreed, restartsTimer }: Step<Message>): void {
    for (const request of agreed) server.accounts.apply(request);
    if (restartsTimer) server.timeout = this.#laterTimeout();
    for (const message of messages)
      for (const to of message.to) this.#inFlight.push({ from: server.site, to, message });
  }

  #laterTimeout(): number {
    return this.#now + TIMEOUT_MIN + this.#prng.below(TIMEOUT_MIN);
  }

  #isLost(): boolean {
    return this.#prng.chance(this.#packetLossProbability);
  }
}
