/**
 * The log of a Multi-Paxos server: a snapshot, the batches known to be chosen, and the entries that
 * are next to be applied.
 */
import { Schema as S } from "../../codec.ts";
import type { Command } from "../../core.ts";
import { ClientTable } from "../client-table.ts";
import { lengthOfBatch } from "./lengths.ts";
import type { Options } from "./options.ts";
import type { Batch, Entry, Snapshot } from "./values.ts";

const isClientTable = S.is(S.Array(S.Tuple(S.Number, S.Number)));

/** Reads the client table, which is the first chunk of a snapshot; null if the chunk is none. */
const clientsIn = (chunk: unknown) => {
  try {
    const table: unknown = typeof chunk === "string" ? JSON.parse(chunk) : null;
    return isClientTable(table) ? table : null;
  } catch {
    return null;
  }
};

export interface Applied extends Entry {
  /** For each command, false if it is a duplicate that must be skipped. */
  readonly isNew: readonly boolean[];
}

export class Log {
  readonly #identify: Options["identify"];
  #snapshot: Snapshot = { slot: 0, chunks: [] };
  readonly #chosen = new Map<number, Batch>();
  #first = 1;
  #firstUnknown = 1;
  #last = 0;
  /** The client tables after the applied slots, and after the snapshot. */
  #clients = new ClientTable();
  #compactedClients = new ClientTable();
  #unapplied: Applied[] = [];
  /** A snapshot that the state machine has not yet installed. */
  #installed: Snapshot | null = null;

  constructor(identify: Options["identify"]) {
    this.#identify = identify;
  }

  get snapshot(): Snapshot {
    return this.#snapshot;
  }

  /** The chosen batches by slot, from `first` on. */
  get chosen(): ReadonlyMap<number, Batch> {
    return this.#chosen;
  }

  /** The first slot that is kept. The snapshot may cover it. */
  get first(): number {
    return this.#first;
  }

  /** The first log slot whose chosen value this server has not learned. */
  get firstUnknown(): number {
    return this.#firstUnknown;
  }

  /** The highest log slot whose value is known to be chosen. There may be gaps below it. */
  get last(): number {
    return this.#last;
  }

  isApplied(command: Command): boolean {
    return this.#identify !== null && this.#clients.has(...this.#identify(command));
  }

  learn({ slot, batch }: Entry): void {
    if (slot < this.#firstUnknown || this.#chosen.has(slot)) return;
    this.#chosen.set(slot, batch);
    this.#last = Math.max(this.#last, slot);
    this.#advance();
  }

  /** Yields the consecutive chosen entries from a slot that is kept. */
  *entriesFrom(first: number): Generator<Entry> {
    for (let slot = first; slot < this.#firstUnknown; slot++)
      yield { slot, batch: this.#chosen.get(slot)! };
  }

  /** Takes a snapshot of the applied slot `last`. The entries stay until `trim`. */
  compact(last: number, state: readonly string[]): void {
    const clients = this.#compactedClients;
    for (let slot = this.#snapshot.slot + 1; slot <= last; slot++)
      for (const command of this.#chosen.get(slot)!) this.#note(clients, command);
    this.#snapshot = { slot: last, chunks: [JSON.stringify(clients.entries), ...state] };
  }

  /**
   * Drops the entries that the snapshot covers, but for a tail.
   *
   * @param isKept whether the tail may reach back to a slot, and so have a length
   */
  trim(isKept: (slot: number, length: number) => boolean): void {
    let slot = this.#snapshot.slot;
    let length = 0;
    for (; slot >= this.#first; slot--) {
      length += lengthOfBatch(this.#chosen.get(slot)!);
      if (!isKept(slot, length)) break;
    }
    while (this.#first <= slot) this.#chosen.delete(this.#first++);
  }

  /** Starts again from a newer snapshot. Returns false if it has no client table. */
  install(snapshot: Snapshot): boolean {
    const clients = clientsIn(snapshot.chunks[0]);
    if (clients === null) return false;
    for (const slot of this.#chosen.keys()) if (slot <= snapshot.slot) this.#chosen.delete(slot);
    this.#snapshot = snapshot;
    this.#installed = snapshot;
    this.#unapplied = [];
    this.#first = snapshot.slot + 1;
    this.#firstUnknown = this.#first;
    this.#last = Math.max(this.#last, snapshot.slot);
    this.#clients = new ClientTable(clients);
    this.#compactedClients = new ClientTable(clients);
    this.#advance();
    return true;
  }

  /** Returns the snapshot to install, with the state machine's chunks. It precedes `takeApplied`. */
  takeInstalled(): { readonly index: number; readonly chunks: readonly string[] } | null {
    const snapshot = this.#installed;
    this.#installed = null;
    return snapshot && { index: snapshot.slot, chunks: snapshot.chunks.slice(1) };
  }

  takeApplied(): readonly Applied[] {
    return this.#unapplied.splice(0);
  }

  /** Queues the chosen entries for the state machine, up to the first gap. */
  #advance(): void {
    for (let batch = this.#next; batch !== undefined; batch = this.#next) {
      const isNew = batch.map((command) => this.#note(this.#clients, command));
      this.#unapplied.push({ slot: this.#firstUnknown++, batch, isNew });
    }
  }

  get #next(): Batch | undefined {
    return this.#chosen.get(this.#firstUnknown);
  }

  /** Returns false for a duplicate. */
  #note(clients: ClientTable, command: Command): boolean {
    return this.#identify === null || clients.add(...this.#identify(command));
  }
}
