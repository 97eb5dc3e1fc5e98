/** Keeps a Multi-Paxos server's log on its disk, and recovers the log and the acceptor from it. */
import { match } from "ts-pattern";
import type { Boot } from "../../core.ts";
import { type Founding, foundingOf } from "../../parts/founding.ts";
import { piecesOf, SnapshotReceiver } from "../snapshot-transfer.ts";
import { Acceptor } from "./acceptor.ts";
import { Log } from "./log.ts";
import type { Options } from "./options.ts";
import type { Outbox } from "./outbox.ts";
import type { DiskRecord, Entry, MultiPaxosTypes, Snapshot } from "./values.ts";

/** The most chosen slots that a restart forgets, however rare heartbeats are. */
const UNRECORDED_MAX = 1_024;

export class Storage {
  readonly acceptor: Acceptor;
  readonly log: Log;
  readonly #outbox: Outbox;
  readonly #founding: Founding;
  /** The slots up to this one are recorded as chosen. */
  #recorded: number;

  /** @throws Error if the records are those of another node or cluster */
  constructor(boot: Boot<MultiPaxosTypes>, options: Options, outbox: Outbox) {
    const { records } = boot;
    this.#founding = foundingOf(boot);
    this.acceptor = new Acceptor(outbox);
    this.log = new Log(options.identify);
    this.#outbox = outbox;
    if (records.length === 0) outbox.add({ records: [this.#founding] });
    const pieces = new SnapshotReceiver();
    for (const record of records) this.#restore(record, pieces);
    this.#recorded = this.log.firstUnknown - 1;
  }

  learn(entry: Entry): void {
    this.log.learn(entry);
    if (this.log.firstUnknown - this.#recorded > UNRECORDED_MAX) this.recordChosen();
  }

  /** Lets a restart apply the chosen entries without asking for them. Safety does not need it. */
  recordChosen(): void {
    if (this.#recorded + 1 < this.log.firstUnknown)
      this.#outbox.add({ later: this.#takeChosen(this.#recorded + 1) });
  }

  compact(slot: number, state: readonly string[]): void {
    this.log.compact(slot, state);
    this.acceptor.compact(slot);
    this.#checkpoint();
  }

  /** @param snapshot of slots that are not all known */
  install(snapshot: Snapshot): void {
    if (this.#adopt(snapshot)) this.#checkpoint();
  }

  #adopt(snapshot: Snapshot): boolean {
    const isAdopted = this.log.install(snapshot);
    if (isAdopted) this.acceptor.compact(snapshot.slot);
    return isAdopted;
  }

  /**
   * A snapshot is written only as a checkpoint, which nothing waits for. Until that replaces the
   * log, the log has every accepted proposal, and a restarted server merely catches up again.
   */
  #checkpoint(): void {
    const { slot, chunks } = this.log.snapshot;
    const pieces = piecesOf(slot, chunks).map((piece) => ({ kind: "snapshot", piece }) as const);
    const chosen = this.#takeChosen(slot + 1);
    this.#outbox.add({
      checkpoint: [this.#founding, ...pieces, ...this.acceptor.records, ...chosen],
    });
  }

  /** Returns records of the applied slots from `first` on. They repeat no accepted batch. */
  #takeChosen(first: number): readonly DiskRecord[] {
    const records: DiskRecord[] = [];
    let run: { kind: "chosen"; first: number; last: number } | null = null;
    for (const { slot, batch } of this.log.entriesFrom(first))
      if (this.acceptor.accepted.get(slot)?.batch !== batch) {
        records.push({ kind: "learned", slot, batch });
        run = null;
      } else if (run === null) records.push((run = { kind: "chosen", first: slot, last: slot }));
      else run.last = slot;
    this.#recorded = this.log.firstUnknown - 1;
    return records;
  }

  #restore(record: DiskRecord, pieces: SnapshotReceiver): void {
    match(record)
      .with({ kind: "accepted" }, { kind: "promised" }, (entry) => this.acceptor.restore(entry))
      .with({ kind: "chosen" }, ({ first, last }) => this.#restoreChosen(first, last))
      .with({ kind: "learned" }, (entry) => this.log.learn(entry))
      .with({ kind: "snapshot" }, ({ piece }) => {
        const chunks = pieces.restore(piece);
        if (chunks === null || piece.index <= this.log.snapshot.slot) return;
        if (!this.#adopt({ slot: piece.index, chunks }))
          throw new Error(`the snapshot of slot ${piece.index} lacks its client table`);
      })
      .with({ kind: "founded" }, () => {})
      .exhaustive();
  }

  #restoreChosen(first: number, last: number): void {
    for (let slot = Math.max(first, this.log.firstUnknown); slot <= last; slot++) {
      const proposal = this.acceptor.accepted.get(slot);
      if (proposal === undefined) throw new Error(`the log lacks the chosen slot ${slot}`);
      this.log.learn(proposal);
    }
  }
}
