/**
 * Two-phase commit without I/O: the coordinator and a participant of one transaction, as in section
 * 7.4 of Bernstein, Hadzilacos & Goodman, "Concurrency Control and Recovery in Database Systems"
 * (1987).
 *
 * Each method takes one input and returns the records to log and the messages to send. The host
 * provides timers and the disk. Unexpected inputs (duplicate, stale, or from an unknown site) are
 * ignored.
 *
 * Sites are numbered: 0 is the coordinator, 1 to n are the participants.
 */
import { Schema as S } from "../../codec.ts";
import type { Addressed } from "../../core.ts";
import { NOTHING, type Step, send } from "../../step.ts";

export const Kind = S.Literal("prepare", "yes", "no", "commit", "abort", "ack");
export type Kind = typeof Kind.Type;

export interface Message extends Addressed {
  readonly kind: Kind;
}

const COORDINATOR: readonly number[] = [0];
const ACKNOWLEDGED: Step<Message> = send({ to: COORDINATOR, kind: "ack" });

/** A set of participants, with a constant-time check that it contains all of them. */
class ParticipantSet {
  readonly #seen: Uint8Array;
  #missing: number;

  constructor(sites: number) {
    this.#seen = new Uint8Array(sites + 1);
    this.#missing = sites;
  }

  isParticipant(site: number): boolean {
    return site > 0 && this.#seen[site] !== undefined;
  }

  has(site: number): boolean {
    return this.#seen[site] === 1;
  }

