/**
 * ZooKeeper's Fast Leader Election without I/O: the election logic of one server.
 *
 * Its owner calls `look` when the server starts, when a follower loses its leader, and when a
 * leader loses its followers, and `elapse` when the timer `election` fires. A queued notification
 * may be dropped once there is a newer one for the same server.
 */
import type { Addressed, Timer } from "../../core.ts";
import type { Quorums } from "../quorums.ts";
import { type LogEnd, NO_VOTE, type Notification, type Vote } from "./values.ts";

/** In milliseconds. */
export interface Waits {
  /** The wait for a better vote once one has a quorum, and before the first retransmission. */
  readonly finalizeWait: number;
  /** The limit of the exponential backoff between retransmissions. */
  readonly retryMax: number;
}

/** The values of ZooKeeper. */
export const DEFAULT_WAITS: Waits = { finalizeWait: 200, retryMax: 60_000 };

export interface Reaction {
  readonly messages: readonly (Addressed & Notification)[];
  readonly timers: readonly Timer[];
}

const NOTHING: Reaction = { messages: [], timers: [] };

export class Elector {
  readonly #sid: number;
  readonly #quorums: Quorums;
  readonly #waits: Waits;
  #state: Notification["state"] | "stopped" = "stopped";
  #round = 0;
  #own = NO_VOTE;
  #vote = NO_VOTE;
  /** The votes of the current election round, by sender (ZooKeeper's `recvset`). */
  readonly #receivedVotes = new Map<number, Vote>();
  /**
   * The last notification from each server that is following or leading, in any round (ZooKeeper's
   * `outofelection`).
   */
  readonly #settled = new Map<number, Notification>();
  /** Whether this server's vote has a quorum, and it only waits briefly in case of a better one. */
  #isFinal = false;
  #backoff = 0;

  constructor(sid: number, quorums: Quorums, waits = DEFAULT_WAITS) {
    this.#sid = sid;
    this.#quorums = quorums;
    this.#waits = waits;
  }

  get state(): Notification["state"] | "stopped" {
    return this.#state;
  }

  get round(): number {
    return this.#round;
  }

  /** The current vote: the proposed leader while looking, afterwards the elected one. */
  get vote(): Vote {
    return this.#vote;
  }

  get receivedVotes(): ReadonlyMap<number, Vote> {
    return this.#receivedVotes;
  }

  get settled(): ReadonlyMap<number, Notification> {
    return this.#settled;
  }

  get isFinal(): boolean {
    return this.#isFinal;
  }

  /** The elected server; null during an election. */
  get leader(): number | null {
    return this.#state === "looking" || this.#state === "stopped" ? null : this.#vote.leader;
  }

  /** Starts the next election round. */
  look(log: LogEnd): Reaction {
    this.#state = "looking";
    this.#own = this.#quorums.isVoter(this.#sid) ? { leader: this.#sid, ...log } : NO_VOTE;
    this.#backoff = this.#waits.finalizeWait;
    this.#enter(this.#round + 1);
    return this.#propose();
  }

  /**
   * Puts the epoch of the established leadership into this server's vote, as ZooKeeper's
   * `updateElectionVote` does. A leader and its follower may have left different elections, and a
   * server joins them only if their votes have the same epoch.
   */
  establish(epoch: number): void {
    this.#vote = { ...this.#vote, epoch };
  }

