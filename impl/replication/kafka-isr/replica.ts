/**
 * A replica of a Kafka partition: the leader, or a follower that fetches its log.
 *
 * Each method takes one input and returns the records to log and the messages to send. Duplicate
 * and stale inputs are ignored. A follower always has one fetch outstanding: if the connection
 * breaks, `refetch` repeats it.
 */
import { Leadership } from "./leadership.ts";
import { Log } from "./log.ts";
import type {
  AlterIsr,
  Content,
  DiskRecord,
  Effects,
  Entry,
  Fetch,
  Fetched,
  Message,
  Options,
  Partition,
} from "./values.ts";

export class Replica {
  readonly #self: number;
  readonly #controller: number;
  readonly #options: Options;
  readonly #log = new Log();
  #epoch = 0;
  /**
   * The Kafka partition's leader; null before the first epoch, and after a former leader restarts.
   */
  #leader: number | null = null;
  #leadership: Leadership | null = null;
  #unwritten: DiskRecord[] = [];

  constructor(self: number, controller: number, options: Options) {
    this.#self = self;
    this.#controller = controller;
    this.#options = options;
  }

  /** Recovers a replica from its disk records. Call `refetch` afterwards. */
  static recover(
    self: number,
    controller: number,
    records: Iterable<DiskRecord>,
    options: Options,
  ): Replica {
    const replica = new Replica(self, controller, options);
    for (const record of records) {
      replica.#log.restore(record);
      if (record.kind === "leader") {
        replica.#leader = record.leader;
        replica.#epoch = record.epoch;
      }
    }
    // A restarted leader has lost its in-sync replica set, so it may lead only in a new epoch.
    if (replica.#leader === self) replica.#leader = null;
    return replica;
  }

  get epoch(): number {
    return this.#epoch;
  }

  /** The partition's leader, to which producers and consumers must connect; null if unknown. */
  get leader(): number | null {
    return this.#leader;
  }

  get leadership(): Omit<Leadership, "learn" | "hear" | "drop" | "acknowledge"> | null {
    return this.#leadership;
  }

  /** The replica's log. Records below the high watermark are acknowledged and may be consumed. */
  get log(): Pick<Log, "entries" | "end" | "highWatermark" | "read"> {
    return this.#log;
  }

  receive(from: number, message: Content): Effects {
    switch (message.kind) {
      case "partition":
        return this.#effects(this.#learn(message));
      case "fetch":
        return this.#effects(this.#handleFetch(from, message));
      case "fetched":
        return this.#effects(from === this.#leader ? this.#handleFetched(message) : []);
      case "alter-isr":
      case "restarted":
        return this.#effects([]);
    }
  }

  /**
   * Appends a record. The output is empty if this replica is not the leader or the ISR is too
   * small.
   */
  produce(data: Entry["data"]): Effects {
    if (this.#leadership?.accepts === true) {
      this.#log.append([{ epoch: this.#epoch, data }]);
      this.#leadership.acknowledge();
    }
    return this.#effects([]);
  }

  /** Shrinks the ISR. Call it when a follower has not caught up for `replica.lag.time.max.ms`. */
  lag(follower: number): Effects {
    return this.#effects(this.#sendToController(this.#leadership?.drop(follower)));
  }

  /** Resends a follower's fetch request. */
  refetch(): Effects {
    return this.#effects(this.#nextFetch());
  }

  #learn(partition: Partition): readonly Message[] {
    const { leader, epoch } = partition;
    if (epoch === this.#epoch) this.#leadership?.learn(partition);
    if (epoch <= this.#epoch) return [];
    this.#leader = leader;
    this.#epoch = epoch;
    this.#unwritten.push({ kind: "leader", leader, epoch });
    const leads = leader === this.#self;
    this.#leadership = leads
      ? new Leadership(this.#self, partition, this.#log, this.#options.minInSync)
      : null;
    return this.#nextFetch();
  }

  #nextFetch(): readonly Message[] {
    if (this.#leader === null || this.#leadership !== null) return [];
    const { end: offset, lastEpoch } = this.#log;
    return [{ to: [this.#leader], kind: "fetch", epoch: this.#epoch, offset, lastEpoch }];
  }

  /**
   * Serves a fetch of the current epoch only: other followers may not have truncated their logs to
   * match this leader's.
   */
  #handleFetch(from: number, { epoch, offset, lastEpoch }: Fetch): readonly Message[] {
    if (this.#leadership === null || epoch !== this.#epoch) return [];
    const common = this.#log.endOf(lastEpoch);
    const fetched = { to: [from], kind: "fetched", epoch, offset } as const;
    if (common.epoch !== lastEpoch || common.end < offset)
      return [{ ...fetched, entries: [], highWatermark: 0, diverging: common }];
    const request = this.#sendToController(this.#leadership.hear(from, offset));
    const entries = this.#log.read(offset, this.#options.fetchLengthMax);
    const { highWatermark } = this.#log;
    return [{ ...fetched, entries, highWatermark, diverging: null }, ...request];
  }

  #handleFetched({
    epoch,
    offset,
    entries,
    highWatermark,
    diverging,
  }: Fetched): readonly Message[] {
    if (epoch !== this.#epoch || offset !== this.#log.end) return [];
    if (diverging === null) this.#log.append(entries);
    else this.#log.truncate(Math.min(diverging.end, this.#log.endOf(diverging.epoch).end));
    this.#log.raise(highWatermark);
    return this.#nextFetch();
  }

  #sendToController(request: AlterIsr | null | undefined): readonly Message[] {
    return request ? [{ to: [this.#controller], ...request }] : [];
  }

  #effects(messages: readonly Message[]): Effects {
    const records = [...this.#unwritten, ...this.#log.takeUnwritten()];
    this.#unwritten = [];
    return { records, messages };
  }
}
