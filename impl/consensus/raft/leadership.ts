/** The volatile state and the decisions of a Raft leader. Discarded when it steps down. */
import { type Command, NONE } from "../../core.ts";
import { type Read, Reads } from "../reads.ts";
import type { Log } from "./log.ts";
import {
  isJoint,
  leaveJoint,
  type Members,
  membersOf,
  nextMembership,
  votersOf,
} from "./membership.ts";
import type { Options } from "./options.ts";
import { Progress } from "./progress.ts";
import { isQuorum, reachedByQuorum } from "./quorum.ts";
import { Replication } from "./replication.ts";
import { type Entry, type Membership, type Message, type Of } from "./values.ts";

export class Leadership {
  readonly #self: number;
  readonly #term: number;
  readonly #log: Log;
  readonly #options: Options;
  /** The first log index of this term. All entries committed in earlier terms precede it. */
  readonly #start: number;
  /** The other members, and the removed servers that may not know of their removal. */
  readonly #progress = new Map<number, Progress>();
  readonly #reads = new Reads();
  readonly #replication: Replication;
  /** The target of the leadership transfer in progress, if any. */
  #transferee: { readonly site: number; readonly isNotified: boolean } | null = null;
  /**
   * Whether lease reads are safe. Permanently false once TimeoutNow is sent, since the transferee
   * may then be elected at any time, despite the lease.
   */
  #hasLease: boolean;

  constructor(self: number, term: number, log: Log, options: Options) {
    this.#self = self;
    this.#term = term;
    this.#log = log;
    this.#options = options;
    this.#start = log.lastIndex + 1;
    this.#hasLease = options.checkQuorum;
    this.#replication = new Replication(term, log, this.#reads, options);

    for (const site of [...membersOf(log.membership), ...log.membership.removed]) this.#add(site);
  }

