/** The volatile state of a Multi-Paxos leader: slots in flight, queued requests, pending reads. */
import type { Options } from "./options.ts";
import type { Rounds } from "./rounds.ts";
import type { Batch, Request } from "./values.ts";

export class Leadership {
  readonly #options: Options;
  /** The highest slot in which a value may have been chosen under an earlier leader. */
  readonly #inherited: number;
  #next: number;
  /** For each open (proposed, not yet chosen) slot, the servers that have accepted the proposal. */
  readonly #open = new Map<number, Set<number>>();
  readonly #waiting: Request[] = [];
  readonly rounds: Rounds;

  constructor(inherited: number, rounds: Rounds, options: Options) {
    [this.#inherited, this.rounds, this.#options] = [inherited, rounds, options];
    this.#next = inherited + 1;
  }

  /** The first slot without a proposal. */
  get next(): number {
    return this.#next;
  }

  get open(): ReadonlyMap<number, ReadonlySet<number>> {
    return this.#open;
  }

  submit(requests: readonly Request[]): void {
    for (const request of requests) this.#waiting.push(request);
  }

  /** Whether requests are queued and the pipeline window allows another proposal. */
  get hasBatch(): boolean {
    return this.#waiting.length > 0 && this.#open.size < this.#options.window;
  }

  takeBatch(): Batch {
    return this.#waiting.splice(0, this.#options.batchSizeMax);
  }

  openSlot(slot: number): void {
    this.#open.set(slot, new Set());
    this.#next = Math.max(this.#next, slot + 1);
  }

  /** Records a vote for a slot. Returns the number of votes; 0 if the slot has no open proposal. */
  count(slot: number, site: number): number {
    return this.#open.get(slot)?.add(site).size ?? 0;
  }

  close(slot: number): void {
    this.#open.delete(slot);
  }

  /** Skips compacted slots. A later leader may have used slots that this leader has not reached. */
  compact(slot: number): void {
    this.#next = Math.max(this.#next, slot + 1);
  }

  /**
   * Registers a linearizable read. Its read index covers every write that may have been
   * acknowledged: slots inherited from earlier leaders, and slots known to be chosen.
   *
   * @param lastChosen the highest slot that this leader knows to be chosen
   */
  read(site: number, id: number, lastChosen: number, freshFrom: number): void {
    const index = Math.max(lastChosen, this.#inherited);
    this.rounds.read({ site, id, index }, this.#options.checkQuorum ? freshFrom : Infinity);
  }
}
