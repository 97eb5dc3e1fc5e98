/**
 * Makes a PBFT replica work on links that lose messages: queues client requests until they are
 * executed, batches them, buffers early messages, retransmits, times view changes, and transfers
 * state.
 */
import { match } from "ts-pattern";
import { type Step, send } from "../../step.ts";
import { EarlyMessages } from "./early-messages.ts";
import { Fetcher } from "./fetcher.ts";
import { type Group, othersOf, primaryOf } from "./group.ts";
import {
  type Batch,
  type Content,
  type Fetch,
  type Fetched,
  isAfter,
  isSame,
  type Message,
  type PbftMessage,
  type PbftRecord,
  type Reply,
  type Request,
  type Status,
  type ViewChange,
} from "./messages.ts";
import type { Replica } from "./replica.ts";
import { progressOf, Retransmission } from "./retransmission.ts";
import type { Keys } from "./signing.ts";
import { Verification } from "./verification.ts";
import { ViewChangeTracker } from "./view-change-tracker.ts";

/** A client's latest request that is not executed. */
interface Waiting {
  request: Request;
  /** The reply to the client's last executed request, and the ticks since that reply changed. */
  reply: Reply | undefined;
  ticks: number;
}

interface ServerSetup {
  readonly self: number;
  readonly group: Group;
  readonly keys: Keys;
  /** The ticks for which a request may wait, or the primary be silent. */
  readonly timeout: number;
  /** Takes what the server writes and sends. */
  readonly emit: (step: Step<Message, PbftRecord>) => void;
}

export class Server {
  readonly #replica: Replica;
  readonly #setup: ServerSetup;
  readonly #others: readonly number[];
  readonly #verification: Verification;
  readonly #early: EarlyMessages;
  readonly #viewChanges: ViewChangeTracker;
  readonly #retransmission: Retransmission;
  readonly #fetcher: Fetcher;
  readonly #waiting = new Map<number, Waiting>();
  /** A turn serves one fetch and one repeated request of each sender, since responses are large. */
  readonly #fetches = new Map<number, Fetch>();
  readonly #repeats = new Set<number>();

  constructor(replica: Replica, setup: ServerSetup) {
    const { self, group, keys, timeout } = setup;
    this.#replica = replica;
    this.#setup = setup;
    this.#others = othersOf(self, group);
    this.#verification = new Verification(group, keys);
    this.#early = new EarlyMessages(group, this.#verification);
    this.#viewChanges = new ViewChangeTracker(self, group, replica, timeout);
    this.#retransmission = new Retransmission(self, group, replica);
    this.#fetcher = new Fetcher(this.#others);
  }

  /** The number of buffered messages for a future view or beyond the high water mark. */
  get buffered(): number {
    return this.#early.size;
  }

