/** A Kafka partition leader's state for one epoch: the ISR and the followers' log end offsets. */
import type { Log } from "./log.ts";
import type { AlterIsr, Partition } from "./values.ts";

export class Leadership {
  readonly #self: number;
  readonly #log: Log;
  readonly #minInSync: number;
  /** The start offset of this epoch. Every record acknowledged by an earlier leader precedes it. */
  readonly #start: number;
  readonly #ends = new Map<number, number>();
  #isr: ReadonlySet<number>;
  #version: number;
  /** The in-sync replica set requested from Kafka's controller; null if no request is pending. */
  #proposed: ReadonlySet<number> | null = null;

  constructor(self: number, { isr, version }: Partition, log: Log, minInSync: number) {
    this.#self = self;
    this.#log = log;
    this.#minInSync = minInSync;
    this.#start = log.end;
    this.#isr = new Set(isr);
    this.#version = version;
    this.acknowledge();
  }

  get isr(): ReadonlySet<number> {
    return this.#isr;
  }

  get version(): number {
    return this.#version;
  }

  get proposed(): ReadonlySet<number> | null {
    return this.#proposed;
  }

  /** The log end offset of each follower that has fetched in this epoch. */
  get ends(): ReadonlyMap<number, number> {
    return this.#ends;
  }

  /** Whether the ISR has at least `min.insync.replicas` members, so that writes are accepted. */
  get accepts(): boolean {
    return this.#isr.size >= this.#minInSync;
  }

  /**
   * Adopts the in-sync replica set that Kafka's controller decided, unless its version is stale.
   */
  learn({ isr, version }: Partition): void {
    if (version <= this.#version) return;
    this.#isr = new Set(isr);
    this.#version = version;
    this.#proposed = null;
    this.acknowledge();
  }

  /** Records a follower's log end offset. Returns a request to expand the ISR if it caught up. */
  hear(follower: number, end: number): AlterIsr | null {
    this.#ends.set(follower, end);
    this.acknowledge();
    const isBehind = end < Math.max(this.#log.highWatermark, this.#start);
    return isBehind || this.#isr.has(follower) ? null : this.#propose([...this.#isr, follower]);
  }

  drop(follower: number): AlterIsr | null {
    if (!this.#isr.has(follower)) return null;
    return this.#propose([...this.#isr].filter((site) => site !== follower));
  }

  /**
   * Advances the high watermark to the smallest log end offset in the ISR. Includes the members of
   * a pending ISR change, which the controller may already have applied.
   */
  acknowledge(): void {
    if (!this.accepts) return;
    const sites = [...this.#isr, ...(this.#proposed ?? [])];
    this.#log.raise(Math.min(...sites.map((site) => this.#endOf(site))));
  }

  #endOf(site: number): number {
    return site === this.#self ? this.#log.end : (this.#ends.get(site) ?? 0);
  }

  /** Builds a request to change the in-sync replica set; null if another one is still pending. */
  #propose(isr: readonly number[]): AlterIsr | null {
    if (this.#proposed !== null) return null;
    this.#proposed = new Set(isr);
    return { kind: "alter-isr", isr, version: this.#version };
  }
}
