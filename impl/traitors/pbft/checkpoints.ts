/** PBFT checkpoints: the last stable one, and the votes for later ones. */
import type { SignedVote } from "./agreement.ts";
import { type Group, isQuorum } from "./group.ts";
import type { Checkpoint } from "./messages.ts";
import { Poll } from "./poll.ts";

export class Checkpoints {
  readonly #group: Group;
  readonly #polls = new Map<number, Poll<SignedVote>>();
  #stable: Checkpoint | null = null;

  constructor(group: Group) {
    this.#group = group;
  }

  get stable(): Checkpoint | null {
    return this.#stable;
  }

  /** PBFT's low water mark: the sequence number of the stable checkpoint, or 0 if there is none. */
  get low(): number {
    return this.#stable?.slot ?? 0;
  }

  /** The votes for PBFT checkpoints that are not yet stable, by sequence number. */
  get polls(): ReadonlyMap<number, Poll<SignedVote>> {
    return this.#polls;
  }

  /** Counts a checkpoint vote. Returns the checkpoint's proof if a quorum has the same digest. */
  cast(slot: number, by: number, vote: SignedVote): Checkpoint | null {
    const poll = this.#polls.get(slot) ?? new Poll<SignedVote>();
    this.#polls.set(slot, poll);
    poll.cast(by, vote);

    const { digest } = vote;
    const signatures = poll
      .for(digest)
      .map((match) => ({ by: match.by, signature: match.signature }));
    return isQuorum(signatures.length, this.#group) ? { slot, digest, signatures } : null;
  }

  hasVoted(slot: number, by: number): boolean {
    return this.#polls.get(slot)?.has(by) ?? false;
  }

  settle(stable: Checkpoint): void {
    this.#stable = stable;
    for (const slot of this.#polls.keys()) if (slot <= stable.slot) this.#polls.delete(slot);
  }
}
