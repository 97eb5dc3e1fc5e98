/** The leader role of a ZAB server: discovery, synchronization and broadcast. */
import { reachedByMajority } from "../majority.ts";
import { type Read, Reads } from "../reads.ts";
import { Feed } from "./feed.ts";
import type { Ledger } from "./ledger.ts";
import type { ZabOptions } from "./options.ts";
import {
  epochOf,
  type LeaderMessage,
  type LearnerMessage,
  type Message,
  type Transaction,
  zxidOf,
  type Zxid,
} from "./values.ts";

/** A ZAB leader's state for one follower. It is replaced when the follower reconnects. */
export interface Learner {
  readonly acceptedEpoch: number;
  readonly attempt: number;
  /** The last transaction id known to be on the follower; null until it acks the new epoch. */
  last: Zxid | null;
  /** Whether a follower's ack of the new epoch counts for the quorum: only its first one does. */
  isCounted: boolean;
  /** Whether a follower has acknowledged ZAB's NEWLEADER, and so the epoch's initial history. */
  isReady: boolean;
  /** The last round of pings that the follower has answered. */
  round: number;
  /** Null until both the follower and a quorum have acknowledged the new epoch. */
  feed: Feed | null;
}

const UNSYNCHRONIZED = { last: null, isCounted: false, isReady: false, round: 0, feed: null };

type Stage = "discovery" | "synchronization" | "broadcast";
type AckEpoch = Extract<LearnerMessage, { readonly kind: "epoch-accepted" }>;

export class Leadership {
  readonly #self: number;
  readonly #servers: readonly number[];
  readonly #ledger: Ledger;
  readonly #options: ZabOptions;
  readonly #learners = new Map<number, Learner>();
  readonly #reads = new Reads();
  readonly #outbox: Message[] = [];
  /** The new epoch; null until a quorum has reported its accepted epochs. */
  #epoch: number | null = null;
  #stage: Stage = "discovery";
  /** The number of transactions on this server's disk. */
  #durable = 0;

  constructor(self: number, servers: readonly number[], ledger: Ledger, options: ZabOptions) {
    this.#self = self;
    this.#servers = servers;
    this.#ledger = ledger;
    this.#options = options;
    this.#advance();
  }

  get epoch(): number | null {
    return this.#epoch;
  }

  get stage(): Stage {
    return this.#stage;
  }

  get learners(): ReadonlyMap<number, Readonly<Learner>> {
    return this.#learners;
  }

  /** Whether a quorum is connected and has acknowledged the new epoch. */
  get hasQuorum(): boolean {
    return this.#isQuorum((learner) => learner.feed !== null);
  }

