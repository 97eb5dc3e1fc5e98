/**
 * Maps PBFT values between model and implementation. In the model a request is a letter, the
 * service state is the list of executed requests, and certificates do not list their signers.
 */
import type {
  Batch,
  Certificate,
  Checkpoint,
  Group,
  Signature,
  ViewChange,
} from "../../../traitors/pbft/messages.ts";
import {
  viewChangeStatement,
  digestOfBatch,
  type Keys,
  prepareStatement,
  checkpointStatement,
  requestStatement,
  type Statement,
} from "../../../traitors/pbft/signing.ts";
import { type Service, State } from "../../../traitors/pbft/state.ts";
import { signersOf } from "./signers.ts";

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

export const NULL = "null";
const LETTERS = ["a", "b", NULL];

/** A replicated service that records the request (a letter) executed at each sequence number. */
export const letterService = (): Service & { readonly letters: Map<number, Letter> } => {
  const letters = new Map<number, Letter>();
  return {
    letters,
    execute: (operation, slot) => {
      letters.set(slot, operation);
      return operation;
    },
    snapshot: () => JSON.stringify([...letters]),
    restore: (snapshot) => {
      letters.clear();
      for (const [slot, letter] of JSON.parse(snapshot) as [number, Letter][])
        letters.set(slot, letter);
    },
  };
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

  constructor({ nodes, traitors, slots, quorum, window, interval }: Parameters) {
    this.group = { replicas: nodes, faulty: traitors, window, interval, batchLengthMax: 1 };
    this.keys = signersOf(nodes + 1);
    this.#quorum = quorum;
    const all = Array.from({ length: slots }, (_, at) => at + 1);
    const orders = all.flatMap((slot) => LETTERS.map((request) => ({ slot, request })));
    this.#letters = new Map(orders.map((order) => [this.digestOf(order), order.request]));
    this.#states = listsUpTo(slots).map((list) => {
      const state = new State(letterService());
      for (const [at, request] of list.entries())
        state.execute(this.batchOf({ slot: at + 1, request }));
      return Object.assign(state, { list });
    });
  }

  /** Numbers a request by its PBFT sequence number, since replicas skip duplicate numbers. */
  batchOf({ slot, request }: Omit<Order, "view">): Batch {
    if (request === NULL) return [];
    const [client, keys] = [this.group.replicas, this.keys.at(-1)!];
    const unsigned = { client, number: slot, operation: request };
    return [{ ...unsigned, signature: keys.sign(requestStatement(unsigned)) }];
  }

  digestOf(order: Omit<Order, "view">): string {
    return digestOfBatch(this.batchOf(order));
  }

  /** Returns the model's request (a letter) for a batch or a batch digest. */
  letterIn(batch: Batch | string): Letter {
    return this.#letters.get(typeof batch === "string" ? batch : digestOfBatch(batch))!;
  }

  orderIn({ view, slot, batch }: Certificate): Order {
    return { view, slot, request: this.letterIn(batch) };
  }

  stableIn({ slot, digest }: Omit<Checkpoint, "signatures">): Stable {
    return { slot, state: this.#states.find((state) => state.digest === digest)!.list };
  }

  changeIn({ view, stable, prepared: certificates }: ViewChange): Change {
    return {
      view,
      stable: stable && this.stableIn(stable),
      prepared: new Map(certificates.map((one) => [one.slot, this.orderIn(one)])),
    };
  }

  signedBy(site: number, statement: Statement): Signature {
    return { by: site, signature: this.keys[site]!.sign(statement) };
  }

  checkpointOf({ slot, state }: Stable): Checkpoint {
    const { digest } = this.#states.find(({ list }) => list.join() === state.join())!;
    return { slot, digest, signatures: this.#provedBy(checkpointStatement({ slot, digest })) };
  }

  changeOf(site: number, { view, stable, prepared: orders }: Change): ViewChange {
    const certificates = Array.from(orders.values(), (order) => {
      const proof = prepareStatement(order.view, order.slot, this.digestOf(order));
      const signatures = this.#provedBy(proof);
      return { view: order.view, slot: order.slot, batch: this.batchOf(order), signatures };
    });
    const unsigned = { view, stable: stable && this.checkpointOf(stable), prepared: certificates };
    return { ...unsigned, ...this.signedBy(site, viewChangeStatement(unsigned)) };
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

  /** Returns the snapshot with this digest, as a replica would send it in state transfer. */
  snapshotOf(digest: string): string {
    return this.#states.find((state) => state.digest === digest)!.snapshot();
  }

  #signers(): readonly number[] {
    return Array.from({ length: this.#quorum }, (_, site) => site);
  }

  #provedBy(statement: Statement): readonly Signature[] {
    return this.#signers().map((site) => this.signedBy(site, statement));
  }
}

/** Cached by model parameters, since a conformance check starts many nodes with the same ones. */
const TRANSLATORS = new Map<string, Translator>();
export const translatorOf = (parameters: Parameters): Translator => {
  const name = JSON.stringify(parameters);
  const translator = TRANSLATORS.get(name) ?? new Translator(parameters);
  TRANSLATORS.set(name, translator);
  return translator;
};
