/** PBFT servers and clients on a reliable network that reorders messages at random. */
import { generateKeyPairSync } from "node:crypto";
import { Client } from "../../../impl/traitors/pbft/client.ts";
import type { Content, Group, Message, Request } from "../../../impl/traitors/pbft/messages.ts";
import { Server } from "../../../impl/traitors/pbft/server.ts";
import { type Keys, keysOf } from "../../../impl/traitors/pbft/signing.ts";
import type { Service } from "../../../impl/traitors/pbft/state.ts";
import type { Prng } from "../../fuzz/prng.ts";

const PAIRS = Array.from({ length: 10 }, () => generateKeyPairSync("ed25519"));

/** Returns a node's signing keys. Nodes numbered `group.replicas` and above are clients. */
export const keysFor = (site: number, name = "test"): Keys =>
  keysOf(
    name,
    PAIRS[site]!.privateKey,
    PAIRS.map(({ publicKey }) => publicKey),
  );

/** A service that appends each operation to a list, and returns the list's new length. */
export class Log implements Service {
  lines: readonly string[] = [];
  execute = (operation: string): string => {
    this.lines = [...this.lines, operation];
    return `${this.lines.length}`;
  };
  snapshot = (): string => JSON.stringify(this.lines);
  restore = (snapshot: string): void => {
    this.lines = JSON.parse(snapshot);
  };
}

interface Packet {
  readonly from: number;
  readonly to: number;
  readonly twin: number;
  readonly message: Content | Request;
}

/**
 * A simulated PBFT cluster. A traitor (Byzantine replica) equivocates by running twins: two servers
 * with the same key, each sending to half of the replicas.
 */
export class Cluster {
  readonly clients: readonly Client[];
  readonly logs: readonly Log[];
  readonly loyal: readonly Server[];
  readonly #twins: readonly (readonly Server[])[];
  readonly #group: Group;
  readonly #prng: Prng;
  readonly #inFlight: Packet[] = [];
  /** The probability that a Byzantine replica omits the messages of a step. */
  readonly #silence: number;

  constructor(group: Group, traitors: readonly number[], clients: number, prng: Prng) {
    [this.#group, this.#prng] = [group, prng];
    this.#silence = prng.pick([0, 0.3, 1]);
    const logs: Log[] = [];
    this.#twins = Array.from({ length: group.replicas }, (_, site) => {
      const isTraitor = traitors.includes(site);
      return Array.from({ length: isTraitor ? 2 : 1 }, () => {
        const log = new Log();
        if (!isTraitor) logs.push(log);
        return new Server(site, group, keysFor(site), log);
      });
    });
    this.logs = logs;
    this.loyal = this.#twins.flatMap((twins) => (twins.length === 1 ? twins : []));
    this.clients = Array.from({ length: clients }, (_, at) => {
      const site = group.replicas + at;
      return new Client(site, group, keysFor(site));
    });
  }

  invoke(client: number, operation: string): void {
    for (const { request } of this.clients[client]!.invoke(operation).messages) this.send(request);
  }

  /** Sends a request to all replicas. */
  send(request: Request): void {
    for (const site of this.#twins.keys()) this.#post(request.client, site, request);
  }

  /** Delivers messages and performs state transfers until the cluster is quiescent. */
  deliverAll(): void {
    this.deliver(Infinity);
  }

  deliver(limit: number): void {
    for (let count = 0; this.#inFlight.length > 0 && count < limit; count++) {
      const [one] = this.#inFlight.splice(this.#prng.below(this.#inFlight.length), 1);
      this.#deliver(one!);
      if (this.#inFlight.length === 0) this.#fetch();
    }
  }

  /** Fires the view-change timer of every server that has a pending request. */
  timeout(): void {
    for (const [site, twins] of this.#twins.entries())
      for (const [twin, server] of twins.entries())
        if (server.waiting.length > 0) this.#send(site, twin, server.timeout().messages);
  }

  #deliver({ from, to, twin, message }: Packet): void {
    const server = this.#twins[to]![twin]!;
    const output = "kind" in message ? server.receive(from, message) : server.request(message);
    this.#send(to, twin, output.messages);
  }

  #fetch(): void {
    for (const [site, twins] of this.#twins.entries())
      for (const [twin, server] of twins.entries()) {
        const { missing } = server.replica;
        const snapshot = missing && this.#snapshotOf(missing.slot);
        if (snapshot) this.#send(site, twin, server.install(snapshot).messages);
      }
  }

  #snapshotOf(slot: number): string | null {
    const found = this.loyal.map(({ replica }) => replica.checkpoints.snapshotAt(slot));
    return found.find((one) => one !== null) ?? null;
  }

  #send(from: number, twin: number, messages: readonly Message[]): void {
    const isTraitor = this.#twins[from]!.length > 1;
    if (isTraitor && this.#prng.chance(this.#silence)) return;
    for (const { to, ...message } of messages)
      for (const site of to) {
        if (message.kind === "reply")
          this.clients[site - this.#group.replicas]!.receive(from, message);
        else if (!isTraitor || site % 2 === twin) this.#post(from, site, message);
      }
  }

  #post(from: number, to: number, message: Content | Request): void {
    for (const twin of this.#twins[to]!.keys()) this.#inFlight.push({ from, to, twin, message });
  }
}
