/** A Multi-Paxos leader's volatile state: its proposals in flight, and its pending reads. */
import type { Read } from "../reads.ts";
import { SortedQueue } from "../sorted-queue.ts";
import { lengthOfBatch, pageOf } from "./lengths.ts";
import type { Options } from "./options.ts";
import type { Rounds } from "./rounds.ts";
import type { Entry } from "./values.ts";

/** A proposal that is not yet chosen, with the servers that have it on their disks. */
interface Open extends Entry {
  readonly sites: Set<number>;
}

export class Leadership {
  readonly #options: Options;
  /** The highest log slot in which a value may have been chosen under an earlier leader. */
  readonly #inherited: number;
  #next: number;
  /** By slot, in ascending order. */
  readonly #open = new Map<number, Open>();
  #openLength = 0;
  /** The slots before this one were proposed before the previous periodic heartbeat. */
  #overdue = 0;
  /** The slots that wait for the leader's own disk, by mark. */
  readonly unsynced = new SortedQueue<number>();
  readonly rounds: Rounds;

  constructor(inherited: number, rounds: Rounds, options: Options) {
    this.#inherited = inherited;
    this.rounds = rounds;
    this.#options = options;
    this.#next = inherited + 1;
  }

  /** The first log slot for which this leader has not proposed a value. */
  get next(): number {
    return this.#next;
  }

  get open(): ReadonlyMap<number, Entry & { readonly sites: ReadonlySet<number> }> {
    return this.#open;
  }

  /** Whether the window allows another proposal. */
  get hasRoom(): boolean {
    return (
      this.#open.size < this.#options.window && this.#openLength < this.#options.windowLengthMax
    );
  }

  openSlot({ slot, batch }: Entry): void {
    this.#open.set(slot, { slot, batch, sites: new Set() });
    this.#openLength += lengthOfBatch(batch);
    this.#next = Math.max(this.#next, slot + 1);
  }

  /** Counts a server's acceptance for a slot. Returns the total; 0 if no proposal is pending. */
  count(slot: number, site: number): number {
    return this.#open.get(slot)?.sites.add(site).size ?? 0;
  }

  close(slot: number): void {
    const open = this.#open.get(slot);
    if (open !== undefined) this.#openLength -= lengthOfBatch(open.batch);
    this.#open.delete(slot);
  }

  /** Returns the first entries that a server has left unacknowledged for a heartbeat interval. */
  overdueAt(site: number): readonly Entry[] {
    const isOverdue = ({ slot, sites }: Open) => slot < this.#overdue && !sites.has(site);
    return pageOf([...this.#open.values()].filter(isOverdue), this.#options.batchLengthMax);
  }

  endInterval(): void {
    this.#overdue = this.#next;
  }

  /** Moves the next proposal past a snapshot, which may cover slots that a later leader used. */
  compact(slot: number): void {
    this.#next = Math.max(this.#next, slot + 1);
  }

  /**
   * Registers a linearizable read. Its read index covers every write that may have been
   * acknowledged: slots inherited from earlier leaders, and slots known to be chosen.
   *
   * @param lastChosen the highest slot that this leader knows to be chosen
   */
  read(read: Omit<Read, "index">, lastChosen: number, freshFrom: number): void {
    this.rounds.read({ ...read, index: Math.max(lastChosen, this.#inherited) }, freshFrom);
  }
}
