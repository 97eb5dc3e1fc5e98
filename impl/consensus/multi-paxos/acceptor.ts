/**
 * The durable acceptor state of a Multi-Paxos server: one promised ballot for all slots, and the
 * last accepted proposal for each slot after the snapshot.
 */
import type { Outbox } from "./outbox.ts";
import type { DiskRecord, Proposal } from "./values.ts";

type AcceptorRecord = Extract<DiskRecord, { readonly kind: "promised" | "accepted" }>;

export class Acceptor {
  readonly #outbox: Outbox;
  #promised = 0;
  readonly #accepted = new Map<number, Proposal>();
  #compacted = 0;
  #last = 0;
  #mark = 0;

  constructor(outbox: Outbox) {
    this.#outbox = outbox;
  }

  /** The highest promised ballot. The acceptor rejects lower ballots. */
  get promised(): number {
    return this.#promised;
  }

  get accepted(): ReadonlyMap<number, Proposal> {
    return this.#accepted;
  }

  /** The highest slot in which it has accepted a proposal. */
  get last(): number {
    return this.#last;
  }

  /** The disk records needed to restore the current promised ballot and accepted proposals. */
  get records(): readonly DiskRecord[] {
    const proposals = [...this.#accepted.values()];
    return [
      { kind: "promised", ballot: this.#promised },
      ...proposals.map((proposal) => ({ kind: "accepted", ...proposal }) as const),
    ];
  }

  acceptedFrom(first: number): readonly Proposal[] {
    return [...this.#accepted.values()]
      .filter(({ slot }) => slot >= first)
      .toSorted((one, other) => one.slot - other.slot);
  }

  promise(ballot: number): void {
    this.#write({ kind: "promised", ballot });
  }

  /**
   * A proposal for a compacted slot needs no record: it can only be chosen if it equals the value
   * already chosen there.
   */
  accept({ slot, ballot, batch }: Proposal): void {
    if (slot > this.#compacted) this.#write({ kind: "accepted", slot, ballot, batch });
  }

  /**
   * Accepts a leader's own proposal, in parallel with sending it. The vote counts only once the
   * returned mark is synced.
   */
  acceptLater(proposal: Proposal): number {
    const record = { kind: "accepted", ...proposal } as const;
    this.restore(record);
    this.#outbox.add({ later: [record], mark: ++this.#mark });
    return this.#mark;
  }

  /** Discards the accepted proposals for all slots that a snapshot covers. */
  compact(last: number): void {
    this.#compacted = last;
    for (const slot of this.#accepted.keys()) if (slot <= last) this.#accepted.delete(slot);
  }

  restore(record: AcceptorRecord): void {
    this.#promised = Math.max(this.#promised, record.ballot);
    if (record.kind !== "accepted" || record.slot <= this.#compacted) return;
    this.#accepted.set(record.slot, record);
    this.#last = Math.max(this.#last, record.slot);
  }

  #write(record: AcceptorRecord): void {
    this.restore(record);
    this.#outbox.add({ records: [record] });
  }
}
