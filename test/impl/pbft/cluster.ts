/** PBFT servers and clients on a reliable network that reorders messages at random. */
import { generateKeyPairSync } from "node:crypto";
import { Client } from "../../../impl/traitors/pbft/client.ts";
import type { Content, Group, Message, Request } from "../../../impl/traitors/pbft/messages.ts";
import { Server } from "../../../impl/traitors/pbft/server.ts";
import { type Keys, keysOf } from "../../../impl/traitors/pbft/signing.ts";
import type { Service } from "../../../impl/traitors/pbft/state.ts";
import type { Dice } from "../../fuzz/dice.ts";

const PAIRS = Array.from({ length: 10 }, () => generateKeyPairSync("ed25519"));

/** Returns a site's signing keys. Sites numbered `group.replicas` and above are clients. */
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

interface Posted {
  readonly from: number;
  readonly to: number;
  readonly face: number;
  readonly said: Content | Request;
}

/**
 * A simulated PBFT cluster. A traitor (Byzantine replica) equivocates by running twins: two servers
 * with the same key, each sending to half of the replicas.
 */
export class Cluster {
  readonly clients: readonly Client[];
  readonly logs: readonly Log[];
  readonly loyal: readonly Server[];
  readonly #faces: readonly (readonly Server[])[];
  readonly #group: Group;
  readonly #dice: Dice;
  readonly #posted: Posted[] = [];
  /** The probability that a Byzantine replica omits the messages of a step. */
  readonly #silence: number;

  constructor(group: Group, traitors: readonly number[], clients: number, dice: Dice) {
    [this.#group, this.#dice] = [group, dice];
    this.#silence = dice.pick([0, 0.3, 1]);
    const logs: Log[] = [];
    this.#faces = Array.from({ length: group.replicas }, (_, site) => {
      const isTraitor = traitors.includes(site);
      return Array.from({ length: isTraitor ? 2 : 1 }, () => {
        const log = new Log();
        if (!isTraitor) logs.push(log);
        return new Server(site, group, keysFor(site), log);
      });
    });
    this.logs = logs;
    this.loyal = this.#faces.flatMap((faces) => (faces.length === 1 ? faces : []));
    this.clients = Array.from({ length: clients }, (_, at) => {
      const site = group.replicas + at;
      return new Client(site, group, keysFor(site));
    });
  }

  ask(client: number, operation: string): void {
    for (const { request } of this.clients[client]!.ask(operation).messages) this.send(request);
  }

  /** Sends a request to all replicas. */
  send(request: Request): void {
    for (const site of this.#faces.keys()) this.#post(request.client, site, request);
  }

  /** Delivers messages and performs state transfers until the cluster is quiescent. */
  deliverAll(): void {
    this.deliver(Infinity);
  }

  deliver(most: number): void {
    for (let count = 0; this.#posted.length > 0 && count < most; count++) {
      const [one] = this.#posted.splice(this.#dice.below(this.#posted.length), 1);
      this.#deliver(one!);
      if (this.#posted.length === 0) this.#fetch();
    }
  }

  /** Fires the view-change timer of every server that has a pending request. */
  timeout(): void {
    for (const [site, faces] of this.#faces.entries())
      for (const [face, server] of faces.entries())
        if (server.waiting.length > 0) this.#send(site, face, server.timeout().messages);
  }

  #deliver({ from, to, face, said }: Posted): void {
    const server = this.#faces[to]![face]!;
    const output = "kind" in said ? server.receive(from, said) : server.request(said);
    this.#send(to, face, output.messages);
  }

  #fetch(): void {
    for (const [site, faces] of this.#faces.entries())
      for (const [face, server] of faces.entries()) {
        const { missing } = server.replica;
        const snapshot = missing && this.#snapshotOf(missing.slot);
        if (snapshot) this.#send(site, face, server.install(snapshot).messages);
      }
  }

  #snapshotOf(slot: number): string | null {
    const found = this.loyal.map(({ replica }) => replica.checkpoints.snapshotAt(slot));
    return found.find((one) => one !== null) ?? null;
  }

  #send(from: number, face: number, messages: readonly Message[]): void {
    const isTraitor = this.#faces[from]!.length > 1;
    if (isTraitor && this.#dice.chance(this.#silence)) return;
    for (const { to, ...said } of messages)
      for (const site of to) {
        if (said.kind === "reply") this.clients[site - this.#group.replicas]!.receive(from, said);
        else if (!isTraitor || site % 2 === face) this.#post(from, site, said);
      }
  }

  #post(from: number, to: number, said: Content | Request): void {
    for (const face of this.#faces[to]!.keys()) this.#posted.push({ from, to, face, said });
  }
}