  /** The size of the transactions that are uncommitted, or not yet on this server's disk. */
  get backlog(): number {
    const { history, delivered } = this.#ledger;
    return history.size(Math.max(history.base, Math.min(delivered, this.#durable)));
  }

  /** Ignores a server that has not connected with `follower-info`. */
  receive(from: number, message: LearnerMessage): void {
    if (message.kind === "follower-info") return this.#connect(from, message);
    const learner = this.#learners.get(from);
    if (learner === undefined) return;
    switch (message.kind) {
      case "epoch-accepted":
        return this.#agree(learner, message);
      case "snapshot-ack":
        return learner.feed?.acknowledgePieces(message.received);
      case "difference-ack":
        return learner.isReady ? undefined : learner.feed?.acknowledge(message.zxid);
      case "ack":
        return this.#acknowledge(from, learner, message.zxid);
      case "pong":
        if (learner.last !== null) learner.round = Math.min(message.round, this.#reads.round);
        return;
      case "read-request":
        return this.read({ site: from, incarnation: message.incarnation, id: message.id });
    }
  }

  /**
   * Removes a disconnected follower. One that has not acknowledged the proposed new epoch is kept,
   * since it is sent nothing until it does.
   */
  disconnect(learner: number): void {
    const last = this.#learners.get(learner)?.last ?? null;
    if (this.#epoch === null || last !== null) this.#learners.delete(learner);
  }

  /** Tells a follower to connect again, where ZooKeeper would close its socket. */
  evict(learner: number): void {
    this.#learners.delete(learner);
    this.#outbox.push({ to: [learner], kind: "leading" });
  }

  /**
   * Evicts the followers that need transactions up to the index `floor`, and returns the index
   * after which the others need them.
   */
  retain(floor: number): number {
    let needed = Infinity;
    for (const [site, { feed }] of this.#learners) {
      const acknowledged = feed?.acknowledged ?? Infinity;
      if (acknowledged < floor) this.evict(site);
      else needed = Math.min(needed, acknowledged);
    }
    return needed;
  }

  /** Whether a follower's ACKEPOCH shows a newer log, in which case this server must not lead. */
  isBehind({ epoch, currentEpoch, last }: AckEpoch): boolean {
    if (this.#stage !== "discovery" || epoch !== this.#epoch || currentEpoch === null) return false;
    const lead = currentEpoch - this.#ledger.currentEpoch;
    return lead > 0 || (lead === 0 && last > this.#ledger.history.last);
  }

  /** Appends a transaction. This server's own copy counts once `synced` reports it. */
  propose(data: Transaction["data"]): void {
    const begin = zxidOf(this.#ledger.currentEpoch, 0);
    const { last } = this.#ledger.history;
    this.#ledger.append({ zxid: (last > begin ? last : begin) + 1n, data });
  }

  synced(count: number): void {
    this.#durable = Math.max(this.#durable, count);
    this.#commit();
  }

  /** Queues a read until a quorum answers a ping that is sent after it. */
  read(read: Omit<Read, "index">): void {
    if (this.#stage !== "broadcast") return;
    this.#reads.add({ ...read, index: this.#ledger.delivered }, this.#reads.round + 1);
  }

  /**
   * Sends one round of pings for all new reads, and answers the followers' reads that a quorum has
   * confirmed. Returns those of this server.
   */
  confirmReads(): readonly Read[] {
    const reads = this.#reads;
    if (reads.isEmpty) return [];
    if (reads.awaited > reads.round) {
      reads.beginRound();
      this.ping();
    }
    const confirmed = reads.takeConfirmed(this.#reached(reads.round, (learner) => learner.round));
    for (const { site, ...read } of confirmed)
      if (site !== this.#self) this.#send(site, { kind: "read-index", ...read });
    return confirmed.filter(({ site }) => site === this.#self);
  }

  ping(): void {
    for (const [site, { last }] of this.#learners)
      if (last !== null) this.#send(site, { kind: "ping", round: this.#reads.round });
  }

  /** Returns the messages since the last call, and all that the followers' windows allow. */
  takeMessages(): readonly Message[] {
    // Followers still synchronizing need proposals too: the history that they were sent lacks them.
    for (const [site, { feed }] of this.#learners)
      for (const message of feed?.take() ?? []) this.#send(site, message);
    return this.#outbox.splice(0);
  }

  #connect(from: number, info: Pick<Learner, "acceptedEpoch" | "attempt">): void {
    const { acceptedEpoch, attempt } = info;
    this.#learners.set(from, { acceptedEpoch, attempt, ...UNSYNCHRONIZED });
    if (this.#epoch === null) this.#advance();
    else this.#send(from, { kind: "leader-info", epoch: this.#epoch, attempt });
  }

  #agree(learner: Learner, { epoch, currentEpoch, last }: AckEpoch): void {
    if (epoch !== this.#epoch) return;
    Object.assign(learner, UNSYNCHRONIZED, { last, isCounted: currentEpoch !== null });
    if (this.#stage === "discovery") this.#advance();
    else this.#synchronize(learner, epoch);
  }

  #acknowledge(from: number, learner: Learner, zxid: Zxid): void {
    const { feed, last } = learner;
    const epoch = epochOf(zxid);
    if (feed?.hasSentHistory !== true || epoch !== this.#epoch) return;
    const hasHistory = zxid === zxidOf(epoch, 0);
    feed.acknowledge(zxid);
    if (zxid > last!) learner.last = zxid;
    learner.isReady ||= hasHistory;
    if (this.#stage !== "broadcast") return this.#advance();
    if (hasHistory) this.#send(from, feed.upToDate());
    this.#commit();
  }

  /** Enters each phase whose quorum is complete. A single server passes through all at once. */
  #advance(): void {
    if (this.#epoch === null && this.#isQuorum(() => true)) this.#proposeEpoch();
    if (this.#stage === "discovery" && this.#isQuorum((learner) => learner.isCounted))
      this.#enter();
    if (this.#stage === "synchronization" && this.#isQuorum((learner) => learner.isReady))
      this.#establish();
  }

  #proposeEpoch(): void {
    const acceptedEpochs = [...this.#learners.values()].map((learner) => learner.acceptedEpoch);
    const epoch = Math.max(this.#ledger.acceptedEpoch, ...acceptedEpochs) + 1;
    this.#epoch = epoch;
    this.#ledger.accept(epoch);
    for (const [site, { attempt }] of this.#learners)
      this.#send(site, { kind: "leader-info", epoch, attempt });
  }

  #enter(): void {
    const epoch = this.#ledger.acceptedEpoch;
    this.#stage = "synchronization";
    this.#ledger.fsync();
    this.#ledger.enter(epoch);
    this.#durable = this.#ledger.history.length;
    for (const learner of this.#learners.values()) this.#synchronize(learner, epoch);
  }

  #synchronize(learner: Learner, epoch: number): void {
    const { last } = learner;
    if (last !== null) learner.feed = new Feed(epoch, last, this.#ledger, this.#options);
  }

  #establish(): void {
    this.#stage = "broadcast";
    this.#ledger.deliver(this.#ledger.history.length);
    for (const [site, { isReady, feed }] of this.#learners)
      if (isReady) this.#send(site, feed!.upToDate());
  }

  /** Commits and delivers all transactions that are durable on a majority. */
  #commit(): void {
    if (this.#stage !== "broadcast") return;
    const countOf = ({ isReady, feed }: Learner) => (isReady ? feed!.acknowledged : 0);
    this.#ledger.deliver(this.#reached(this.#durable, countOf));
  }

  /** Whether this leader and the followers that match the predicate form a majority. */
  #isQuorum(predicate: (learner: Learner) => boolean): boolean {
    return this.#reached(1, (learner) => Number(predicate(learner))) === 1;
  }

  /** Returns the highest value that a majority has reached. Absent followers are at 0. */
  #reached(own: number, valueOf: (learner: Learner) => number): number {
    return reachedByMajority(this.#servers, (site) => {
      const learner = this.#learners.get(site);
      return site === this.#self ? own : learner === undefined ? 0 : valueOf(learner);
    })!;
  }

  #send(site: number, message: LeaderMessage): void {
    this.#outbox.push({ to: [site], ...message });
  }
}
