/** The election state of a Raft server: its term, its vote, and the votes it has received. */
import { NONE } from "../../core.ts";
import type { Log } from "./log.ts";
import { votersOf } from "./membership.ts";
import type { Options } from "./options.ts";
import { isQuorum } from "./quorum.ts";
import { type DiskRecord, type Of } from "./values.ts";

type VoteRequest = Of<"vote-request">;

/** An election in which this server is a candidate. */
interface Campaign {
  readonly campaignType: VoteRequest["campaignType"];
  /** The election's term; in a pre-vote, the term that the election would have. */
  readonly term: number;
  readonly votes: ReadonlySet<number>;
}

export class Voter {
  readonly #self: number;
  readonly #log: Log;
  readonly #options: Options;
  #term = 0;
  #votedFor: number | null = null;
  #isWritten = true;
  #campaign: Campaign | null = null;
  /** Whether a leader may hold a lease: it made contact within the minimum election timeout. */
  inLease = false;

  constructor(self: number, log: Log, options: Options) {
    this.#self = self;
    this.#log = log;
    this.#options = options;
  }

  get term(): number {
    return this.#term;
  }

  get votedFor(): number | null {
    return this.#votedFor;
  }

  /** The record of the term and the vote. */
  get ballot(): DiskRecord {
    return { kind: "ballot", term: this.#term, votedFor: this.#votedFor };
  }

  get phase(): "follower" | "pre-candidate" | "candidate" {
    if (this.#campaign === null) return "follower";
    return this.#campaign.campaignType === "pre-vote" ? "pre-candidate" : "candidate";
  }

  /** The servers that have voted for this candidate in the current election. */
  get votes(): readonly number[] {
    return [...(this.#campaign?.votes ?? [])];
  }

  /**
   * Whether this server may be a candidate. A removed voter may, until its removal is committed
   * (Raft thesis, 4.2.2).
   */
  get mayCampaign(): boolean {
    return this.#log.openMemberships.some((membership) =>
      votersOf(membership).includes(this.#self),
    );
  }

  get hasWon(): boolean {
    const votes = this.#campaign?.votes;
    return votes !== undefined && isQuorum(this.#log.membership, (site) => votes.has(site));
  }

  enter(term: number): void {
    this.#write(term, null);
  }

  withdraw(): void {
    this.#campaign = null;
  }

  /**
   * Starts an election. A pre-vote does not increment the term, so a server that cannot win does
   * not disrupt the cluster (Raft thesis, 9.6).
   */
  campaign(campaignType: Campaign["campaignType"]): VoteRequest {
    const term = this.#term + 1;
    if (campaignType !== "pre-vote") this.#write(term, this.#self);
    this.#campaign = { campaignType, term, votes: new Set([this.#self]) };
    return { kind: "vote-request", term, campaignType, last: this.#log.last };
  }

  count(from: number, { campaignType, term }: Of<"vote">): void {
    const campaign = this.#campaign;
    if (campaign?.campaignType !== campaignType || campaign.term !== term) return;
    this.#campaign = { ...campaign, votes: new Set([...campaign.votes, from]) };
  }

  /**
   * Whether to ignore a vote request because there is a live leader. A leadership transfer
   * overrides this (Raft thesis, 4.2.3 and 9.6).
   */
  isBlockedByLease(request: VoteRequest): boolean {
    const { campaignType } = request;
    const respectsLease =
      campaignType === "pre-vote" || (campaignType === "vote" && this.#options.checkQuorum);
    return respectsLease && this.inLease && !this.isStale(request);
  }

  /** Whether a vote request was sent from an earlier term than this server's. */
  isStale({ campaignType, term }: VoteRequest): boolean {
    return (campaignType === "pre-vote" ? term - 1 : term) < this.#term;
  }

  /** Decides whether to grant a vote, and records it. A pre-vote is granted without a record. */
  grants(from: number, { campaignType, last, term }: VoteRequest): boolean {
    const ownLast = this.#log.last;
    // The election restriction: every quorum has a server with each committed entry, and that
    // server denies its vote to a candidate that lacks the entry (Raft thesis, 3.6.1).
    const isUpToDate =
      last.term > ownLast.term || (last.term === ownLast.term && last.index >= ownLast.index);
    if (campaignType === "pre-vote") return isUpToDate && term > this.#term;

    // One vote per term means at most one leader per term, since any two quorums intersect.
    const isGranted = isUpToDate && term === this.#term && (this.#votedFor ?? from) === from;
    if (isGranted && this.#votedFor === null) this.#write(term, from);
    return isGranted;
  }

  restore(record: DiskRecord): void {
    if (record.kind === "ballot") {
      this.#term = record.term;
      this.#votedFor = record.votedFor;
    }
  }

  takeUnwritten(): readonly DiskRecord[] {
    if (this.#isWritten) return NONE;
    this.#isWritten = true;
    return [this.ballot];
  }

  #write(term: number, votedFor: number | null): void {
    this.#term = term;
    this.#votedFor = votedFor;
    this.#isWritten = false;
  }
}