  get peers(): readonly number[] {
    return [...this.#progress.keys()];
  }

  /** The peers to which `flush` would send something. */
  get peersToReplicate(): readonly number[] {
    return this.peers.filter((peer) => this.#replication.isDue(this.#progress.get(peer)!));
  }

  get round(): number {
    return this.#reads.round;
  }

  /** Whether a membership change that removes this leader from the voters has been committed. */
  get isRemoved(): boolean {
    const { voters, outgoing } = this.#log.membership;
    const isVoter = voters.includes(this.#self) || outgoing.includes(this.#self);
    return !isVoter && this.#log.isMembershipCommitted;
  }

  get isTransferring(): boolean {
    return this.#transferee !== null;
  }

  /** Whether too much is uncommitted, or the target of a leadership transfer must catch up. */
  get isBusy(): boolean {
    const { entries, commit, lastIndex } = this.#log;
    // Entries of earlier terms do not count, since they commit only along with a new one.
    const length = entries.lengthOf(Math.max(commit, this.#start - 1), lastIndex);
    return length >= this.#options.backlogLengthMax || this.isTransferring;
  }

  /**
   * Whether a membership change may start: only one at a time, and only after an entry of this term
   * is committed. An earlier leader may have started another change whose quorums do not overlap
   * with this one's.
   */
  get mayChangeMembers(): boolean {
    const { membership, isMembershipCommitted, commit } = this.#log;
    const isSettled = isMembershipCommitted && !isJoint(membership);
    return !this.isTransferring && isSettled && this.#log.termAt(commit) === this.#term;
  }

  /** The index after which a reachable peer still needs all entries; Infinity without one. */
  get needed(): number {
    const reachable = [...this.#progress.values()].filter(({ isReachable }) => isReachable);
    return Math.min(...reachable.map(({ transfer, match }) => transfer?.snapshot.index ?? match));
  }

  progressOf(peer: number): Progress | undefined {
    return this.#progress.get(peer);
  }

  /** Appends a no-op: a new leader can commit older entries only along with one of its own term. */
  open(): void {
    if (this.#options.noOp) this.#append({ kind: "no-op", index: this.#start, term: this.#term });
  }

  propose(command: Command, origin: number): void {
    if (this.isBusy) return;

    const index = this.#log.lastIndex + 1;
    this.#await(origin, index);
    this.#append({ kind: "command", index, term: this.#term, command });
  }

  changeMembers(members: Members): void {
    if (this.mayChangeMembers) this.#change(nextMembership(this.#log.membership, members));
  }

  /** Resumes replication to a removed server that has reappeared, until it knows of its removal. */
  inform(site: number): void {
    if (this.#log.membership.removed.includes(site)) this.#add(site);
  }

  relink(peer: number, up: boolean): void {
    if (up) this.inform(peer);
    this.#progress.get(peer)?.relink(up);
  }

  flush(): readonly Message[] {
    const messages: Message[] = [];
    for (const [peer, progress] of this.#progress)
      this.#replication.flush(peer, progress, messages);
    return messages;
  }

  /** Sends a peer what `flush` would, or else an empty AppendEntries. */
  replicate(peer: number): readonly Message[] {
    const progress = this.#progress.get(peer);
    if (progress === undefined) return NONE;

    const messages = [...this.#replication.next(peer, progress)];
    this.#replication.flush(peer, progress, messages);
    return messages;
  }

  heartbeat(peers: readonly number[]): readonly Message[] {
    this.#reads.beginRound();
    return [...this.#progress]
      .filter(([peer]) => peers.includes(peer))
      .map(([peer, progress]) => this.#replication.heartbeat(peer, progress));
  }

  handleResponse(
    from: number,
    response: Of<"appended" | "refused" | "installing">,
  ): readonly Message[] {
    const progress = this.#progress.get(from);
    const { index, round } = response;
    // A response to something that was never sent must not count towards a quorum.
    if (progress === undefined || index > this.#log.lastIndex || round > this.round) return NONE;

    progress.recordResponse(round);
    if (response.kind === "refused")
      progress.refused(index, this.#log.lastCommon(response.hint).index);
    else if (response.kind === "appended") this.#accept(from, progress, response);
    else if (progress.transfer?.snapshot.index === index)
      progress.transfer.sender.acknowledge(response.received);

    return this.#maybeSendTimeoutNow();
  }

  /** CheckQuorum: returns whether a quorum has responded in this interval, and begins the next. */
  takeActivity(): boolean {
    const { membership } = this.#log;
    const isActive = (site: number) => site === this.#self || this.#progress.get(site)!.isActive;
    const hasQuorum = isQuorum(membership, isActive);

    for (const [peer, progress] of this.#progress) {
      progress.tick();
      if (!progress.isReachable && membership.removed.includes(peer)) this.#progress.delete(peer);
    }
    return hasQuorum;
  }

  /** @param freshFrom the oldest heartbeat round recent enough for its acks to grant a lease */
  read({ site, incarnation, id }: Omit<Read, "index">, freshFrom: number): void {
    if (this.#reads.isFull) return;

    const ackedRound = this.#ackedRound;
    const isLeased = this.#hasLease && ackedRound > 0 && ackedRound >= freshFrom;

    const index = Math.max(this.#log.commit, this.#start);
    const read = { site, incarnation, id, index };
    this.#await(site, index);
    this.#reads.add(read, isLeased ? ackedRound : this.#reads.beginRound());
  }

  takeReads(): readonly Read[] {
    return this.#reads.isEmpty ? NONE : this.#reads.takeConfirmed(this.#ackedRound);
  }

  transferLeadership(transferee: number): readonly Message[] {
    if (transferee === this.#self || !votersOf(this.#log.membership).includes(transferee))
      return NONE;

    this.#transferee = { site: transferee, isNotified: false };
    return this.#maybeSendTimeoutNow();
  }

  /** Aborts a leadership transfer whose target was not elected within the election timeout. */
  abortTransfer(): void {
    this.#transferee = null;
  }

  /** Returns a removed leader's last messages, which spare its successor the election timeout. */
  resign(): readonly Message[] {
    const matchOf = (site: number) => this.#progress.get(site)!.match;
    const successor = this.#log.membership.voters.toSorted(
      (left, right) => matchOf(right) - matchOf(left),
    )[0]!;
    return [...this.flush(), this.#sendTimeoutNow(successor)];
  }

  /**
   * Advances the commit index to the last entry of the current term that is durable on a quorum.
   */
  commit(): void {
    const index = this.#reachedBy("match", this.#log.synced);
    // An entry of an earlier term can be overwritten even if a quorum has it, by a leader whose
    // last term is higher. So counting replicas commits only entries of this term (Raft thesis,
    // 3.6.2).
    if (this.#log.termAt(index) !== this.#term || !this.#log.commitTo(index)) return;

    const { membership, isMembershipCommitted } = this.#log;
    if (isMembershipCommitted && isJoint(membership)) this.#change(leaveJoint(membership));
  }

  #accept(peer: number, progress: Progress, { index, round }: Of<"appended">): void {
    progress.accepted(index);
    if (index > this.#log.commit) this.commit();

    const { membership, membershipIndex, isMembershipCommitted } = this.#log;
    if (!isMembershipCommitted || !membership.removed.includes(peer)) return;
    progress.removalRound = Math.min(progress.removalRound, this.round);
    if (round > progress.removalRound && index >= membershipIndex) this.#progress.delete(peer);
  }

  /** Sends TimeoutNow to the transferee once its log is complete; before that it could not win. */
  #maybeSendTimeoutNow(): readonly Message[] {
    if (this.#transferee === null || this.#transferee.isNotified) return NONE;
    const { site } = this.#transferee;
    if (this.#progress.get(site)?.match !== this.#log.lastIndex) return NONE;

    this.#transferee = { site, isNotified: true };
    return [this.#sendTimeoutNow(site)];
  }

  #sendTimeoutNow(site: number): Message {
    this.#hasLease = false;
    return { to: [site], term: this.#term, kind: "timeout-now" };
  }

  /** The latest heartbeat round that a quorum has acknowledged. */
  get #ackedRound(): number {
    return this.#reachedBy("ackedRound", this.#reads.round);
  }

  #reachedBy(field: "match" | "ackedRound", own: number): number {
    return reachedByQuorum(this.#log.membership, (site) =>
      site === this.#self ? own : this.#progress.get(site)![field],
    );
  }

  #add(site: number): void {
    if (site !== this.#self && !this.#progress.has(site))
      this.#progress.set(site, new Progress(this.#start, this.#options.window));
  }

  /** Notes that a peer waits for an entry, so that it is notified as soon as that is committed. */
  #await(site: number, index: number): void {
    const progress = this.#progress.get(site);
    if (progress !== undefined) progress.awaited = Math.max(progress.awaited, index);
  }

  #change(membership: Membership): void {
    const index = this.#log.lastIndex + 1;
    for (const site of membersOf(membership)) this.#add(site);
    for (const progress of this.#progress.values()) {
      progress.awaited = index;
      progress.removalRound = Infinity;
    }

    this.#append({ kind: "membership", index, term: this.#term, membership });
  }

  #append(entry: Entry): void {
    this.#log.append(entry);
    if (!this.#options.syncsLater) this.#log.write();
    // A new membership may commit earlier entries, since it changes the quorums.
    if (!this.#options.syncsLater || entry.kind === "membership") this.commit();
  }
}