  elapse(): Reaction {
    if (this.#state !== "looking") return NOTHING;
    if (this.#isFinal) {
      this.#leave(this.#round, this.#vote);
      return NOTHING;
    }
    this.#backoff = Math.min(2 * this.#backoff, this.#waits.retryMax);
    return this.#propose();
  }

  receive(from: number, received: Notification): Reaction {
    if (this.#state === "stopped") return NOTHING;
    const isVoter = this.#quorums.isVoter(from);
    const isSettled = this.#state !== "looking";
    const isStale = received.state === "looking" && (isSettled || received.round < this.#round);
    const reply = isStale || !isVoter ? this.notify([from]) : NOTHING;
    if (isSettled || !isVoter || !this.#quorums.isVoter(received.vote.leader)) return reply;
    if (this.#isFinal && !this.#isBetter(received.vote)) return reply;
    this.#isFinal = false;
    if (isStale) return reply;
    if (received.state === "looking") return this.#compare(from, received);
    this.#join(from, received);
    return reply;
  }

  /** Sends this server's state and vote, for example over a connection that has just opened. */
  notify(to: readonly number[]): Reaction {
    if (this.#state === "stopped") return NOTHING;
    const state = this.#state;
    const round = this.#round;
    const vote = this.#vote;
    return { messages: [{ to, kind: "notification", state, round, vote }], timers: [] };
  }

  #compare(from: number, { round, vote }: Notification): Reaction {
    const isNew = round > this.#round;
    if (isNew) this.#enter(round);
    const isConvinced = this.#isBetter(vote);
    if (isConvinced) this.#vote = vote;
    this.#receivedVotes.set(from, vote);
    if (isNew || isConvinced) return this.#propose();
    this.#count();
    return this.#isFinal ? { messages: [], timers: [this.#timer()] } : NOTHING;
  }

  /** Joins an existing leader if a quorum follows it and it reports that it is leading. */
  #join(from: number, received: Notification): void {
    const { round, vote } = received;
    if (round === this.#round) {
      this.#receivedVotes.set(from, vote);
      if (this.#hasQuorum(vote) && this.#isLeading(received)) return this.#leave(round, vote);
    }
    this.#settled.set(from, received);
    const followers = [...this.#settled].filter(
      ([, other]) => other.vote.leader === vote.leader && other.vote.epoch === vote.epoch,
    );
    const isQuorum = this.#quorums.isQuorum(followers.map(([sid]) => sid));
    if (isQuorum && this.#isLeading(received)) this.#leave(round, vote);
  }

  #isLeading({ round, vote: { leader } }: Notification): boolean {
    return leader === this.#sid
      ? round === this.#round
      : this.#settled.get(leader)?.state === "leading";
  }

  #enter(round: number): void {
    this.#round = round;
    this.#vote = this.#own;
    this.#receivedVotes.clear();
  }

  #leave(round: number, vote: Vote): void {
    const learning = this.#quorums.isVoter(this.#sid) ? "following" : "observing";
    this.#state = vote.leader === this.#sid ? "leading" : learning;
    this.#round = round;
    this.#vote = vote;
    this.#isFinal = false;
    this.#receivedVotes.clear();
    this.#settled.clear();
  }

  #propose(): Reaction {
    if (this.#quorums.isVoter(this.#sid)) this.#receivedVotes.set(this.#sid, this.#vote);
    this.#count();
    const { messages } = this.notify(this.#quorums.voters.filter((sid) => sid !== this.#sid));
    return { messages, timers: [this.#timer()] };
  }

  #timer(): Timer {
    const wait = this.#isFinal ? this.#waits.finalizeWait : this.#backoff;
    return { name: "election", after: [wait, wait] };
  }

  #count(): void {
    this.#isFinal = this.#hasQuorum(this.#vote);
  }

  #hasQuorum(vote: Vote): boolean {
    const voters = [...this.#receivedVotes].filter(([, other]) => !differ(vote, other));
    return this.#quorums.isQuorum(voters.map(([sid]) => sid));
  }

  #isBetter(vote: Vote): boolean {
    const field = differ(vote, this.#vote);
    const isGreater = field !== undefined && vote[field] > this.#vote[field];
    return isGreater && this.#quorums.mayLead(vote.leader);
  }
}

/** Returns the most significant field in which two votes differ: epoch, zxid, then leader id. */
const differ = (one: Vote, other: Vote) =>
  (["epoch", "zxid", "leader"] as const).find((field) => one[field] !== other[field]);
