/**
 * Brings lagging servers up to date. A follower asks for the next entries as soon as it has the
 * previous ones, so the transfer goes as fast as the link allows, with one message in flight.
 */
import { heldLengthOf } from "../log-options.ts";
import { SnapshotReceiver, SnapshotSender } from "../snapshot-transfer.ts";
import { pageOf } from "./lengths.ts";
import type { Options } from "./options.ts";
import type { Outbox } from "./outbox.ts";
import type { Storage } from "./storage.ts";
import type { MessageOf } from "./values.ts";

/** The heartbeat intervals after which a message counts as lost, and a follower as gone. */
const RETRY_TICKS = 4;
const IDLE_TICKS = 10 * RETRY_TICKS;

/** What a leader knows of a follower that is catching up. */
interface Transfer {
  /** The first entry that the follower will need. */
  readonly needs: number;
  readonly sender: SnapshotSender | null;
  readonly activeAt: number;
}

export class CatchUp {
  readonly #storage: Storage;
  readonly #outbox: Outbox;
  readonly #options: Options;
  readonly #transfers = new Map<number, Transfer>();
  readonly #receiver = new SnapshotReceiver();
  #tick = 0;
  /** The tick from which a heartbeat may cause another request. */
  #retryAt = 0;

  constructor(storage: Storage, outbox: Outbox, options: Options) {
    this.#storage = storage;
    this.#outbox = outbox;
    this.#options = options;
  }

  tick(): void {
    if (++this.#tick % RETRY_TICKS !== 0) return;
    for (const [site, { sender, activeAt }] of this.#transfers)
      if (this.#tick - activeAt > IDLE_TICKS) this.#transfers.delete(site);
      else sender?.retry();
  }

  /** Forgets all transfers, when the leader has changed. */
  reset(): void {
    this.#transfers.clear();
    this.#receiver.clear();
    this.#retryAt = 0;
  }

  /** Follower: asks for entries if the leader has more, unless a response is due. */
  compare(leader: number, firstUnknown: number): void {
    if (this.#tick >= this.#retryAt && this.#storage.log.firstUnknown < firstUnknown)
      this.ask(leader);
  }

  ask(leader: number): void {
    this.#retryAt = this.#tick + RETRY_TICKS;
    this.#outbox.send(leader, { kind: "behind", firstUnknown: this.#storage.log.firstUnknown });
  }

  /** Follower: a response has ended the wait for it. */
  resume(leader: number, firstUnknown: number): void {
    this.#retryAt = 0;
    this.compare(leader, firstUnknown);
  }

  takePiece(leader: number, { ballot, piece }: MessageOf<"piece">): void {
    const { index } = piece;
    if (index < this.#storage.log.firstUnknown) return;
    const { received: count, chunks } = this.#receiver.receive(ballot, piece);
    if (chunks === null)
      return this.#outbox.send(leader, { kind: "received", ballot, index, count });
    this.#storage.install({ slot: index, chunks });
    this.ask(leader);
  }

  /** Leader: sends the next chosen entries, or the snapshot if they have been dropped. */
  serve(site: number, needs: number): void {
    const { log } = this.#storage;
    if (needs < log.first) return this.#sendSnapshot(site, this.#senderFor(site, needs));
    this.#transfers.set(site, { needs, sender: null, activeAt: this.#tick });
    const entries = pageOf(log.entriesFrom(needs), this.#options.batchLengthMax);
    if (entries.length > 0)
      this.#outbox.send(site, { kind: "entries", entries, firstUnknown: log.firstUnknown });
  }

  acknowledge(site: number, { index, count }: MessageOf<"received">): void {
    const sender = this.#transfers.get(site)?.sender;
    if (sender?.index !== index) return;
    sender.acknowledge(count);
    this.#sendSnapshot(site, sender);
  }

  /**
   * Drops the entries behind a new snapshot, but for a tail. It holds those that a transfer needs,
   * or a follower whose transfer outlasts the interval of snapshots would get snapshots for ever.
   */
  trim(): void {
    const { log } = this.#storage;
    const needed = Math.min(...[...this.#transfers.values()].map(({ needs }) => needs));
    const heldMax = heldLengthOf(log.snapshot.chunks, this.#options);
    const { tailLength } = this.#options;
    log.trim((slot, length) => length <= tailLength || (slot >= needed && length <= heldMax));
  }

  /** Continues the transfer in progress, if the entries after its snapshot are still there. */
  #senderFor(site: number, needs: number): SnapshotSender {
    const { first, snapshot } = this.#storage.log;
    const sender = this.#transfers.get(site)?.sender;
    const isUseful = sender && sender.index >= needs && sender.index + 1 >= first;
    return isUseful ? sender : new SnapshotSender(snapshot.slot, snapshot.chunks);
  }

  #sendSnapshot(site: number, sender: SnapshotSender): void {
    this.#transfers.set(site, { needs: sender.index + 1, sender, activeAt: this.#tick });
    const { promised: ballot } = this.#storage.acceptor;
    for (const piece of sender.take()) this.#outbox.send(site, { kind: "piece", ballot, piece });
  }
}
