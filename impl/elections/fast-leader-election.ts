/**
 * ZooKeeper's Fast Leader Election without I/O: the election logic of one server.
 *
 * The host calls `look` when the server starts, when a follower loses its leader, and when a leader
 * loses its followers. While the server is looking, the host calls `elapse` whenever nothing has
 * been received for `timeout_ms`. The host may drop a queued notification once there is a newer one
 * for the same server.
 */
import { type Addressed, NOTHING, type Step, send } from "../step.ts";
import type { Quorums } from "./quorums.ts";

/** The bounds of the exponential backoff while waiting for another server's vote. */
const MIN_TIMEOUT_MS = 200;
const MAX_TIMEOUT_MS = 60_000;

/** The end of a server's log: the epoch of the last leader it followed, and its last zxid. */
export interface LogEnd {
  readonly epoch: number;
  readonly zxid: number;
}

export interface Vote extends LogEnd {
  readonly leader: number;
}

export interface Notification {
  readonly state: "looking" | "following" | "leading" | "observing";
  readonly round: number;
  readonly vote: Vote;
}
export type Message = Addressed & Notification;

/** The empty vote, which a non-voting server holds until it receives a vote for some server. */
export const NO_VOTE: Vote = { leader: -1, epoch: -1, zxid: -1 };

export class Elector {
  readonly #sid: number;
  readonly #quorums: Quorums;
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
  #timeout_ms = MIN_TIMEOUT_MS;

  constructor(sid: number, quorums: Quorums) {
    this.#sid = sid;
    this.#quorums = quorums;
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

  get timeout_ms(): number {
    return this.#isFinal ? MIN_TIMEOUT_MS : this.#timeout_ms;
  }

  /** Starts the next election round. */
  look(log: LogEnd): Step<Message> {
    this.#state = "looking";
    this.#own = this.#quorums.isVoter(this.#sid) ? { leader: this.#sid, ...log } : NO_VOTE;
    this.#timeout_ms = MIN_TIMEOUT_MS;
    this.#enter(this.#round + 1);
    return this.#propose();
  }

  elapse(): Step<Message> {
    if (this.#state !== "looking") return NOTHING;
    if (this.#isFinal) {
      this.#leave(this.#round, this.#vote);
      return NOTHING;
    }
    this.#timeout_ms = Math.min(2 * this.#timeout_ms, MAX_TIMEOUT_MS);
    return this.#propose();
  }

  receive(from: number, received: Notification): Step<Message> {
    if (this.#state === "stopped") return NOTHING;
    const isVoter = this.#quorums.isVoter(from);
    const isSettled = this.#state !== "looking";
    const isStale = received.state === "looking" && (isSettled || received.round < this.#round);
    const reply = isStale || !isVoter ? this.#notify([from]) : NOTHING;
    if (isSettled || !isVoter || !this.#quorums.isVoter(received.vote.leader)) return reply;
    if (this.#isFinal && !this.#isBetter(received.vote)) return reply;
    this.#isFinal = false;
    if (isStale) return reply;
    if (received.state === "looking") return this.#compare(from, received);
    this.#join(from, received);
    return reply;
  }

  #compare(from: number, { round, vote }: Notification): Step<Message> {
    const isNew = round > this.#round;
    if (isNew) this.#enter(round);
    const isConvinced = this.#isBetter(vote);
    if (isConvinced) this.#vote = vote;
    this.#receivedVotes.set(from, vote);
    if (isNew || isConvinced) return this.#propose();
    this.#count();
    return NOTHING;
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

  #propose(): Step<Message> {
    if (this.#quorums.isVoter(this.#sid)) this.#receivedVotes.set(this.#sid, this.#vote);
    this.#count();
    return this.#notify(this.#quorums.voters.filter((sid) => sid !== this.#sid));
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

  #notify(to: readonly number[]): Step<Message> {
    if (this.#state === "stopped") return NOTHING;
    return send({ to, state: this.#state, round: this.#round, vote: this.#vote });
  }
}

/** Returns the most significant field in which two votes differ: epoch, zxid, then leader id. */
const differ = (one: Vote, other: Vote) =>
  (["epoch", "zxid", "leader"] as const).find((field) => one[field] !== other[field]);
