/**
 * The log of a Multi-Paxos server: a snapshot, the later batches known to be chosen, and the chosen
 * requests not yet applied.
 */
import { ClientTable } from "../client-table.ts";
import { type Batch, type Entry, type Request, type Snapshot, START } from "./values.ts";

export class Log {
  #snapshot: Snapshot = START;
  readonly #chosen = new Map<number, Batch>();
  #firstUnknown = 1;
  #last = 0;
  #clients = new ClientTable();
  #unapplied: Request[] = [];
  /** A received snapshot that the application has not yet installed in its state machine. */
  #installed: Snapshot | null = null;

  get snapshot(): Snapshot {
    return this.#snapshot;
  }

  /** The request batches that Paxos has chosen, by log slot, except those in the snapshot. */
  get chosen(): ReadonlyMap<number, Batch> {
    return this.#chosen;
  }

  /** The first log slot whose chosen value this server has not learned. */
  get firstUnknown(): number {
    return this.#firstUnknown;
  }

  /** The highest log slot whose value is known to be chosen. There may be gaps below it. */
  get last(): number {
    return this.#last;
  }

  isApplied({ client, number }: Request): boolean {
    return this.#clients.has(client, number);
  }

  learn({ slot, batch }: Entry): void {
    if (slot <= this.#snapshot.slot || this.#chosen.has(slot)) return;
    this.#chosen.set(slot, batch);
    this.#last = Math.max(this.#last, slot);
    this.#advance();
  }

  /** Returns at most `countMax` consecutive chosen log entries, starting at index `first`. */
  entriesFrom(first: number, countMax: number): readonly Entry[] {
    const count = Math.max(0, Math.min(countMax, this.#firstUnknown - first));
    return Array.from({ length: count }, (_, at) => first + at).map((slot) => ({
      slot,
      batch: this.#chosen.get(slot)!,
    }));
  }

  /**
   * Replaces all log entries up to and including `slot` with a snapshot, and returns it.
   * @param state the state machine's state after applying that entry
   */
  compact(slot: number, state: Snapshot["state"]): Snapshot {
    const clients = new ClientTable(this.#snapshot.clients);
    for (const { batch } of this.entriesFrom(this.#snapshot.slot + 1, slot - this.#snapshot.slot))
      for (const { client, number } of batch) clients.add(client, number);
    this.#begin({ slot, clients: clients.entries, state });
    return this.#snapshot;
  }

  /** Adopts a snapshot received from another server, and queues it for the state machine. */
  install(snapshot: Snapshot): void {
    this.restore(snapshot);
    this.#installed = snapshot;
  }

  /** Resets the log to start from a snapshot, without queueing it for the state machine. */
  restore(snapshot: Snapshot): void {
    this.#begin(snapshot);
    this.#firstUnknown = snapshot.slot + 1;
    this.#last = Math.max(this.#last, snapshot.slot);
    this.#clients = new ClientTable(snapshot.clients);
    this.#advance();
  }

  takeInstalled(): Snapshot | null {
    const snapshot = this.#installed;
    this.#installed = null;
    return snapshot;
  }

  takeApplied(): readonly Request[] {
    const requests = this.#unapplied;
    this.#unapplied = [];
    return requests;
  }

  #begin(snapshot: Snapshot): void {
    this.#snapshot = snapshot;
    for (const slot of this.#chosen.keys()) if (slot <= snapshot.slot) this.#chosen.delete(slot);
  }

  /** Queues the chosen requests for the state machine, up to the first gap, skipping duplicates. */
  #advance(): void {
    for (let next = this.#next; next !== undefined; next = this.#next) {
      this.#unapplied.push(...next.filter((one) => this.#clients.add(one.client, one.number)));
      this.#firstUnknown++;
    }
  }

  get #next(): Batch | undefined {
    return this.#chosen.get(this.#firstUnknown);
  }
}
