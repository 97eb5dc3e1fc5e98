/** PBFT's normal case for one slot (sequence number) in one view: pre-prepare, prepare, commit. */
import { type Batch, type Certificate, type Group, isQuorum } from "./messages.ts";
import { Poll, type Vote } from "./poll.ts";
import { digestOfBatch } from "./signing.ts";

export interface SignedVote extends Vote {
  readonly signature: Uint8Array;
}

export class Agreement {
  readonly prepares = new Poll<SignedVote>();
  readonly commits = new Poll<Vote>();
  readonly #group: Group;
  #ordered: { readonly batch: Batch; readonly digest: string } | null = null;
  #isPrepared = false;

  constructor(group: Group) {
    this.#group = group;
  }

  /** The batch of requests in the PBFT primary's pre-prepare; null until that is accepted. */
  get batch(): Batch | null {
    return this.#ordered?.batch ?? null;
  }

  /** Whether a quorum has prepared the batch. Further prepare messages are then ignored. */
  get isPrepared(): boolean {
    return this.#isPrepared;
  }

  /** PBFT's committed-local: the requests may be executed once all earlier ones have been. */
  get isCommitted(): boolean {
    if (this.#ordered === null || !this.#isPrepared) return false;
    return isQuorum(this.commits.for(this.#ordered.digest).length, this.#group);
  }

  /**
   * Whether a PBFT vote for this digest can count: no other batch of requests is pre-prepared with
   * this sequence number.
   */
  concerns(digest: string): boolean {
    return this.#ordered === null || this.#ordered.digest === digest;
  }

  /** Accepts the primary's pre-prepared batch, and returns its digest. */
  order(batch: Batch): string {
    this.#ordered = { batch, digest: digestOfBatch(batch) };
    return this.#ordered.digest;
  }

  /**
   * Returns the prepared certificate when a quorum of prepares is first reached; otherwise null.
   */
  certify(): (Pick<Certificate, "batch" | "signatures"> & Vote) | null {
    if (this.#ordered === null || this.#isPrepared) return null;
    const votes = this.prepares.for(this.#ordered.digest);
    if (!isQuorum(votes.length, this.#group)) return null;
    this.#isPrepared = true;
    this.prepares.clear();
    return { ...this.#ordered, signatures: votes.map(({ by, signature }) => ({ by, signature })) };
  }
}
