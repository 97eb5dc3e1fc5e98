/** The role logic of a Multi-Paxos server: handles messages and timers, and tracks the leader. */
import { ConfirmedReads } from "../reads.ts";
import { Acceptor } from "./acceptor.ts";
import { Campaign } from "./campaign.ts";
import { Leadership } from "./leadership.ts";
import { Log } from "./log.ts";
import type { Options } from "./options.ts";
import { Outbox } from "./outbox.ts";
import { Rounds } from "./rounds.ts";
import type { Content, Entry, Heartbeat, Promised, Proposal, Snapshot } from "./values.ts";

/** The maximum number of log entries sent to a lagging server per catch-up request. */
const CATCH_UP_MAX = 64;

export class Server {
  readonly #self: number;
  readonly #servers: readonly number[];
  readonly #options: Options;
  readonly acceptor = new Acceptor();
  readonly log = new Log();
  readonly outbox: Outbox;
  readonly #reads = new ConfirmedReads();
  /** The servers to which a snapshot transfer is in progress. */
  readonly #installing = new Set<number>();
  #campaign: Campaign | null = null;
  #leadership: Leadership | null = null;
  #leader: number | null = null;
  /** Whether a leader may hold a lease: it made contact within the minimum leader timeout. */
  inLease = false;
  #restartsTimer = false;

