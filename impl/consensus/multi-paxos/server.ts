/**
 * The roles of a Multi-Paxos server: proposer, acceptor and learner. Numbers in parentheses are
 * sections of Lamport, "Paxos Made Simple" (2001). Unexpected inputs (duplicate, stale, or from an
 * unknown site) do not change the state.
 *
 * Any server may try any ballot. An acceptor promises each ballot only to the first server that
 * requests it, so each ballot has at most one leader.
 */
import type { Boot } from "../../core.ts";
import type { ReadMessage } from "../reads.ts";
import type { Acceptor } from "./acceptor.ts";
import { Campaign } from "./campaign.ts";
import { CatchUp } from "./catch-up.ts";
import { Leadership } from "./leadership.ts";
import { pageOf } from "./lengths.ts";
import type { Log } from "./log.ts";
import type { Options } from "./options.ts";
import type { Outbox } from "./outbox.ts";
import { Rounds } from "./rounds.ts";
import { Storage } from "./storage.ts";
import type { Entry, Message, MessageOf, MultiPaxosTypes, Proposal } from "./values.ts";

/**
 * A server ignores slots this far beyond its first unknown one, until it has caught up. That bounds
 * the gaps which a new leader fills with no-ops.
 */
const LOOKAHEAD = 2 ** 16;

export class Server {
  readonly acceptor: Acceptor;
  readonly log: Log;
  readonly #self: number;
  readonly #servers: readonly number[];
  readonly #options: Options;
  readonly #outbox: Outbox;
  readonly #storage: Storage;
  readonly #catchUp: CatchUp;
  /** During a pre-vote, the highest promised ballot of each server that would promise again. */
  #endorsements: Map<number, number> | null = null;
  #campaign: Campaign | null = null;
  #leadership: Leadership | null = null;
  #leader: number | null = null;
  /** Whether a leader may hold a lease: it made contact within the minimum leader timeout. */
  #inLease: boolean;
  #restartsTimer = true;

