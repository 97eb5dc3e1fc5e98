/** The role logic of a Raft server: handles messages and timers, and tracks the leader. */
import { ConfirmedReads } from "../reads.ts";
import { handleAppend, handleSnapshot } from "./follower.ts";
import { Leadership } from "./leadership.ts";
import type { Log } from "./log.ts";
import { votersOf } from "./membership.ts";
import type { Options } from "./options.ts";
import {
  type Append,
  type Content,
  type Install,
  type Message,
  type Termed,
  type VoteRequest,
} from "./values.ts";
import { Voter } from "./voter.ts";

export class Server {
  readonly #self: number;
  readonly #log: Log;
  readonly #options: Options;
  readonly voter: Voter;
  #leadership: Leadership | null = null;
  #leader: number | null = null;
  readonly #reads = new ConfirmedReads();
  #restartsTimer = false;

  constructor(self: number, log: Log, options: Options) {
    [this.#self, this.#log, this.#options] = [self, log, options];
    this.voter = new Voter(self, log, options);
  }

  get leader(): number | null {
    return this.#leader;
  }

  /** The leader-only state; null if this server is not the leader. */
  get leadership(): Leadership | null {
    return this.#leadership;
  }

  electionTimeout(): readonly Message[] {
    this.#restartsTimer = true;
    if (this.#leadership === null) {
      this.voter.inLease = false;
      return this.#campaign(this.#options.preVote ? "pre-vote" : "vote");
    }
    this.#leadership.abortTransfer();
    if (this.#options.checkQuorum && !this.#leadership.takeActivity()) this.#follow(null);
    return [];
  }

  receive(from: number, message: Message): readonly Message[] {
    if (message.kind === "vote-request" && this.voter.isBlockedByLease(message)) return [];
    if (message.term > this.voter.term && !isPreVote(message)) {
      this.voter.enter(message.term);
      this.#follow(null);
    }
    if (message.kind === "vote-request") return this.#vote(from, message);
    if (message.kind === "append" || message.kind === "install")
      return this.#handleLeaderMessage(from, message);
    // Drop responses from earlier terms.
    return message.term < this.voter.term ? [] : this.#handle(from, message);
  }

  read(id: number, freshFrom: number): readonly Message[] {
    if (this.#leadership === null && this.#leader !== null)
      return [this.#to(this.#leader, { kind: "read-request", id })];
    this.#leadership?.read(this.#self, id, freshFrom);
    return [];
  }

  /**
   * Once a quorum confirms the leader, queues its own reads and sends followers their read index.
   */
  confirmReads(): readonly Message[] {
    const confirmed = this.#leadership?.takeReads() ?? [];
    for (const read of confirmed) if (read.site === this.#self) this.#reads.add(read);
    return confirmed
      .filter(({ site }) => site !== this.#self)
      .map(({ site, id, index }) => this.#to(site, { kind: "read-index", id, index }));
  }

  /** Removes and returns the ids of quorum-confirmed reads whose read index has been committed. */
  takeReads(): readonly number[] {
    return this.#reads.takeReady(this.#log.commit);
  }

  takeTimer(): boolean {
    const restartsTimer = this.#restartsTimer;
    this.#restartsTimer = false;
    return restartsTimer;
  }

  /**
   * Steps down once the membership change that removes this leader commits (Raft thesis, 4.2.2).
   */
  resignIfRemoved(): void {
    if (this.#leadership?.isRemoved) this.#follow(null);
  }

  #vote(from: number, request: VoteRequest & Termed): readonly Message[] {
    const { campaignType, term } = request;
    if (this.voter.grants(from, request)) {
      // Only a granted vote resets the election timer, so rejected candidates cannot delay an
      // election.
      if (campaignType !== "pre-vote") this.#restartsTimer = true;
      return [{ to: [from], term, kind: "vote", campaignType }];
    }
    return this.voter.isStale(request) ? [this.#to(from, { kind: "newer-term" })] : [];
  }

  #handleLeaderMessage(from: number, message: (Append | Install) & Termed): readonly Message[] {
    // Report the newer term to a stale leader. Otherwise this server could never rejoin: it rejects
    // that leader, and the leader's followers ignore its vote requests.
    if (message.term < this.voter.term) return [this.#to(from, { kind: "newer-term" })];
    if (this.#leadership !== null) return [];
    this.#follow(from);
    this.#restartsTimer = true;
    const response =
      message.kind === "append"
        ? handleAppend(this.#log, message)
        : handleSnapshot(this.#log, message);
    return [this.#to(from, response)];
  }

  #handle(
    from: number,
    message: Exclude<Message, VoteRequest | Append | Install>,
  ): readonly Message[] {
    switch (message.kind) {
      case "vote":
        this.voter.count(from, message);
        return this.voter.hasWon ? this.#win() : [];
      case "newer-term":
        return [];
      case "appended":
      case "refused":
        return this.#leadership?.handleResponse(from, message) ?? [];
      case "timeout-now":
        return this.#leadership === null ? this.#campaign("transfer") : [];
      case "read-request":
        this.#leadership?.read(from, message.id, Infinity);
        return [];
      case "read-index":
        this.#reads.add(message);
        return [];
    }
  }

  #campaign(campaignType: VoteRequest["campaignType"]): readonly Message[] {
    if (!this.voter.mayCampaign) return [];
    this.#follow(null);
    this.#restartsTimer = true;
    const request = this.voter.campaign(campaignType);
    if (this.voter.hasWon) return this.#win();
    const to = votersOf(this.#log.membership).filter((site) => site !== this.#self);
    return [{ to, ...request }];
  }

  #win(): readonly Message[] {
    if (this.voter.phase === "pre-candidate") return this.#campaign("vote");
    this.#follow(this.#self);
    this.#restartsTimer = true;
    this.#leadership = new Leadership(this.#self, this.voter.term, this.#log, this.#options);
    this.#leadership.open();
    return [];
  }

  /** @param leader the leader of the current term; null if unknown */
  #follow(leader: number | null): void {
    this.voter.withdraw();
    // On a follower only a timeout ends the lease, since its holder may be unaware of newer terms.
    // A leader gives up its own lease when it steps down.
    if (this.#leadership !== null) this.voter.inLease = false;
    if (leader !== null) this.voter.inLease = true;
    this.#leader = leader;
    this.#leadership = null;
  }

  #to(site: number, content: Content): Message {
    return { to: [site], term: this.voter.term, ...content };
  }
}

/** Whether this is a pre-vote message. Its term is hypothetical and must not be adopted. */
const isPreVote = (message: Message): boolean =>
  (message.kind === "vote-request" || message.kind === "vote") &&
  message.campaignType === "pre-vote";
