/** The volatile state and replication logic of a Raft leader. Discarded when it steps down. */
import { type Read, Reads } from "../reads.ts";
import type { Log } from "./log.ts";
import {
  nextMembership,
  isJoint,
  type Members,
  membersOf,
  leaveJoint,
  votersOf,
} from "./membership.ts";
import type { Options } from "./options.ts";
import { Progress } from "./progress.ts";
import { isQuorum, reachedByQuorum } from "./quorum.ts";
import {
  type Appended,
  type Command,
  type Content,
  type Entry,
  type EntryContent,
  type Message,
  type Position,
  type Refused,
  START,
} from "./values.ts";

export class Leadership {
  readonly #self: number;
  readonly #term: number;
  readonly #log: Log;
  readonly #options: Options;
  /** The first log index of this term. All entries committed in earlier terms precede it. */
  readonly #start: number;
  readonly #progress = new Map<number, Progress>();
  readonly #reads = new Reads();
  /** The target of the leadership transfer in progress, if any. */
  #transferee: { readonly site: number; readonly isNotified: boolean } | null = null;
  /**
   * Whether lease reads are safe. Permanently false once TimeoutNow is sent, since the transferee
   * may then be elected at any time, despite the lease.
   */
  #hasLease: boolean;

  constructor(self: number, term: number, log: Log, options: Options) {
    [this.#self, this.#term, this.#log, this.#options] = [self, term, log, options];
    this.#start = log.last.index + 1;
    this.#hasLease = options.checkQuorum;
  }

  get peers(): readonly number[] {
    return membersOf(this.#log.membership).filter((site) => site !== this.#self);
  }

  get round(): number {
    return this.#reads.round;
  }

  /** Whether a membership change that removes this leader from the voters has been committed. */
  get isRemoved(): boolean {
    const { membership, isMembershipCommitted } = this.#log;
    return isMembershipCommitted && !votersOf(membership).includes(this.#self);
  }

  progressOf(peer: number): Progress {
    const known = this.#progress.get(peer);
    if (known !== undefined) return known;
    const progress = new Progress(this.#start, this.#options.window);
    this.#progress.set(peer, progress);
    return progress;
  }

  /** Appends a no-op: a new leader can commit older entries only along with one of its own term. */
  open(): void {
    if (this.#options.noOp) this.#append({ kind: "no-op" });
  }

  /** Appends a command. Drops it during a leadership transfer, so the transferee can catch up. */
  propose(command: Command): void {
    if (this.#transferee === null) this.#append({ kind: "command", command });
  }

  /**
   * Starts a membership change, only one at a time and only after an entry of this term is
   * committed: an earlier leader may have started another change whose quorums do not overlap with
   * this one's.
   */
  changeMembers(members: Members): void {
    const { membership, isMembershipCommitted, commit } = this.#log;
    const isSettled = isMembershipCommitted && !isJoint(membership);
    if (this.#transferee === null && isSettled && this.#log.termAt(commit) === this.#term)
      this.#append({ kind: "membership", membership: nextMembership(membership, members) });
  }

  /**
   * Whether a follower lacks entries, the commit index or a heartbeat that confirms pending reads,
   * and may be sent them now.
   */
  needsAppend(peer: number): boolean {
    const { isInstalling, isPaused, next, lastSent } = this.progressOf(peer);
    const { last, commit } = this.#log;
    // The follower's next log entry has been compacted, so it needs the snapshot in any case.
    if (this.#prevPosition(peer) === undefined) return !isInstalling;
    return (
      !isPaused &&
      (next <= last.index || lastSent.commit < commit || lastSent.round < this.#reads.awaited)
    );
  }

  /**
   * Returns at least one message for a follower, and more while it lags and flow control allows.
   */
  replicate(peer: number): readonly Message[] {
    const messages = [this.#next(peer)];
    while (this.needsAppend(peer)) messages.push(this.#next(peer));
    return messages;
  }

  heartbeat(peers: readonly number[]): readonly Message[] {
    this.#reads.beginRound();
    return peers.map((peer) => this.#entries(peer, this.#prevPosition(peer) ?? START, []));
  }

  handleResponse(from: number, response: Appended | Refused): readonly Message[] {
    if (!this.peers.includes(from)) return [];
    const progress = this.progressOf(from);
    progress.recordResponse(response.round);
    if (response.kind === "appended") progress.accepted(response.index);
    else progress.refused(response.index, this.#log.lastCommon(response.hint).index);
    this.commit();
    return this.#maybeSendTimeoutNow();
  }

  /** CheckQuorum: whether a quorum has responded since the previous check. */
  takeActivity(): boolean {
    const isActive = (site: number) => site === this.#self || this.progressOf(site).isActive;
    const hasQuorum = isQuorum(this.#log.membership, isActive);
    for (const progress of this.#progress.values()) progress.isActive = false;
    return hasQuorum;
  }

  /** @param freshFrom the oldest heartbeat round recent enough for its acks to grant a lease */
  read(site: number, id: number, freshFrom: number): void {
    const ackedRound = this.#ackedRound;
    const isLeased = this.#hasLease && ackedRound > 0 && ackedRound >= freshFrom;
    const index = Math.max(this.#log.commit, this.#start);
    this.#reads.add({ site, id, index }, isLeased ? ackedRound : this.#reads.beginRound());
  }

  takeReads(): readonly Read[] {
    return this.#reads.isEmpty ? [] : this.#reads.takeConfirmed(this.#ackedRound);
  }

  transferLeadership(transferee: number): readonly Message[] {
    if (transferee === this.#self || !votersOf(this.#log.membership).includes(transferee))
      return [];
    this.#transferee = { site: transferee, isNotified: false };
    return this.#maybeSendTimeoutNow();
  }

  /** Aborts a leadership transfer whose target was not elected within the election timeout. */
  abortTransfer(): void {
    this.#transferee = null;
  }

  /** Sends TimeoutNow to the transferee once its log is complete; before that it could not win. */
  #maybeSendTimeoutNow(): readonly Message[] {
    if (this.#transferee === null || this.#transferee.isNotified) return [];
    const { site } = this.#transferee;
    if (this.progressOf(site).match < this.#log.last.index) return [];
    this.#transferee = { site, isNotified: true };
    this.#hasLease = false;
    return [this.#to(site, { kind: "timeout-now" })];
  }

  /** The latest heartbeat round that a quorum has acknowledged. */
  get #ackedRound(): number {
    return this.#reachedBy(({ ackedRound }) => ackedRound, this.#reads.round);
  }

  #reachedBy(valueOf: (progress: Progress) => number, own: number): number {
    return reachedByQuorum(this.#log.membership, (site) =>
      site === this.#self ? own : valueOf(this.progressOf(site)),
    );
  }

  #append(content: EntryContent): void {
    this.#log.append({ index: this.#log.last.index + 1, term: this.#term, ...content });
    if (!this.#options.syncsLater) this.#log.write();
    this.commit();
  }

  /**
   * Advances the commit index to the last entry that is durable on a quorum, if that entry is of
   * the current term. Older entries are never committed by counting replicas (Raft thesis, 3.6.2).
   */
  commit(): void {
    const index = this.#reachedBy(({ match }) => match, this.#log.synced);
    if (this.#log.termAt(index) !== this.#term || !this.#log.commitTo(index)) return;
    const { membership, isMembershipCommitted } = this.#log;
    if (isMembershipCommitted && isJoint(membership))
      this.#append({ kind: "membership", membership: leaveJoint(membership) });
  }

  #next(peer: number): Message {
    const progress = this.progressOf(peer);
    const after = this.#prevPosition(peer);
    if (after === undefined) return this.#install(peer);
    const { batchLengthMax } = this.#options;
    const entries = progress.isFull ? [] : this.#log.batchAfter(after.index, batchLengthMax);
    progress.sent(after.index + entries.length);
    return this.#entries(peer, after, entries);
  }

  /**
   * Returns prevLogIndex and prevLogTerm for a peer; undefined if that entry has been compacted.
   */
  #prevPosition(peer: number): Position | undefined {
    const index = this.progressOf(peer).next - 1;
    const term = this.#log.termAt(index);
    return term === undefined ? undefined : { index, term };
  }

  #entries(peer: number, after: Position, entries: readonly Entry[]): Message {
    const { commit } = this.#log;
    this.progressOf(peer).lastSent = { commit, round: this.round };
    return this.#to(peer, { kind: "append", after, entries, commit, round: this.round });
  }

  #install(peer: number): Message {
    const { snapshot } = this.#log;
    this.progressOf(peer).sentSnapshot(snapshot.index);
    return this.#to(peer, { kind: "install", snapshot, round: this.round });
  }

  #to(peer: number, content: Content): Message {
    return { to: [peer], term: this.#term, ...content };
  }
}