  constructor(self: number, servers: readonly number[], options: Options) {
    [this.#self, this.#servers, this.#options] = [self, servers, options];
    this.outbox = new Outbox(servers.filter((site) => site !== self));
  }

  get leader(): number | null {
    return this.#leader;
  }

  /** The state of phase 1 (collecting promises); null unless this server is trying to lead. */
  get campaign(): Campaign | null {
    return this.#campaign;
  }

  /** The leader-only state; null if this server is not the leader. */
  get leadership(): Leadership | null {
    return this.#leadership;
  }

  leaderTimeout(): void {
    this.#restartsTimer = true;
    if (this.#leadership === null) this.#prepare();
    else if (this.#options.checkQuorum && !this.#leadership.rounds.takeActivity())
      this.#follow(null);
  }

  heartbeat(): void {
    const { leadership, acceptor } = this;
    if (leadership === null) return;
    const round = leadership.rounds.begin();
    for (const peer of this.outbox.peers) {
      const slots = [...leadership.open].filter(([, sites]) => !sites.has(peer));
      const open = slots.map(([slot]) => acceptor.accepted.get(slot)!);
      this.outbox.send(peer, this.#heartbeat(round, open));
    }
  }

  receive(from: number, message: Content): void {
    if (this.#servers.includes(from)) this.#handle(from, message);
  }

  read(id: number, freshFrom: number): void {
    if (this.#leadership !== null) this.#readFor(this.#self, id, freshFrom);
    else if (this.#leader !== null) this.outbox.send(this.#leader, { kind: "read-request", id });
  }

  compact(slot: number, state: Snapshot["state"]): void {
    this.acceptor.compact(this.log.compact(slot, state));
    this.#leadership?.compact(slot);
  }

  snapshotSent(site: number): void {
    this.#installing.delete(site);
  }

  /** Sends the queued proposals, and heartbeats for reads, that the last event has unblocked. */
  flush(): void {
    while (this.#leadership?.hasBatch) {
      const { next: slot } = this.#leadership;
      this.#propose({ slot, batch: this.#leadership.takeBatch() });
    }
    const rounds = this.#leadership?.rounds;
    if (rounds?.isNeeded) this.outbox.sendToPeers(this.#heartbeat(rounds.begin(), []));
    for (const { site, id, index } of rounds?.takeReads() ?? [])
      if (site === this.#self) this.#reads.add({ id, index });
      else this.outbox.send(site, { kind: "read-index", id, index });
  }

  /** Removes and returns the ids of quorum-confirmed reads whose read index the log has reached. */
  takeReads(): readonly number[] {
    return this.#reads.takeReady(this.log.firstUnknown - 1);
  }

  takeTimer(): boolean {
    const restartsTimer = this.#restartsTimer;
    this.#restartsTimer = false;
    return restartsTimer;
  }

  #handle(from: number, message: Content): void {
    switch (message.kind) {
      case "prepare":
        return this.#promise(from, message.ballot, message.first);
      case "promise":
        return this.#countPromise(from, message);
      case "accept":
        if (this.#acceptsLeader(from, message.ballot) && !this.#hasAccepted(message))
          this.#accept(from, message);
        return;
      case "accepted":
        if (message.ballot === this.acceptor.promised) this.#countVote(from, message.slot);
        return;
      case "refused":
        return this.#stepDown(message.promised);
      case "chosen":
        return this.#learn(message);
      case "heartbeat":
        return this.#handleHeartbeat(from, message);
      case "heard":
        if (message.ballot === this.acceptor.promised)
          this.#leadership?.rounds.recordAck(from, message.round);
        return;
      case "behind":
        return this.#bringUpToDate(from, message.firstUnknown);
      case "install":
        return this.#install(message.snapshot);
      case "read-request":
        return this.#readFor(from, message.id, Infinity);
      case "read-index":
        return this.#reads.add(message);
    }
  }

  /** Paxos phase 1a: sends a prepare request with a new ballot. */
  #prepare(): void {
    this.#follow(null);
    this.inLease = false;
    this.acceptor.promise(this.acceptor.promised + 1);
    this.#campaign = new Campaign();
    const { promised: ballot } = this.acceptor;
    const first = this.log.firstUnknown;
    this.outbox.sendToPeers({ kind: "prepare", ballot, first });
    const accepted = this.acceptor.acceptedFrom(first);
    this.#countPromise(this.#self, { kind: "promise", ballot, snapshot: null, accepted });
  }

  /** Paxos phase 1b: responds to a prepare request with one promise for all slots. */
  #promise(from: number, ballot: number, first: number): void {
    const { promised } = this.acceptor;
    if (ballot < promised) this.outbox.send(from, { kind: "refused", promised });
    if (ballot <= promised || (this.#options.checkQuorum && this.inLease)) return;
    this.#stepDown(ballot);
    this.#restartsTimer = true;
    const snapshot = first <= this.log.snapshot.slot ? this.log.snapshot : null;
    const accepted = this.acceptor.acceptedFrom(first);
    this.outbox.send(from, { kind: "promise", ballot, snapshot, accepted });
  }

  #countPromise(from: number, { ballot, snapshot, accepted }: Promised): void {
    if (this.#campaign === null || ballot !== this.acceptor.promised) return;
    if (snapshot !== null) this.#install(snapshot);
    this.#campaign.count(from, accepted);
    if (this.#isMajority(this.#campaign.promises.size)) this.#lead(this.#campaign);
  }

  #lead(campaign: Campaign): void {
    const last = Math.max(campaign.last, this.log.last);
    this.#follow(this.#self);
    const rounds = new Rounds(this.#self, this.#servers);
    this.#leadership = new Leadership(last, rounds, this.#options);
    for (const entry of campaign.entries(this.log.firstUnknown, last))
      if (!this.log.chosen.has(entry.slot)) this.#propose(entry);
  }

  /** Paxos phase 2a: sends an accept request for one slot. */
  #propose(entry: Entry): void {
    const proposal = { ...entry, ballot: this.acceptor.promised };
    this.acceptor.accept(proposal);
    this.#leadership?.openSlot(entry.slot);
    this.outbox.sendToPeers({ kind: "accept", ...proposal });
    this.#countVote(this.#self, entry.slot);
  }

  /** Accepts the sender as leader and returns true; rejects it if a higher ballot was promised. */
  #acceptsLeader(from: number, ballot: number): boolean {
    const { promised } = this.acceptor;
    if (ballot < promised) this.outbox.send(from, { kind: "refused", promised });
    else this.#follow(from);
    return ballot >= promised;
  }

  #hasAccepted({ slot, ballot }: Proposal): boolean {
    return this.acceptor.accepted.get(slot)?.ballot === ballot;
  }

  /**
   * Paxos phase 2b: accepts a proposal. A proposal for a compacted slot needs no disk record: it
   * can only be chosen if it equals the value already chosen there.
   */
  #accept(from: number, proposal: Proposal): void {
    const { ballot, slot } = proposal;
    if (slot > this.log.snapshot.slot && !this.#hasAccepted(proposal))
      this.acceptor.accept(proposal);
    this.outbox.send(from, { kind: "accepted", ballot, slot });
  }

  #countVote(from: number, slot: number): void {
    const votes = this.#leadership?.count(slot, from) ?? 0;
    if (!this.#isMajority(votes)) return;
    const { batch } = this.acceptor.accepted.get(slot)!;
    this.#learn({ slot, batch });
    this.outbox.sendToPeers({ kind: "chosen", slot, batch });
  }

  #learn(entry: Entry): void {
    this.#leadership?.close(entry.slot);
    this.log.learn(entry);
  }

  #heartbeat(round: number, open: readonly Proposal[]): Heartbeat {
    const { promised: ballot } = this.acceptor;
    return { kind: "heartbeat", ballot, round, firstUnknown: this.log.firstUnknown, open };
  }

  #handleHeartbeat(from: number, { ballot, round, firstUnknown: known, open }: Heartbeat): void {
    if (!this.#acceptsLeader(from, ballot)) return;
    this.outbox.send(from, { kind: "heard", ballot, round });
    for (const proposal of open) this.#accept(from, proposal);
    const { firstUnknown } = this.log;
    if (firstUnknown < known) this.outbox.send(from, { kind: "behind", firstUnknown });
  }

  /** Sends a lagging server the chosen entries, or the snapshot if they have been compacted. */
  #bringUpToDate(site: number, firstUnknown: number): void {
    const { snapshot } = this.log;
    if (this.#installing.has(site)) return;
    if (firstUnknown <= snapshot.slot) {
      this.#installing.add(site);
      return this.outbox.send(site, { kind: "install", snapshot });
    }
    for (const entry of this.log.entriesFrom(firstUnknown, CATCH_UP_MAX))
      this.outbox.send(site, { kind: "chosen", ...entry });
  }

  /** Installs a snapshot. A leader ignores it: Paxos phase 1 already recovered those log slots. */
  #install(snapshot: Snapshot): void {
    if (snapshot.slot < this.log.firstUnknown || this.#leadership !== null) return;
    this.log.install(snapshot);
    this.acceptor.compact(snapshot);
  }

  #readFor(site: number, id: number, freshFrom: number): void {
    this.#leadership?.read(site, id, this.log.last, freshFrom);
  }

  /** Steps down on learning of a higher ballot, with which another server may be leading. */
  #stepDown(ballot: number): void {
    if (ballot <= this.acceptor.promised) return;
    this.acceptor.promise(ballot);
    this.#follow(null);
  }

  /** @param leader the new leader's server number; null if unknown */
  #follow(leader: number | null): void {
    [this.#leader, this.#campaign, this.#leadership] = [leader, null, null];
    if (leader === null) return;
    this.#restartsTimer = true;
    // Only a timeout ends a leader's lease, since that leader may be unaware of higher ballots.
    if (leader !== this.#self) this.inLease = true;
  }

  #isMajority(count: number): boolean {
    return 2 * count > this.#servers.length;
  }
}
