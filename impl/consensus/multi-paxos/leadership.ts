/** A Multi-Paxos leader's volatile state: pending proposals, queued requests, pending reads. */
import type { Options } from "./options.ts";
import type { Rounds } from "./rounds.ts";
import type { Batch, Request } from "./values.ts";

export class Leadership {
  readonly #options: Options;
  /** The highest log slot in which a value may have been chosen under an earlier leader. */
  readonly #inherited: number;
  #next: number;
  /** For each log slot whose proposal is not yet chosen, the servers that have accepted it. */
  readonly #open = new Map<number, Set<number>>();
  readonly #waiting: Request[] = [];
  readonly rounds: Rounds;

  constructor(inherited: number, rounds: Rounds, options: Options) {
    [this.#inherited, this.rounds, this.#options] = [inherited, rounds, options];
    this.#next = inherited + 1;
  }

  /** The first log slot for which this leader has not proposed a value. */
  get next(): number {
    return this.#next;
  }

  get open(): ReadonlyMap<number, ReadonlySet<number>> {
    return this.#open;
  }

  submit(requests: readonly Request[]): void {
    for (const request of requests) this.#waiting.push(request);
  }

  /** Whether client requests are queued and the limit on proposals in flight allows another. */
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

  /**
   * Counts a server's acceptance for a log slot. Returns the total; 0 if no proposal is pending.
   */
  count(slot: number, site: number): number {
    return this.#open.get(slot)?.add(site).size ?? 0;
  }

  close(slot: number): void {
    this.#open.delete(slot);
  }

  /**
   * Moves the next proposal past a snapshot, which may cover log slots that a later leader used.
   */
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
