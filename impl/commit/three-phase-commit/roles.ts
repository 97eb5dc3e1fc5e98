/**
 * Three-phase commit without I/O: the coordinator and a participant of one transaction, with the
 * termination protocol of Skeen, "Nonblocking Commit Protocols" (1981).
 *
 * Each method takes one input and returns the messages to send. A site replies to lower-numbered
 * sites and broadcasts to higher-numbered ones. The host may send a broadcast one message at a
 * time; a newer broadcast cancels the unsent remainder. `stopped` assumes a perfect failure
 * detector: the reported site never runs again and has no messages in flight. Nothing is logged,
 * since sites do not recover.
 *
 * Sites are numbered: 0 is the coordinator, 1 to n are the participants, in the order in which they
 * take over as backup coordinator.
 */
import { Schema as S } from "../../codec.ts";
import type { Addressed } from "../../core.ts";
import { NOTHING, type Step, send } from "../../step.ts";

export const Kind = S.Literal(
  "canCommit",
  "yes",
  "no",
  "preCommit",
  "ack",
  "commit",
  "abort",
  "moveToWaiting",
  "moveToPrepared",
  "moved",
);
export type Kind = typeof Kind.Type;

export interface Message extends Addressed {
  readonly kind: Kind;
}

export type Phase = "initial" | "waiting" | "prepared" | "committed" | "aborted";

const reply = (to: number, kind: Kind): Step<Message> => send({ to: [to], kind });
const announce = (to: readonly number[], kind: Kind): Step<Message> =>
  to.length === 0 ? NOTHING : send({ to, kind });

/** Returns the site numbers from `first` to `last`, inclusive. */
const range = (first: number, last: number): readonly number[] =>
  Array.from({ length: Math.max(0, last - first + 1) }, (_, index) => first + index);

export class Coordinator {
  readonly #participants: readonly number[];
  #phase: Phase = "initial";
  #pending = new Set<number>();

  constructor(participants: number) {
    this.#participants = range(1, participants);
  }

  get phase(): Phase {
    return this.#phase;
  }

  /** Participants that the coordinator no longer waits for in the current phase. */
  get heard(): readonly number[] {
    const isWaiting = this.#phase === "waiting" || this.#phase === "prepared";
    return isWaiting ? this.#participants.filter((site) => !this.#pending.has(site)) : [];
  }

  begin(): Step<Message> {
    return this.#phase === "initial" ? this.#enter("waiting", "canCommit") : NOTHING;
  }

