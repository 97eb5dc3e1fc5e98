/** PBFT's normal case for one slot (sequence number) in one view: pre-prepare, prepare, commit. */
import { type Group, isQuorum } from "./group.ts";
import type { Signature } from "./messages.ts";
import { Poll, type Vote } from "./poll.ts";

export interface SignedVote extends Vote {
  readonly signature: Uint8Array;
}

export class Agreement {
  readonly prepares = new Poll<SignedVote>();
  readonly commits = new Poll<Vote>();
  readonly #group: Group;
  #digest: string | null = null;
  #isPrepared = false;

  constructor(group: Group) {
    this.#group = group;
  }

  /** The digest of the batch in the PBFT primary's pre-prepare; null until that is accepted. */
  get digest(): string | null {
    return this.#digest;
  }

  /** Whether a quorum has prepared the batch. Further prepare messages are then ignored. */
  get isPrepared(): boolean {
    return this.#isPrepared;
  }

  /** PBFT's committed-local: the requests may be executed once all earlier ones have been. */
  get isCommitted(): boolean {
    if (this.#digest === null || !this.#isPrepared) return false;
    // Being prepared is not enough, since a view change may leave this replica out. After a quorum
    // of commits, every view change includes a correct replica that has prepared the batch.
    return isQuorum(this.commits.for(this.#digest).length, this.#group);
  }

  /**
   * Whether a PBFT vote for this digest can count: no other batch of requests is pre-prepared with
   * this sequence number.
   */
  concerns(digest: string): boolean {
    return this.#digest === null || this.#digest === digest;
  }

  order(digest: string): void {
    this.#digest = digest;
  }

  /** Returns the signatures of a prepared certificate if a quorum has prepared; otherwise null. */
  certify(): readonly Signature[] | null {
    if (this.#digest === null) return null;
    const votes = this.prepares.for(this.#digest);
    if (!isQuorum(votes.length, this.#group)) return null;
    return votes.map(({ by, signature }) => ({ by, signature }));
  }

  /** Notes that the batch is prepared, and casts this replica's commit. */
  commit(self: number): void {
    this.#isPrepared = true;
    this.prepares.clear();
    this.commits.cast(self, { digest: this.#digest! });
  }
}