  receive(from: number, message: Exclude<PbftMessage, Reply>): void {
    if (message.kind === "request") return this.#handleRequest(message.request);
    if (!this.#others.includes(from)) return;

    match(message)
      .with({ kind: "status" }, (status) => this.#handleStatus(from, status))
      .with({ kind: "view-change" }, ({ change }) => this.#handleViewChange(from, change))
      .with({ kind: "fetch" }, (fetch) => void this.#fetches.set(from, fetch))
      .with({ kind: "entries" }, { kind: "chunks" }, (fetched) => this.#handleFetched(fetched))
      .otherwise((content) => this.#handleContent(from, content));

    const takeReady = () => this.#early.takeReady(this.#replica);
    for (let ready = takeReady(); ready.length > 0; ready = takeReady())
      for (const early of ready) this.#emit(this.#replica.receive(early.from, early.content));
  }

  disconnect(peer: number): void {
    this.#viewChanges.forget(peer);
  }

  tick(): void {
    this.#retransmission.tick();
    this.#fetcher.tick();
    this.#viewChanges.tick(this.#ageRequests());
    this.#changeView();

    const { suspects, views: changes } = this.#viewChanges;
    const status = { kind: "status", suspects, changes, ...progressOf(this.#replica) } as const;
    this.#send({ to: this.#others, ...status });
  }

  /** Ends a turn: responds to fetches and repeated requests, and proposes the waiting requests. */
  flush(): void {
    const { state, missing } = this.#replica;
    for (const [client, { request }] of this.#waiting)
      if (!isAfter(request, state.replyTo(client))) this.#waiting.delete(client);

    for (const client of this.#repeats) this.#send({ to: [client], ...state.replyTo(client)! });
    for (const [from, fetch] of this.#fetches) {
      const fetched = state.history.serve(fetch);
      if (fetched !== null) this.#send({ to: [from], ...fetched });
    }
    this.#repeats.clear();
    this.#fetches.clear();

    if (missing !== null) return this.#send(...this.#fetcher.next(missing, state.slot));
    for (let batch = this.#nextBatch(); batch.length > 0; batch = this.#nextBatch())
      this.#emit(this.#replica.propose(batch));
  }

  #handleRequest(request: Request): void {
    const { client } = request;
    const reply = this.#replica.state.replyTo(client);
    const waiting = this.#waiting.get(client);
    if (reply !== undefined && isSame(request, reply)) this.#repeats.add(client);

    const isNew = isAfter(request, reply) && isAfter(request, waiting?.request);
    if (!isNew || !this.#verification.isAllowed([request])) return;
    if (waiting === undefined) this.#waiting.set(client, { request, reply, ticks: 0 });
    else waiting.request = request;
  }

  #handleContent(from: number, content: Content): void {
    this.#early.keep(from, content, this.#replica);
    this.#emit(this.#replica.receive(from, content));
  }

  #handleStatus(from: number, status: Status): void {
    this.#viewChanges.noteStatus(from, status);
    this.#changeView();
    for (const content of this.#retransmission.answer(from, status))
      this.#send({ to: [from], ...content });
  }

  #handleViewChange(from: number, change: ViewChange): void {
    const isNew = change.by === from && change.view > this.#viewChanges.views[from]!;
    if (!isNew || !this.#verification.isViewChange(change)) return;

    this.#viewChanges.noteChange(change);
    this.#emit(this.#replica.receive(from, { kind: "view-change", change }));
    this.#changeView();
  }

  #handleFetched(fetched: Fetched): void {
    const transferred = this.#fetcher.receive(fetched);
    if (transferred !== null) this.#emit(this.#replica.install(transferred));
  }

  /** Sends a view-change to all replicas, not only the next primary, so that the others join. */
  #changeView(): void {
    const { next, changes } = this.#viewChanges;
    if (next === this.#replica.view) return;

    this.#emit({ ...this.#replica.timeout(next), messages: [] });
    this.#send({ to: this.#others, ...this.#replica.start! });
    for (const change of changes)
      this.#emit(this.#replica.receive(change.by, { kind: "view-change", change }));
  }

  /**
   * Returns the ticks that the oldest request has waited. Halfway to the timeout it goes to the
   * primary, since a faulty client could otherwise depose a correct one by leaving it out.
   */
  #ageRequests(): number {
    const { state, missing, view } = this.#replica;
    const { self, group, timeout } = this.#setup;
    const primary = primaryOf(view, group);

    let oldest = 0;
    for (const [client, waiting] of this.#waiting) {
      const reply = state.replyTo(client);
      waiting.ticks = reply === waiting.reply && missing === null ? waiting.ticks + 1 : 0;
      waiting.reply = reply;
      oldest = Math.max(oldest, waiting.ticks);
      if (primary !== self && waiting.ticks % timeout === Math.floor(timeout / 2))
        this.#send({ to: [primary], kind: "request", request: waiting.request });
    }
    return oldest;
  }

  /**
   * Returns the waiting requests to propose next. A client has one request in progress at a time,
   * so that a faulty one cannot fill the window.
   */
  #nextBatch(): Batch {
    const { state, nextSlot, batches, agreements } = this.#replica;
    if (nextSlot === null || this.#waiting.size === 0) return [];

    const busy = new Set<number>();
    for (let slot = state.slot + 1; slot < nextSlot; slot++)
      for (const { client } of batches.get({ slot, digest: agreements.get(slot)!.digest! }) ?? [])
        busy.add(client);

    let room = this.#setup.group.batchLengthMax;
    const batch: Request[] = [];
    for (const { request } of this.#waiting.values()) {
      if (busy.has(request.client)) continue;
      room -= request.operation.length;
      if (room >= 0) batch.push(request);
    }
    return batch;
  }

  /**
   * Outputs a step of the replica, without proofs of stable checkpoints. A proof could overtake the
   * last commits and cause a needless state transfer, so only a replica that makes no progress gets
   * it, by retransmission.
   */
  #emit({ records, messages }: Step<Message, PbftRecord>): void {
    this.#setup.emit({ records, messages: messages.filter(({ kind }) => kind !== "stable") });
  }

  #send(...messages: readonly Message[]): void {
    this.#setup.emit(send(...messages));
  }
}