  receive(from: number, kind: Kind): Step<Message> {
    if (this.#phase === "waiting" && kind === "no") return this.#enter("aborted", "abort");
    if (this.#phase === "waiting" && kind === "yes") return this.#markDone(from);
    return this.#phase === "prepared" && kind === "ack" ? this.#markDone(from) : NOTHING;
  }

  /** Whether the crash of this site would make a difference. */
  awaits(site: number): boolean {
    return this.#pending.has(site);
  }

  /** Handles a participant's crash: a missing vote aborts; a missing pre-commit ack is skipped. */
  stopped(site: number): Step<Message> {
    if (!this.#pending.has(site)) return NOTHING;
    return this.#phase === "waiting" ? this.#enter("aborted", "abort") : this.#markDone(site);
  }

  #markDone(site: number): Step<Message> {
    if (!this.#pending.delete(site) || this.#pending.size > 0) return NOTHING;
    return this.#phase === "waiting"
      ? this.#enter("prepared", "preCommit")
      : this.#enter("committed", "commit");
  }

  #enter(phase: Phase, kind: Kind): Step<Message> {
    this.#phase = phase;
    const isFinal = phase === "committed" || phase === "aborted";
    this.#pending = new Set(isFinal ? [] : this.#participants);
    return announce(this.#participants, kind);
  }
}

export class Participant {
  readonly #self: number;
  /** The higher-numbered nodes, which this participant leads if it becomes backup coordinator. */
  readonly #successors: readonly number[];
  #phase: Phase = "initial";
  #leader = 0;
  /** Nodes that have neither adopted this backup coordinator's 3PC state nor crashed. */
  #pending = new Set<number>();

  constructor(self: number, participants: number) {
    this.#self = self;
    this.#successors = range(self + 1, participants);
  }

  get phase(): Phase {
    return this.#phase;
  }

  get leader(): number {
    return this.#leader;
  }

  /** Nodes that have adopted this backup coordinator's three-phase commit state, or crashed. */
  get moved(): readonly number[] {
    return this.#isMoving ? this.#successors.filter((site) => !this.#pending.has(site)) : [];
  }

  get #isMoving(): boolean {
    return this.#leader === this.#self && !this.#decision;
  }

  get #decision(): "commit" | "abort" | null {
    if (this.#phase === "committed") return "commit";
    return this.#phase === "aborted" ? "abort" : null;
  }

  /** Aborts unilaterally, which a participant may do until it has voted. */
  refuse(): Step<Message> {
    if (this.#phase === "initial") this.#phase = "aborted";
    return NOTHING;
  }

  receive(from: number, kind: Kind): Step<Message> {
    switch (kind) {
      case "canCommit":
        return this.#vote(from);
      case "preCommit":
        if (this.#phase !== "waiting" || this.#leader !== from) return NOTHING;
        this.#phase = "prepared";
        return reply(from, "ack");
      case "commit":
      case "abort":
        return this.#decision ? NOTHING : this.#decide(kind);
      case "moveToWaiting":
        return this.#follow(from, "waiting");
      case "moveToPrepared":
        return this.#follow(from, "prepared");
      case "moved":
        return this.#isMoving ? this.#markDone(from) : NOTHING;
      case "yes":
      case "no":
      case "ack":
        return NOTHING;
    }
  }

  /** Whether the crash of this site would make a difference. */
  awaits(site: number): boolean {
    return this.#isMoving ? this.#pending.has(site) : site === this.#leader;
  }

  /**
   * Handles a crash reported by the failure detector. Participants monitor the current coordinator;
   * a backup coordinator monitors the higher-numbered sites.
   */
  stopped(site: number): Step<Message> {
    if (this.#leader === this.#self) return this.#isMoving ? this.#markDone(site) : NOTHING;
    if (site !== this.#leader) return NOTHING;
    this.refuse();
    this.#leader = site + 1;
    return this.#leader === this.#self ? this.#lead() : NOTHING;
  }

  #vote(from: number): Step<Message> {
    if (this.#phase !== "initial" || this.#leader !== from) return reply(from, "no");
    this.#phase = "waiting";
    return reply(from, "yes");
  }

  #follow(backup: number, phase: Phase): Step<Message> {
    if (this.#decision) return reply(backup, this.#decision);
    // Ignore a former coordinator that is slow or was falsely suspected.
    if (backup < this.#leader) return NOTHING;
    this.#leader = backup;
    this.#phase = phase;
    return reply(backup, "moved");
  }

  #lead(): Step<Message> {
    if (this.#decision) return announce(this.#successors, this.#decision);
    this.#pending = new Set(this.#successors);
    if (this.#pending.size === 0) return this.#conclude();
    return announce(
      this.#successors,
      this.#phase === "prepared" ? "moveToPrepared" : "moveToWaiting",
    );
  }

  #markDone(site: number): Step<Message> {
    return this.#pending.delete(site) && this.#pending.size === 0 ? this.#conclude() : NOTHING;
  }

  #conclude(): Step<Message> {
    return this.#decide(this.#phase === "prepared" ? "commit" : "abort");
  }

  #decide(decision: "commit" | "abort"): Step<Message> {
    this.#phase = decision === "commit" ? "committed" : "aborted";
    return this.#leader === this.#self ? announce(this.#successors, decision) : NOTHING;
  }
}
