/**
 * Maps PBFT values between model and implementation. In the model a request is a letter, the
 * service state is the list of executed requests, and certificates do not list their signers.
 */
import { generateKeyPairSync } from "node:crypto";
import type { Group } from "../../../traitors/pbft/group.ts";
import type {
  AtSlot,
  Batch,
  Certificate,
  Checkpoint,
  Content,
  Signature,
  ViewChange,
} from "../../../traitors/pbft/messages.ts";
import {
  viewChangeStatement,
  digestOfBatch,
  type Keys,
  keysOf,
  prepareStatement,
  checkpointStatement,
  requestStatement,
  type Statement,
} from "../../../traitors/pbft/signing.ts";
import { type Service, State } from "../../../traitors/pbft/state.ts";
import type { ModelNode } from "../../model-node.ts";

export type Parameters = Readonly<
  Record<
    "nodes" | "traitors" | "views" | "requests" | "slots" | "window" | "interval" | "quorum",
    number
  >
>;

export type Letter = string;
export interface Order {
  readonly view: number;
  readonly slot: number;
  readonly request: Letter;
}
export interface Stable {
  readonly slot: number;
  readonly state: readonly Letter[];
}
export interface Change {
  readonly view: number;
  readonly stable: Stable | null;
  readonly prepared: ReadonlyMap<number, Order>;
}

const NULL = "null";
const LETTERS = ["a", "b", NULL];

/** A service that lists the request of each sequence number. The model needs no snapshots. */
export const letterService = (letters: Letter[]): Service => ({
  execute: (operations) => {
    letters.push(operations[0] ?? NULL);
    return operations;
  },
  snapshot: () => letters.slice(),
  restore: (chunks) => void letters.splice(0, letters.length, ...chunks),
});

const signersOf = (sites: number): readonly Keys[] => {
  const pems = Array.from({ length: sites }, () =>
    generateKeyPairSync("ed25519").privateKey.export({ type: "pkcs8", format: "pem" }).toString(),
  );
  return pems.map((pem) => keysOf("the model", pem, pems));
};

/** Enumerates all request sequences of at most the given length. */
const listsUpTo = (length: number): readonly (readonly Letter[])[] => {
  if (length === 0) return [[]];
  const shorter = listsUpTo(length - 1);
  const longest = shorter.filter((list) => list.length === length - 1);
  return [...shorter, ...longest.flatMap((list) => LETTERS.map((one) => [...list, one]))];
};

/** Translates PBFT values between the model and the implementation, in both directions. */
export class Translator {
  readonly group: Group;
  readonly keys: readonly Keys[];
  readonly #quorum: number;
  /** The model's request (a letter) for each batch digest. */
  readonly #letters: ReadonlyMap<string, Letter>;
  readonly #states: readonly (State & { readonly list: readonly Letter[] })[];

  constructor({ nodes, traitors, slots, quorum, window, interval }: Parameters, sites: number) {
    const limits = { window, interval, batchLengthMax: 1, snapshotAfter: Infinity };
    this.group = { replicas: nodes, faulty: traitors, ...limits };
    this.keys = signersOf(Math.max(sites, nodes + 1));
    this.#quorum = quorum;
    const all = Array.from({ length: slots }, (_, at) => at + 1);
    const orders = all.flatMap((slot) => LETTERS.map((request) => ({ slot, request })));
    this.#letters = new Map(orders.map((order) => [this.digestOf(order), order.request]));
    this.#states = listsUpTo(slots).map((list) => {
      const state = new State(letterService([]), Infinity);
      for (const [at, request] of list.entries())
        state.execute(this.batchOf({ slot: at + 1, request }));
      return Object.assign(state, { list });
    });
  }

  /** Numbers a request by its PBFT sequence number, since replicas skip duplicate numbers. */
  batchOf({ slot, request }: Omit<Order, "view">): Batch {
    if (request === NULL) return [];
    const [client, keys] = [this.group.replicas, this.keys[this.group.replicas]!];
    const unsigned = { client, incarnation: 1, number: slot, operation: request };
    return [{ ...unsigned, signature: keys.sign(requestStatement(unsigned)) }];
  }

  digestOf(order: Omit<Order, "view">): string {
    return digestOfBatch(this.batchOf(order));
  }

  letterIn(digest: string): Letter {
    return this.#letters.get(digest)!;
  }

  orderIn({ view, slot, digest }: Omit<Certificate, "signatures">): Order {
    return { view, slot, request: this.letterIn(digest) };
  }

  ordersIn(certificates: Iterable<Certificate>): ReadonlyMap<number, Order> {
    return new Map(Array.from(certificates, (one) => [one.slot, this.orderIn(one)]));
  }

  stableIn({ slot, digest }: AtSlot): Stable {
    return { slot, state: this.#states.find((state) => state.digest === digest)!.list };
  }

  changeIn({ view, stable, prepared }: ViewChange): Change {
    return { view, stable: stable && this.stableIn(stable), prepared: this.ordersIn(prepared) };
  }

  prepareOf(site: number, order: Order): Content {
    const [{ view, slot }, digest] = [order, this.digestOf(order)];
    const signed = this.#signedBy(site, prepareStatement(view, slot, digest));
    return { kind: "prepare", view, slot, digest, ...signed };
  }

  checkpointVoteOf(site: number, stable: Stable): Content {
    const { slot, digest } = this.checkpointOf(stable);
    const signed = this.#signedBy(site, checkpointStatement({ slot, digest }));
    return { kind: "checkpoint", slot, digest, ...signed };
  }

  checkpointOf({ slot, state }: Stable): Checkpoint {
    const { digest } = this.#states.find(({ list }) => list.join() === state.join())!;
    return { slot, digest, signatures: this.#provedBy(checkpointStatement({ slot, digest })) };
  }

  changeOf(site: number, { view, stable, prepared: orders }: Change): ViewChange {
    const certificates = Array.from(orders.values(), (order) => {
      const voted = { view: order.view, slot: order.slot, digest: this.digestOf(order) };
      const proof = prepareStatement(voted.view, voted.slot, voted.digest);
      return { ...voted, signatures: this.#provedBy(proof) };
    });
    const unsigned = { view, stable: stable && this.checkpointOf(stable), prepared: certificates };
    return { ...unsigned, ...this.#signedBy(site, viewChangeStatement(unsigned)) };
  }

  /**
   * Signs one PBFT view-change message per quorum member. If `changes` is too short, its last
   * element is repeated.
   */
  changesOf(changes: readonly Change[]): readonly ViewChange[] {
    return this.#signers().map((site) =>
      this.changeOf(site, changes[Math.min(site, changes.length - 1)]!),
    );
  }

  #signedBy(site: number, statement: Statement): Signature {
    return { by: site, signature: this.keys[site]!.sign(statement) };
  }

  #signers(): readonly number[] {
    return Array.from({ length: this.#quorum }, (_, site) => site);
  }

  #provedBy(statement: Statement): readonly Signature[] {
    return this.#signers().map((site) => this.#signedBy(site, statement));
  }
}

/** All nodes of a model share their keys, and so their translator. */
const BY_PARAMETERS = new Map<string, Translator>();
const BY_NODE = new WeakMap<object, Translator>();

export const translatorOf = (node: ModelNode<Parameters>): Translator => {
  const known = BY_NODE.get(node);
  if (known !== undefined) return known;
  const name = JSON.stringify(node.parameters);
  const translator = BY_PARAMETERS.get(name) ?? new Translator(node.parameters, node.ids.length);
  BY_PARAMETERS.set(name, translator);
  BY_NODE.set(node, translator);
  return translator;
};
