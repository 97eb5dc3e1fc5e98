/** The message types of PBFT replicas and clients. */
import type { Addressed } from "../../step.ts";

export interface Group {
  /** The number of replicas. They are numbered from 0; clients have the numbers after them. */
  readonly replicas: number;
  /** PBFT's f, the maximum number of faulty replicas. Progress needs it below a third of all. */
  readonly faulty: number;
  /** The distance between PBFT's low water mark (stable checkpoint) and its high water mark. */
  readonly window: number;
  /** PBFT's checkpoint interval, in sequence numbers. */
  readonly interval: number;
  /** The maximum total length of the client operations in one batch of requests. */
  readonly batchLengthMax: number;
}

/** Whether `count` is a Byzantine quorum: any two sets of that size share a correct replica. */
export const isQuorum = (count: number, { replicas, faulty }: Group): boolean =>
  2 * count > replicas + faulty;

/** Returns the numbers of all replicas. */
export const sitesOf = ({ replicas }: Group): readonly number[] =>
  Array.from({ length: replicas }, (_, site) => site);

export const primaryOf = (view: number, { replicas }: Group): number => view % replicas;

export interface Request {
  readonly client: number;
  /** The client's request number, starting at 1. Each request is executed at most once. */
  readonly number: number;
  readonly operation: string;
  readonly signature: Uint8Array;
}

/**
 * The requests under one PBFT sequence number, in order. Empty for a view change's null request.
 */
export type Batch = readonly Request[];

export interface Signature {
  readonly by: number;
  readonly signature: Uint8Array;
}

/** A prepared certificate: proof that a quorum has prepared a batch. */
export interface Certificate {
  readonly view: number;
  readonly slot: number;
  readonly batch: Batch;
  readonly signatures: readonly Signature[];
}

/** A stable checkpoint: proof that a quorum had the same state after a PBFT sequence number. */
export interface Checkpoint {
  readonly slot: number;
  readonly digest: string;
  readonly signatures: readonly Signature[];
}

/**
 * PBFT's view-change message: a replica's stable checkpoint and prepared certificates. Its
 * signature covers their contents, but not their proofs.
 */
export interface ViewChange extends Signature {
  readonly view: number;
  readonly stable: Checkpoint | null;
  readonly prepared: readonly Certificate[];
}

interface InSlot {
  readonly view: number;
  readonly slot: number;
}
type PrePrepare = InSlot & { readonly kind: "pre-prepare"; readonly batch: Batch };
type Prepare = InSlot & Signature & { readonly kind: "prepare"; readonly digest: string };
/** PBFT's commit message. It is never forwarded as proof, so it is not signed. */
type Commit = InSlot & { readonly kind: "commit"; readonly digest: string };
export type Ordering = PrePrepare | Prepare | Commit;

export type Content =
  | Ordering
  | (Signature & { readonly kind: "checkpoint"; readonly slot: number; readonly digest: string })
  | { readonly kind: "stable"; readonly stable: Checkpoint }
  | { readonly kind: "view-change"; readonly change: ViewChange }
  | { readonly kind: "new-view"; readonly view: number; readonly changes: readonly ViewChange[] };

export interface Reply {
  readonly kind: "reply";
  readonly number: number;
  readonly result: string;
}

export type Message = Addressed & (Content | Reply);