  add(site: number): void {
    if (!this.isParticipant(site) || this.#seen[site] === 1) return;
    this.#seen[site] = 1;
    this.#missing--;
  }

  get isComplete(): boolean {
    return this.#missing === 0;
  }

  members(): readonly number[] {
    return [...this.#seen.keys()].filter((site) => this.#seen[site] === 1);
  }
}

export const LogRecord = S.Literal("begin", "asked", "yes", "no", "commit", "abort");
export type LogRecord = typeof LogRecord.Type;

export type CoordinatorRecord = Exclude<LogRecord, "asked" | "yes" | "no">;

type CoordinatorPhase = "idle" | "collecting" | "committed" | "aborted";

const COORDINATOR_PHASE_AFTER: Readonly<Record<CoordinatorRecord, CoordinatorPhase>> = {
  begin: "collecting",
  commit: "committed",
  abort: "aborted",
};

const REPEATED = { collecting: "prepare", committed: "commit", aborted: "abort" } as const;

export class Coordinator {
  #phase: CoordinatorPhase = "idle";
  readonly #participants: readonly number[];
  readonly #yes: ParticipantSet;
  readonly #acks: ParticipantSet;

  constructor(participants: number) {
    this.#participants = Array.from({ length: participants }, (_, index) => index + 1);
    this.#yes = new ParticipantSet(participants);
    this.#acks = new ParticipantSet(participants);
  }

  /**
   * Recovers the coordinator from its log. If it was collecting votes, those are lost: the host
   * re-arms the vote timer, and the transaction aborts when it expires.
   */
  static recover(participants: number, log: Iterable<CoordinatorRecord>): Coordinator {
    const coordinator = new Coordinator(participants);
    for (const record of log) coordinator.#phase = COORDINATOR_PHASE_AFTER[record];
    return coordinator;
  }

  get phase(): CoordinatorPhase {
    return this.#phase;
  }

  get yes(): readonly number[] {
    return this.#yes.members();
  }

  get acknowledged(): readonly number[] {
    return this.#acks.members();
  }

  /** Whether all participants have acknowledged the decision, so that the log can be deleted. */
  get isForgettable(): boolean {
    return this.#acks.isComplete;
  }

  /** Two-phase commit, step 1: sends a vote request to all participants. */
  begin(): Step<Message, CoordinatorRecord> {
    return this.#phase === "idle" ? this.#enter("begin", "prepare") : NOTHING;
  }

  /** Two-phase commit, timeout action of step 3: a missing vote counts as a no. */
  voteTimeout(): Step<Message, CoordinatorRecord> {
    return this.#phase === "collecting" ? this.#enter("abort", "abort") : NOTHING;
  }

  /** Repeats the vote request or the decision to those that have not responded. */
  retry(): Step<Message> {
    if (this.#phase === "idle") return NOTHING;

    const responded = this.#phase === "collecting" ? this.#yes : this.#acks;
    const to = this.#participants.filter((site) => !responded.has(site));
    return send({ to, kind: REPEATED[this.#phase] });
  }

  receive(from: number, kind: Kind): Step<Message, CoordinatorRecord> {
    if (!this.#acks.isParticipant(from)) return NOTHING;
    if (kind === "ack") this.#acks.add(from);
    return this.#phase === "collecting" ? this.#count(from, kind) : NOTHING;
  }

  /** Two-phase commit, step 3: commits if all vote yes, and aborts on the first no. */
  #count(from: number, kind: Kind): Step<Message, CoordinatorRecord> {
    if (kind === "no") return this.#enter("abort", "abort");
    if (kind !== "yes") return NOTHING;

    this.#yes.add(from);
    // A majority is not enough: a participant that has not voted yes may have aborted already.
    return this.#yes.isComplete ? this.#enter("commit", "commit") : NOTHING;
  }

  #enter(record: CoordinatorRecord, kind: Kind): Step<Message, CoordinatorRecord> {
    this.#phase = COORDINATOR_PHASE_AFTER[record];
    // The host syncs the record before it sends, so a restart cannot undo an announced decision.
    return { records: [record], messages: [{ to: this.#participants, kind }] };
  }
}

type ParticipantRecord = Exclude<LogRecord, "begin">;
type ParticipantPhase = "working" | "asked" | "uncertain" | "committed" | "aborted";

export class Participant {
  #phase: ParticipantPhase = "working";
  #vote: boolean | null = null;
  readonly #acknowledgesRepeats: boolean;

  /** @param acknowledgesRepeats whether a repeated commit is acknowledged again */
  constructor(acknowledgesRepeats = true) {
    this.#acknowledgesRepeats = acknowledgesRepeats;
  }

  /**
   * Recovers from the log. A participant that logged a yes vote but no decision stays uncertain.
   */
  static recover(log: Iterable<ParticipantRecord>, acknowledgesRepeats = true): Participant {
    const participant = new Participant(acknowledgesRepeats);
    for (const record of log) participant.#apply(record);
    return participant;
  }

  get phase(): ParticipantPhase {
    return this.#phase;
  }

  get vote(): boolean | null {
    return this.#vote;
  }

  /**
   * Two-phase commit, timeout action of step 2: aborts if no vote request has arrived. After voting
   * yes, a participant must not decide unilaterally.
   */
  prepareTimeout(): Step<Message, ParticipantRecord> {
    return this.#phase === "working" ? this.#enter("abort", null) : NOTHING;
  }

  /** Two-phase commit, step 2: casts the vote of the site's local transaction manager. */
  castVote(isYes: boolean): Step<Message, ParticipantRecord> {
    if (this.#phase !== "asked") return NOTHING;
    return isYes ? this.#enter("yes", "yes") : this.#enter("no", "no");
  }

  receive(from: number, kind: Kind): Step<Message, ParticipantRecord> {
    if (from !== COORDINATOR[0]) return NOTHING;
    if (kind === "prepare" && this.#phase === "working") return this.#enter("asked", null);

    // Two-phase commit, step 4: the participant adopts the coordinator's decision.
    if (kind === "commit" && this.#phase === "uncertain") return this.#enter("commit", "ack");
    if (kind === "commit" && this.#phase === "committed" && this.#acknowledgesRepeats)
      return ACKNOWLEDGED;

    // An abort can precede this node's vote if another node voted no.
    if (kind !== "abort" || this.#phase === "committed") return NOTHING;
    // Even if the abort is logged already, the coordinator still waits for the acknowledgement.
    return this.#phase === "aborted" ? ACKNOWLEDGED : this.#enter("abort", "ack");
  }

  #enter(record: ParticipantRecord, reply: Kind | null): Step<Message, ParticipantRecord> {
    this.#apply(record);
    return {
      records: [record],
      messages: reply === null ? [] : [{ to: COORDINATOR, kind: reply }],
    };
  }

  #apply(record: ParticipantRecord): void {
    if (record === "yes" || record === "no") this.#vote = record === "yes";
    this.#phase = PARTICIPANT_PHASE_AFTER[record];
  }
}

const PARTICIPANT_PHASE_AFTER: Readonly<Record<ParticipantRecord, ParticipantPhase>> = {
  asked: "asked",
  yes: "uncertain",
  no: "aborted",
  commit: "committed",
  abort: "aborted",
};
