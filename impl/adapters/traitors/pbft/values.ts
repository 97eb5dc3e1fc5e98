/**
 * Converts PBFT's values. In the model a request is a letter, the service state is the list of
 * executed requests, and certificates do not list their signers.
 */
import {
  type Conversion,
  field,
  map,
  type ModelNode,
  nodeId,
  type Pattern,
  shared,
  struct,
} from "../../../adapter.ts";
import type { Batch, Certificate, ViewChange } from "../../../traitors/pbft/messages.ts";
import * as signing from "../../../traitors/pbft/signing.ts";
import { type Service, State } from "../../../traitors/pbft/state.ts";
import { generateKeys } from "../../../traitors/signed-messages/signed-orders.ts";

type Bounds = "views" | "requests" | "slots" | "window" | "interval";
export type Node = ModelNode<Record<"nodes" | "traitors" | "quorum" | Bounds, number>>;
export type Letter = string;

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

/** The keys of each site. The first client signs all requests, even if the model has none. */
export const keysIn = shared(({ ids, parameters }: Node) =>
  generateKeys(Math.max(ids.length, parameters.nodes + 1)).map(({ privateKey, publicKeys }) =>
    signing.keysOf("the model", privateKey, publicKeys),
  ),
);

/** Numbers a request by its PBFT sequence number, since replicas skip duplicate numbers. */
export const batchOf = (operation: Letter, node: Node, { slot }: { slot: number }): Batch => {
  if (operation === NULL) return [];

  const unsigned = { client: node.parameters.nodes, incarnation: 1, number: slot, operation };
  const signature = keysIn(node)[unsigned.client]!.sign(signing.requestStatement(unsigned));
  return [{ ...unsigned, signature }];
};

export const batchesOf = (letters: readonly Letter[], node: Node): readonly Batch[] =>
  letters.map((letter, at) => batchOf(letter, node, { slot: at + 1 }));

const digestOfLetter = (letter: Letter, node: Node, at: { slot: number }): string =>
  signing.digestOfBatch(batchOf(letter, node, at));

const digestOfList = (letters: readonly Letter[], node: Node): string => {
  const state = new State(letterService([]), Infinity);
  for (const batch of batchesOf(letters, node)) state.execute(batch);
  return state.digest;
};

/** Inverts both digests, by hashing every list of requests that the model has. */
const preimagesIn = shared((node: Node) => {
  const letters = new Map<string, Letter>();
  const lists = new Map<string, readonly Letter[]>();

  const visit = (list: readonly Letter[]): void => {
    lists.set(digestOfList(list, node), list);
    for (const letter of list.length < node.parameters.slots ? LETTERS : []) {
      letters.set(digestOfLetter(letter, node, { slot: list.length + 1 }), letter);
      visit([...list, letter]);
    }
  };

  visit([]);
  return { letters, lists };
});

export const letterIn = (digest: string, node: Node) => preimagesIn(node).letters.get(digest)!;
export const listIn = (digest: string, node: Node) => preimagesIn(node).lists.get(digest)!;

export const request = field("request", { toCore: digestOfLetter, toModel: letterIn });
const state = field("state", { toCore: digestOfList, toModel: listIn });

const quorumIn = ({ parameters }: Node) => [...Array(parameters.quorum).keys()];

/** Converts the votes for a statement, which one replica signs, and its certificates. */
const proofsOf = <Content>(
  pattern: Pattern<Content>,
  statementOf: (content: Content) => signing.Statement,
) => {
  const signatureOf = (content: Content & { by: number }, node: Node) =>
    keysIn(node)[content.by]!.sign(statementOf(content));
  const signatures = (content: Content, node: Node) =>
    quorumIn(node).map((by) => ({ by, signature: signatureOf({ ...content, by }, node) }));
  return {
    vote: struct({ ...pattern, by: nodeId, signature: signatureOf }),
    certificate: struct({ ...pattern, signatures }),
  };
};

export const prepare = proofsOf<Certificate>({ digest: request }, ({ view, slot, digest }) =>
  signing.prepareStatement(view, slot, digest),
);
export const checkpoint = proofsOf({ digest: state }, signing.checkpointStatement);

export const prepared = map<Certificate, unknown>("slot", prepare.certificate);

const changed = { stable: checkpoint.certificate, prepared };
export const change = proofsOf(changed, signing.viewChangeStatement).vote;
export const unsignedChange = struct({ ...changed, by: undefined, signature: undefined });

/** The model lists a quorum's distinct view changes. The other signers repeat the last. */
export const changes: Conversion<ReadonlySet<object>, readonly ViewChange[]> = {
  toCore: ([...distinct], node) =>
    quorumIn(node).map((by) =>
      change.toCore({ ...(distinct[by] ?? distinct.at(-1)), by: node.idOf(by) }, node),
    ),
  toModel: (viewChanges, node) =>
    new Set(viewChanges.map((viewChange) => unsignedChange.toModel(viewChange, node))),
};
