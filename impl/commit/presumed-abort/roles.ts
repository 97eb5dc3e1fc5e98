/**
 * Presumed abort without I/O: two-phase commit with recovery and cooperative termination, as in
 * section 7.4 of Bernstein, Hadzilacos & Goodman, "Concurrency Control and Recovery in Database
 * Systems" (1987), and with the presumption of Mohan, Lindsay & Obermarck (1986).
 *
 * Each method takes one input and returns the records to log and the messages to send. After a
 * crash the host recovers the node from its log and calls `wake`. Unexpected inputs (duplicate,
 * stale, or from an unknown site) are ignored.
 *
 * Sites are numbered: 0 is the coordinator, 1 to n are the participants.
 */
import { Schema as S } from "../../codec.ts";
import type { Addressed } from "../../core.ts";
import { NOTHING, type Step, send } from "../../step.ts";

export const Kind = S.Literal("prepare", "yes", "no", "commit", "abort", "ack", "inquiry");
export type Kind = typeof Kind.Type;

export interface Message extends Addressed {
  readonly kind: Kind;
}

export const COORDINATOR = 0;

const reply = (to: number, kind: Kind): Step<Message> => send({ to: [to], kind });

/**
 * A coordinator log record. After `end` no participant needs the decision, so the transaction's log
 * can be deleted.
 */
export const CoordinatorRecord = S.Literal("commit", "end");
export type CoordinatorRecord = typeof CoordinatorRecord.Type;

export class Coordinator {
  readonly #participants: readonly number[];
  #phase: "idle" | "collecting" | "committed" | "aborted" | "forgotten" = "idle";
  /** Participants whose vote, or after a commit whose acknowledgement, is still outstanding. */
  readonly #missing: Set<number>;

  constructor(participants: number) {
    this.#participants = Array.from({ length: participants }, (_, index) => index + 1);
    this.#missing = new Set(this.#participants);
  }

  /** Recovers from the log. Without a commit record, the coordinator presumes abort. */
  static recover(participants: number, log: readonly CoordinatorRecord[]): Coordinator {
    const coordinator = new Coordinator(participants);
    coordinator.#phase = log.at(-1) === "commit" ? "committed" : "forgotten";
    return coordinator;
  }

  get phase(): string {
    return this.#phase;
  }

  /** Participants that have voted yes or, after a commit decision, have acknowledged it. */
  get responded(): readonly number[] {
    return this.#participants.filter((site) => !this.#missing.has(site));
  }

  /** Resends a logged commit, which may not have reached every participant. Call after recovery. */
  wake(): Step<Message> {
    return this.#phase === "committed" ? this.#broadcast("commit") : NOTHING;
  }

