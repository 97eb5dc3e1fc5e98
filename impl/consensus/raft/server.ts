/** The role logic of a Raft server: handles messages and timers, and tracks the leader. */
import { NONE } from "../../core.ts";
import { ConfirmedReads } from "../reads.ts";
import { handleAppend, handleSnapshot } from "./follower.ts";
import { Leadership } from "./leadership.ts";
import type { Log } from "./log.ts";
import { votersOf } from "./membership.ts";
import type { Options } from "./options.ts";
import { type Content, type Message, type Of } from "./values.ts";
import { Voter } from "./voter.ts";

export class Server {
  readonly #self: number;
  readonly #incarnation: number;
  readonly #log: Log;
  readonly #options: Options;
  readonly voter: Voter;
  #leadership: Leadership | null = null;
  #leader: number | null = null;
  readonly #reads = new ConfirmedReads();
  #restartsTimer = false;

  constructor(self: number, incarnation: number, log: Log, options: Options) {
    this.#self = self;
    this.#log = log;
    this.#options = options;
    this.#incarnation = incarnation;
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
      this.#follow(null);
      return this.#campaign(this.#options.preVote ? "pre-vote" : "vote");
    }

    this.#leadership.abortTransfer();
    if (!this.#leadership.takeActivity() && this.#options.checkQuorum) this.#follow(null);
    return [];
  }

  /** @param freshFrom the oldest heartbeat round recent enough for its acks to grant a lease */
  receive(from: number, message: Content, freshFrom: number): readonly Message[] {
    if (message.kind === "vote-request" && isPreVote(message)) this.#leadership?.inform(from);
    if (message.kind === "vote-request" && this.voter.isBlockedByLease(message)) return [];

    if (message.term > this.voter.term && !isPreVote(message)) {
      this.voter.enter(message.term);
      this.#follow(null);
    }

    if (message.kind === "vote-request") return this.#vote(from, message);
    if (message.kind === "append" || message.kind === "install")
      return this.#handleLeaderMessage(from, message);
    // Drop responses from earlier terms.
    return message.term < this.voter.term ? [] : this.#handle(from, message, freshFrom);
  }

  read(id: number, freshFrom: number): readonly Message[] {
    const incarnation = this.#incarnation;
    if (this.#leadership === null && this.#leader !== null)
      return [{ to: [this.#leader], term: this.voter.term, kind: "read-request", incarnation, id }];
    this.#leadership?.read({ site: this.#self, incarnation, id }, freshFrom);
    return NONE;
  }

  /** Starts a leadership transfer, and restarts the election timer, whose expiry aborts it. */
  transferLeadership(transferee: number): readonly Message[] {
    if (this.#leadership?.isTransferring !== false) return NONE;

    const messages = this.#leadership.transferLeadership(transferee);
    this.#restartsTimer ||= this.#leadership.isTransferring;
    return messages;
  }

  /**
   * Once a quorum confirms the leader, queues its own reads and sends followers their read index.
   */
  confirmReads(): readonly Message[] {
    const confirmed = this.#leadership?.takeReads() ?? NONE;
    if (confirmed.length === 0) return NONE;

    const messages: Message[] = [];
    for (const { site, ...read } of confirmed)
      if (site === this.#self) this.#reads.add(read);
      else messages.push({ to: [site], term: this.voter.term, kind: "read-index", ...read });
    return messages;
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
  resignIfRemoved(): readonly Message[] {
    if (this.#leadership?.isRemoved !== true) return NONE;

    const messages = this.#leadership.resign();
    this.#follow(null);
    return messages;
  }

  #vote(from: number, request: Of<"vote-request">): readonly Message[] {
    const { campaignType, term } = request;
    if (this.voter.grants(from, request)) {
      // Only a granted vote resets the election timer, so rejected candidates cannot delay an
      // election.
      if (campaignType !== "pre-vote") this.#restartsTimer = true;
      return [{ to: [from], term, kind: "vote", campaignType }];
    }
    return this.voter.isStale(request) ? [this.#newerTerm(from)] : [];
  }

  #handleLeaderMessage(from: number, message: Of<"append" | "install">): readonly Message[] {
    // Report the newer term to a stale leader. Otherwise this server could never rejoin: it rejects
    // that leader, and the leader's followers ignore its vote requests.
    if (message.term < this.voter.term) return [this.#newerTerm(from)];
    if (this.#leadership !== null) return [];

    this.#follow(from);
    this.#restartsTimer = true;
    return [
      message.kind === "append"
        ? handleAppend(this.#log, [from], message)
        : handleSnapshot(this.#log, [from], message),
    ];
  }

  #handle(
    from: number,
    message: Exclude<Content, Of<"vote-request" | "append" | "install">>,
    freshFrom: number,
  ): readonly Message[] {
    switch (message.kind) {
      case "vote":
        this.voter.count(from, message);
        return this.voter.hasWon ? this.#win() : [];
      case "newer-term":
        return [];
      case "appended":
      case "refused":
      case "installing":
        return this.#leadership?.handleResponse(from, message) ?? [];
      case "commit":
        if (from === this.#leader && this.#log.agreesAt(message.upTo))
          this.#log.commitTo(message.upTo.index);
        return [];
      case "timeout-now":
        return this.#leadership === null ? this.#campaign("transfer") : [];
      case "read-request":
        this.#leadership?.read({ ...message, site: from }, freshFrom);
        return [];
      case "read-index":
        if (message.incarnation === this.#incarnation) this.#reads.add(message);
        return [];
    }
  }

  #campaign(campaignType: Of<"vote">["campaignType"]): readonly Message[] {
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

  #newerTerm(site: number): Message {
    return { to: [site], term: this.voter.term, kind: "newer-term" };
  }
}

/** Whether this is a pre-vote message. Its term is hypothetical and must not be adopted. */
const isPreVote = (message: Content): boolean =>
  (message.kind === "vote-request" || message.kind === "vote") &&
  message.campaignType === "pre-vote";
