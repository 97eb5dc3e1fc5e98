/** A state machine that follows a replicated log: applies each batch once, and takes snapshots. */
import type { Command } from "../core.ts";
import { AppliedBatches, type Batch, decodeBatch } from "./batch.ts";
import type { StateMachine } from "./state-machine.ts";

/** What an entry costs in memory and on disk besides its commands, in characters. */
const ENTRY_COST = 100;

interface Snapshot {
  readonly index: number;
  readonly chunks: string[];
}

export class ReplicaState {
  readonly machine: StateMachine;
  readonly #snapshotAfter: number;
  #batches = new AppliedBatches();
  #index = 0;
  /** The lengths of the last snapshot, and of the log since then. */
  #snapshotLength = 0;
  #logLength = 0;
  #capture: (Snapshot & { readonly rest: Iterator<string> }) | null = null;

  constructor(machine: StateMachine, snapshotAfter: number) {
    this.machine = machine;
    this.#snapshotAfter = snapshotAfter;
  }

  /** The index of the last applied entry. */
  get index(): number {
    return this.#index;
  }

  get batches(): Pick<AppliedBatches, "has" | "reaches"> {
    return this.#batches;
  }

  /** Applies an entry, and reports the results of each batch that is new. */
  apply(
    index: number,
    commands: readonly Command[],
    report: (batch: Batch, text: Command, results: readonly string[]) => void,
  ): void {
    this.#index = index;
    this.#logLength += ENTRY_COST;
    for (const command of commands) {
      this.#logLength += command.length;
      const batch = decodeBatch(command);
      if (batch === null || this.#batches.has(batch)) continue;
      this.#batches.add(batch);
      const results = batch.commands.map((batched) => this.machine.apply(batched));
      report(batch, command, results);
    }
  }

  install(index: number, chunks: readonly string[]): void {
    this.#batches = new AppliedBatches(chunks[0]);
    this.machine.restore(chunks.slice(1));
    this.#index = index;
    this.#logLength = 0;
    this.#capture = null;
    this.#snapshotLength = lengthOf(chunks);
  }

  /**
   * Begins a snapshot if one is due, and returns whether it has. The log must have outgrown the last
   * snapshot, so that a large state costs a write no more than a small one.
   */
  beginSnapshot(): boolean {
    const isDue = this.#logLength >= Math.max(this.#snapshotAfter, this.#snapshotLength);
    if (!isDue || this.#capture !== null) return false;
    const rest = this.machine.snapshot()[Symbol.iterator]();
    this.#capture = { index: this.#index, chunks: [this.#batches.snapshot()], rest };
    this.#logLength = 0;
    return true;
  }

  /** Serializes one more chunk. Returns the whole snapshot at its end; null if it was overtaken. */
  continueSnapshot(): Snapshot | "unfinished" | null {
    if (this.#capture === null) return null;
    const { index, chunks, rest } = this.#capture;
    const next = rest.next();
    if (next.done !== true) return (chunks.push(next.value), "unfinished");
    this.#capture = null;
    this.#snapshotLength = lengthOf(chunks);
    return { index, chunks };
  }
}

const lengthOf = (chunks: readonly string[]): number =>
  chunks.reduce((sum, { length }) => sum + length, 0);