  begin(): Step<Message, CoordinatorRecord> {
    if (this.#phase !== "idle") return NOTHING;
    this.#phase = "collecting";
    return this.#broadcast("prepare");
  }

  /** Repeats the vote request or the commit to those that have not responded. */
  retry(): Step<Message> {
    const to = [...this.#missing];
    if (this.#phase === "collecting") return send({ to, kind: "prepare" });
    return this.#phase === "committed" ? send({ to, kind: "commit" }) : NOTHING;
  }

  voteTimeout(): Step<Message, CoordinatorRecord> {
    return this.#phase === "collecting" ? this.#giveUp() : NOTHING;
  }

  receive(from: number, kind: Kind): Step<Message, CoordinatorRecord> {
    if (!(from >= 1 && from <= this.#participants.length)) return NOTHING;
    if (kind === "inquiry") return this.#handleInquiry(from);
    if (kind === "ack" && this.#phase === "committed") return this.#acknowledge(from);
    if (this.#phase !== "collecting") return NOTHING;
    if (kind === "no") return this.#giveUp();
    return kind === "yes" ? this.#count(from) : NOTHING;
  }

  #count(from: number): Step<Message, CoordinatorRecord> {
    this.#missing.delete(from);
    if (this.#missing.size > 0) return NOTHING;
    this.#settle("committed");
    return { ...this.#broadcast("commit"), records: ["commit"] };
  }

  #acknowledge(from: number): Step<Message, CoordinatorRecord> {
    this.#missing.delete(from);
    if (this.#missing.size > 0) return NOTHING;
    this.#settle("forgotten");
    return { records: ["end"], messages: [] };
  }

  /** Aborts without logging: under presumed abort, a missing record means abort. */
  #giveUp(): Step<Message, CoordinatorRecord> {
    this.#settle("aborted");
    return this.#broadcast("abort");
  }

  #handleInquiry(inquirer: number): Step<Message, CoordinatorRecord> {
    if (this.#phase === "committed") return reply(inquirer, "commit");
    const undecided = this.#phase === "idle" || this.#phase === "collecting";
    return undecided ? NOTHING : reply(inquirer, "abort");
  }

  #settle(phase: "committed" | "aborted" | "forgotten"): void {
    this.#phase = phase;
    for (const site of this.#participants) this.#missing.add(site);
  }

  #broadcast(kind: Kind): Step<Message> {
    return send({ to: this.#participants, kind });
  }
}

export const ParticipantRecord = S.Literal("yes", "commit", "abort");
export type ParticipantRecord = typeof ParticipantRecord.Type;
type ParticipantPhase = "working" | "ready" | "committed" | "aborted";

const REACHED: Readonly<Record<ParticipantRecord, ParticipantPhase>> = {
  yes: "ready",
  commit: "committed",
  abort: "aborted",
};

export class Participant {
  /** The coordinator and the other participants: the sites that may know the decision. */
  readonly #others: readonly number[];
  #phase: ParticipantPhase = "working";

  constructor(self: number, participants: number) {
    this.#others = [...Array(participants + 1).keys()].filter((site) => site !== self);
  }

  /**
   * Recovers from the log. A participant without a logged yes vote has lost its work and aborts.
   */
  static recover(self: number, participants: number, log: readonly ParticipantRecord[]) {
    const participant = new Participant(self, participants);
    participant.#phase = REACHED[log.at(-1) ?? "abort"];
    return participant;
  }

  get phase(): ParticipantPhase {
    return this.#phase;
  }

  /**
   * Cooperative termination: an uncertain participant requests the decision from all other sites.
   * Call after recovery and on each timeout.
   */
  wake(): Step<Message> {
    return this.#phase === "ready" ? send({ to: this.#others, kind: "inquiry" }) : NOTHING;
  }

  /** Aborts unilaterally, which is allowed before voting yes and needs no log record. */
  giveUp(): Step<Message, ParticipantRecord> {
    if (this.#phase === "working") this.#phase = "aborted";
    return NOTHING;
  }

  receive(from: number, kind: Kind): Step<Message, ParticipantRecord> {
    if (!this.#others.includes(from)) return NOTHING;
    if (kind === "prepare") return from === COORDINATOR ? this.#vote() : NOTHING;
    if (kind === "inquiry") return this.#handleInquiry(from);
    return kind === "commit" || kind === "abort" ? this.#learn(kind) : NOTHING;
  }

  #vote(): Step<Message, ParticipantRecord> {
    if (this.#phase === "working") return this.#enter("yes", { to: [COORDINATOR], kind: "yes" });
    return this.#phase === "aborted" ? reply(COORDINATOR, "no") : NOTHING;
  }

  /**
   * Handles a decision request. A participant that has not voted aborts, so that it can never vote
   * yes afterwards.
   */
  #handleInquiry(inquirer: number): Step<Message, ParticipantRecord> {
    if (this.#phase === "ready") return NOTHING;
    if (this.#phase === "committed") return reply(inquirer, "commit");
    this.giveUp();
    return reply(inquirer, "abort");
  }

  /** Repeated commits are acknowledged too, since the coordinator may have missed the first ack. */
  #learn(decision: "commit" | "abort"): Step<Message, ParticipantRecord> {
    if (decision === "abort") return this.#phase === "ready" ? this.#enter("abort") : this.giveUp();
    if (this.#phase === "ready") return this.#enter("commit", { to: [COORDINATOR], kind: "ack" });
    return this.#phase === "committed" ? reply(COORDINATOR, "ack") : NOTHING;
  }

  #enter(
    record: ParticipantRecord,
    ...messages: readonly Message[]
  ): Step<Message, ParticipantRecord> {
    this.#phase = REACHED[record];
    return { records: [record], messages };
  }
}