  constructor(boot: Boot<MultiPaxosTypes>, options: Options, outbox: Outbox) {
    this.#self = boot.self;
    this.#servers = boot.peers;
    this.#options = options;
    this.#outbox = outbox;
    this.#storage = new Storage(boot, options, outbox);
    ({ acceptor: this.acceptor, log: this.log } = this.#storage);
    this.#catchUp = new CatchUp(this.#storage, outbox, options);
    // The server may have acknowledged a leader just before a crash: honour that leader's lease.
    this.#inLease = this.acceptor.promised > 0;
  }

  get phase(): "follower" | "canvassing" | "preparing" | "leading" {
    if (this.#leadership !== null) return "leading";
    if (this.#campaign !== null) return "preparing";
    return this.#endorsements === null ? "follower" : "canvassing";
  }

  get leader(): number | null {
    return this.#leader;
  }

  /** The state of phase 1 (collecting promises); null unless this server is preparing. */
  get campaign(): Campaign | null {
    return this.#campaign;
  }

  /** The leader-only state; null if this server is not the leader. */
  get leadership(): Leadership | null {
    return this.#leadership;
  }

  /** Ends the leader's lease, so that this server may promise to another one. */
  leaseTimeout(): void {
    this.#inLease = false;
  }

  /** A follower tries to lead (section 3); a leader checks that it still has a quorum. */
  leaderTimeout(): void {
    this.#restartsTimer = true;
    if (this.#leadership === null) this.#stand();
    else if (this.#options.checkQuorum && !this.#leadership.rounds.takeActivity())
      this.#follow(null);
  }

  /** The periodic work of every server. A leader sends heartbeats, with overdue proposals. */
  heartbeat(): void {
    this.#storage.recordChosen();
    this.#catchUp.tick();
    this.#leadership?.rounds.begin();
    for (const peer of this.#outbox.peers) this.greet(peer);
    this.#leadership?.endInterval();
  }

  /** Sends a peer the leader's latest heartbeat. */
  greet(peer: number): void {
    const leadership = this.#leadership;
    if (leadership !== null)
      this.#outbox.send(peer, this.#heartbeat(leadership.rounds.sent, leadership.overdueAt(peer)));
  }

  /** Starts a heartbeat round if reads wait for one. */
  confirmReads(): void {
    const rounds = this.#leadership?.rounds;
    if (rounds?.isNeeded) this.#outbox.sendToPeers(this.#heartbeat(rounds.begin(), []));
  }

  /** Paxos phase 2a, on the leader: sends an accept request for one slot. */
  propose(entry: Entry): void {
    const proposal = { ...entry, ballot: this.acceptor.promised };
    this.#leadership?.openSlot(entry);
    this.#leadership?.unsynced.add(this.acceptor.acceptLater(proposal), entry.slot);
    this.#outbox.sendToPeers({ kind: "accept", ...proposal });
  }

  synced(mark: number): void {
    for (const slot of this.#leadership?.unsynced.takeUpTo(mark) ?? [])
      this.#countVote(this.#self, slot);
  }

  /** Replaces the slots up to an applied one with a snapshot of the state machine. */
  compact(slot: number, state: readonly string[]): void {
    if (slot <= this.log.snapshot.slot) return;
    this.#storage.compact(slot, state);
    this.#catchUp.trim();
    this.#leadership?.compact(slot);
  }

  /** Returns whether the leader timeout must begin again. */
  takeTimer(): boolean {
    const restartsTimer = this.#restartsTimer;
    this.#restartsTimer = false;
    return restartsTimer;
  }

  receive(from: number, message: Exclude<Message, ReadMessage>): void {
    const isCurrent = "ballot" in message && message.ballot === this.acceptor.promised;
    switch (message.kind) {
      case "accept":
        if (this.#acceptsLeader(from, message.ballot) && !this.#hasAccepted(message))
          this.#accept(from, message);
        return;
      case "accepted":
        if (isCurrent) this.#countVote(from, message.slot);
        return;
      case "chosen": {
        // Once a value is chosen, every proposal of a higher ballot has that value too.
        const proposal = this.acceptor.accepted.get(message.slot);
        if (proposal !== undefined && proposal.ballot >= message.ballot) this.#learn(proposal);
        return;
      }
      case "heartbeat":
        return this.#handleHeartbeat(from, message);
      case "heard":
        if (isCurrent) this.#leadership?.rounds.recordAck(from, message.round);
        return;
      case "canvass":
        return this.#endorse(from, message);
      case "endorse":
        if (message.ballot > this.acceptor.promised) this.#countEndorsement(from, message.promised);
        return;
      case "prepare":
        return this.#promise(from, message);
      case "continue":
        if (isCurrent) this.#report(from, message.first);
        return;
      case "promise":
        if (isCurrent) this.#takePromise(from, message);
        return;
      case "refused":
        return this.#stepDown(message.promised);
      case "behind":
        if (this.#leadership !== null) this.#catchUp.serve(from, message.firstUnknown);
        return;
      case "entries":
        return this.#takeEntries(from, message);
      case "piece":
        if (this.#acceptsLeader(from, message.ballot)) this.#catchUp.takePiece(from, message);
        return;
      case "received":
        if (isCurrent) this.#catchUp.acknowledge(from, message);
        return;
    }
  }

  #stand(): void {
    this.#follow(null);
    this.#inLease = false;
    const { promised } = this.acceptor;
    if (!this.#options.preVote) return this.#prepare(promised + 1);
    this.#endorsements = new Map();
    const first = this.log.firstUnknown;
    this.#outbox.sendToPeers({ kind: "canvass", ballot: promised + 1, first });
    this.#countEndorsement(this.#self, promised);
  }

  /** Favours the servers that know most, which have least to propose again. */
  #endorse(from: number, { ballot, first }: MessageOf<"canvass">): void {
    if (this.#inLease || this.#leadership !== null || first < this.log.firstUnknown) return;
    this.#outbox.send(from, { kind: "endorse", ballot, promised: this.acceptor.promised });
  }

  #countEndorsement(from: number, promised: number): void {
    const endorsements = this.#endorsements?.set(from, promised);
    if (endorsements !== undefined && this.#isMajority(endorsements.size))
      this.#prepare(Math.max(...endorsements.values()) + 1);
  }

  /** Paxos phase 1a: sends a prepare request with a new ballot. */
  #prepare(ballot: number): void {
    this.#stepDown(ballot);
    this.#campaign = new Campaign();
    const first = this.log.firstUnknown;
    this.#outbox.sendToPeers({ kind: "prepare", ballot, first });
    this.#campaign.count(this.#self, this.acceptor.acceptedFrom(first), false);
    this.#leadIfPromised(this.#campaign);
  }

  /** Paxos phase 1b: responds to a prepare request with one promise for all slots. */
  #promise(from: number, { ballot, first }: MessageOf<"prepare">): void {
    const { promised } = this.acceptor;
    if (ballot < promised) this.#outbox.send(from, { kind: "refused", promised });
    if (ballot <= promised || (this.#options.checkQuorum && this.#inLease)) return;
    this.#stepDown(ballot);
    this.#report(from, first);
  }

  /**
   * Sends a page of a promise. An acceptor cannot report compacted slots, so a candidate that lacks
   * one gets no promise. The server that knows most can always win, and then sends the snapshot.
   */
  #report(to: number, first: number): void {
    if (first <= this.log.snapshot.slot) return;
    this.#restartsTimer = true;
    const all = this.acceptor.acceptedFrom(first);
    const ballot = this.acceptor.promised;
    const accepted = pageOf(all, this.#options.batchLengthMax);
    const hasMore = accepted.length < all.length;
    this.#outbox.send(to, { kind: "promise", ballot, accepted, hasMore });
  }

  #takePromise(from: number, { ballot, accepted, hasMore }: MessageOf<"promise">): void {
    const campaign = this.#campaign;
    // Twice, since a restart sets the first unknown slot back a little.
    const end = this.log.firstUnknown + 2 * LOOKAHEAD;
    if (campaign === null || accepted.some(({ slot }) => slot > end)) return;
    const first = campaign.count(from, accepted, hasMore);
    if (first === null) return this.#leadIfPromised(campaign);
    this.#restartsTimer = true;
    this.#outbox.send(from, { kind: "continue", ballot, first });
    // Acceptors whose promise is complete get an empty page to send, which restarts their timeout.
    // Otherwise two lagging servers could preempt each other's long campaigns forever.
    for (const peer of campaign.promises)
      if (peer !== this.#self)
        this.#outbox.send(peer, { kind: "continue", ballot, first: campaign.last + 1 });
  }

  #leadIfPromised(campaign: Campaign): void {
    if (!this.#isMajority(campaign.promises.size)) return;
    const last = Math.max(campaign.last, this.log.last);
    this.#follow(this.#self);
    const rounds = new Rounds(this.#self, this.#servers);
    this.#leadership = new Leadership(last, rounds, this.#options);
    for (const entry of campaign.entries(this.log.firstUnknown, last))
      if (!this.log.chosen.has(entry.slot)) this.propose(entry);
  }

  /** Accepts the sender as leader and returns true; rejects it if a higher ballot was promised. */
  #acceptsLeader(from: number, ballot: number): boolean {
    const { promised } = this.acceptor;
    if (ballot < promised) {
      this.#outbox.send(from, { kind: "refused", promised });
      return false;
    }
    this.#stepDown(ballot);
    this.#follow(from);
    return true;
  }

  #hasAccepted({ slot, ballot }: Proposal): boolean {
    return this.acceptor.accepted.get(slot)?.ballot === ballot;
  }

  /** Paxos phase 2b: accepts a proposal. */
  #accept(from: number, proposal: Proposal): void {
    const { ballot, slot } = proposal;
    if (!this.#isNear(slot)) return;
    if (!this.#hasAccepted(proposal)) this.acceptor.accept(proposal);
    this.#outbox.send(from, { kind: "accepted", ballot, slot });
  }

  #countVote(from: number, slot: number): void {
    if (!this.#isMajority(this.#leadership?.count(slot, from) ?? 0)) return;
    this.#learn(this.#leadership!.open.get(slot)!);
    this.#outbox.sendToPeers({ kind: "chosen", ballot: this.acceptor.promised, slot });
  }

  #learn(entry: Entry): void {
    this.#leadership?.close(entry.slot);
    this.#storage.learn(entry);
  }

  /** Only a response that brings something new asks for more, so duplicates do not multiply. */
  #takeEntries(from: number, { entries, firstUnknown }: MessageOf<"entries">): void {
    const before = this.log.firstUnknown;
    for (const entry of entries) if (this.#isNear(entry.slot)) this.#learn(entry);
    if (this.log.firstUnknown > before) this.#catchUp.resume(from, firstUnknown);
  }

  #heartbeat(round: number, open: readonly Entry[]): Message {
    const { promised: ballot } = this.acceptor;
    return { kind: "heartbeat", ballot, round, firstUnknown: this.log.firstUnknown, open };
  }

  #handleHeartbeat(from: number, heartbeat: MessageOf<"heartbeat">): void {
    const { ballot, round, firstUnknown, open } = heartbeat;
    if (!this.#acceptsLeader(from, ballot)) return;
    this.#outbox.send(from, { kind: "heard", ballot, round });
    for (const entry of open) this.#accept(from, { ...entry, ballot });
    this.#catchUp.compare(from, firstUnknown);
  }

  /** Steps down on learning of a higher ballot, with which another server may be leading. */
  #stepDown(ballot: number): void {
    if (ballot <= this.acceptor.promised) return;
    this.acceptor.promise(ballot);
    this.#follow(null);
  }

  /** @param leader the new leader's server number; null if unknown */
  #follow(leader: number | null): void {
    if (leader !== this.#leader) this.#catchUp.reset();
    this.#leader = leader;
    this.#endorsements = null;
    this.#campaign = null;
    this.#leadership = null;
    if (leader === null) return;
    this.#restartsTimer = true;
    // Only a timeout ends a leader's lease, since that leader may be unaware of higher ballots.
    if (leader !== this.#self) this.#inLease = true;
  }

  #isNear(slot: number): boolean {
    return slot <= this.log.firstUnknown + LOOKAHEAD;
  }

  #isMajority(count: number): boolean {
    return 2 * count > this.#servers.length;
  }
}
