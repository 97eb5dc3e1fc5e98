/** The proposals and reads that a Multi-Paxos server has taken, until it answers each of them once. */
import { type Command, done, type Event, refused, unknown } from "../../core.ts";
import { ConfirmedReads, type Read } from "../reads.ts";
import { lengthOfCommand } from "./lengths.ts";
import type { Applied } from "./log.ts";
import type { Options } from "./options.ts";
import type { Outbox } from "./outbox.ts";
import type { Batch } from "./values.ts";

/** The election timeouts after which a request fails, though the leader is unchanged. */
const PATIENCE = 3;

interface Pending {
  readonly deadline: number;
  state: "read" | "queued" | "proposed";
}

export class Requests {
  readonly #options: Options;
  readonly #outbox: Outbox;
  /** By id, in the order of their deadlines. */
  readonly #pending = new Map<number, Pending>();
  /** The commands that wait for a slot, by id. */
  readonly #queue = new Map<number, Command>();
  #queueLength = 0;
  readonly #proposed = new Map<number, { readonly batch: Batch; readonly ids: number[] }>();
  #reads = new ConfirmedReads();
  /** Counts heartbeat intervals. */
  #tick = 0;

  constructor(options: Options, outbox: Outbox) {
    this.#options = options;
    this.#outbox = outbox;
  }

  get hasQueued(): boolean {
    return this.#queue.size > 0;
  }

  get isBusy(): boolean {
    return this.#queueLength >= this.#options.backlogLengthMax;
  }

  enqueue(id: number, command: Command): void {
    this.#open(id, "queued");
    this.#queue.set(id, command);
    this.#queueLength += lengthOfCommand(command);
  }

  /** Removes the next commands from the queue, to be proposed in a slot. */
  takeBatch(slot: number): Batch {
    const { commandsPerSlot, batchLengthMax } = this.#options;
    const batch: Command[] = [];
    const ids: number[] = [];
    let length = 0;
    for (const [id, command] of this.#queue) {
      length += lengthOfCommand(command);
      if (batch.length >= commandsPerSlot || (length > batchLengthMax && batch.length > 0)) break;
      batch.push(command);
      ids.push(id);
      this.#dequeue(id);
      this.#pending.get(id)!.state = "proposed";
    }
    this.#proposed.set(slot, { batch, ids });
    return batch;
  }

  /** Answers the proposals of a slot that was just applied. */
  acknowledge({ slot, batch, isNew }: Applied): void {
    const proposed = this.#proposed.get(slot);
    if (proposed === undefined) return;
    this.#proposed.delete(slot);
    for (const [at, id] of proposed.ids.entries())
      // A batch from a later leader may be a copy of this one, or another.
      if (proposed.batch !== batch) this.#fail(id, "leader-changed");
      else this.#answer(id, isNew[at] ? done(id, slot) : refused(id, "duplicate"));
  }

  read(id: number): void {
    this.#open(id, "read");
  }

  confirm(read: Pick<Read, "id" | "index">): void {
    if (this.#pending.get(read.id)?.state === "read") this.#reads.add(read);
  }

  serveReads(applied: number): void {
    for (const id of this.#reads.takeReady(applied)) this.#answer(id, done(id, applied));
  }

  tick(): void {
    this.#tick++;
    for (const [id, { deadline }] of this.#pending) {
      if (deadline > this.#tick) return;
      this.#fail(id, "timeout");
    }
  }

  /** Answers everything, when the leader has changed. */
  abandon(): void {
    for (const [id, { state }] of this.#pending)
      this.#fail(id, state === "proposed" ? "leader-changed" : "not-leader");
    this.#proposed.clear();
    this.#reads = new ConfirmedReads();
  }

  #open(id: number, state: Pending["state"]): void {
    const { electionTimeout, heartbeat } = this.#options;
    const ticks = Math.ceil((PATIENCE * electionTimeout) / heartbeat);
    this.#pending.set(id, { state, deadline: this.#tick + ticks });
  }

  #dequeue(id: number): void {
    this.#queueLength -= lengthOfCommand(this.#queue.get(id)!);
    this.#queue.delete(id);
  }

  #fail(id: number, reason: string): void {
    const state = this.#pending.get(id)?.state;
    if (state === "queued") this.#dequeue(id);
    this.#answer(id, state === "proposed" ? unknown(id, reason) : refused(id, reason));
  }

  #answer(id: number, answer: Event<number>): void {
    if (this.#pending.delete(id)) this.#outbox.add({ events: [answer] });
  }
}
