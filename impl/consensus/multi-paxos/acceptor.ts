/**
 * The durable acceptor state of a Multi-Paxos server: one promised ballot for all slots, and the
 * last accepted proposal for each slot after the snapshot.
 */
import type { DiskRecord, Proposal, Snapshot } from "./values.ts";

export class Acceptor {
  #promised = 0;
  readonly #accepted = new Map<number, Proposal>();
  #unwritten: DiskRecord[] = [];

  /** The highest promised ballot. The acceptor rejects lower ballots. */
  get promised(): number {
    return this.#promised;
  }

  get accepted(): ReadonlyMap<number, Proposal> {
    return this.#accepted;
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
    return [...this.#accepted.values()].filter(({ slot }) => slot >= first);
  }

  promise(ballot: number): void {
    this.#write({ kind: "promised", ballot });
  }

  accept({ slot, ballot, batch }: Proposal): void {
    this.#write({ kind: "accepted", slot, ballot, batch });
  }

  /** Discards the accepted proposals for all log slots that the snapshot covers. */
  compact(snapshot: Snapshot): void {
    this.#write({ kind: "snapshot", snapshot });
  }

  restore(record: DiskRecord): void {
    if (record.kind === "snapshot") {
      for (const slot of this.#accepted.keys())
        if (slot <= record.snapshot.slot) this.#accepted.delete(slot);
      return;
    }
    this.#promised = Math.max(this.#promised, record.ballot);
    if (record.kind === "accepted") this.#accepted.set(record.slot, record);
  }

  takeUnwritten(): readonly DiskRecord[] {
    const records = this.#unwritten;
    this.#unwritten = [];
    return records;
  }

  #write(record: DiskRecord): void {
    this.restore(record);
    this.#unwritten.push(record);
  }
}
