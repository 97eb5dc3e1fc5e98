/** The steps of the model `raft-open` for one line of our Raft's trace. */
import type { LogSend, LogStep } from "../../../models/language/protocol.ts";
import type { RaftView } from "../../consensus/raft/core.ts";
import type { Content, DiskRecord, Entry } from "../../consensus/raft/values.ts";
import { NONE, type Types } from "../../core.ts";
import type { TraceLine } from "../../trace.ts";
import { type Message, sendingStep, translated } from "./messages.ts";

export type Line = TraceLine<
  Types & { readonly message: Message; readonly record: DiskRecord },
  RaftView
>;

export interface Memory {
  /** The last index and the term at each asynchronous write that is not fsynced yet. */
  marks: { readonly mark: number; readonly index: number; readonly term: number }[];
  /** On a leader: the index that must be committed before it changes the membership. */
  settled: number;
}

/** What the steps need to know of the state before a line. */
type Before = Pick<RaftView, "role" | "term" | "commit" | "last">;

export class Steps {
  readonly #line: Line;
  readonly #before: Before;
  readonly #memory: Partial<Memory>;
  readonly #steps: LogStep[] = [];
  /** The sends of an election by tag, and the steps of all other sends. */
  readonly #ballots: LogSend[] = [];
  readonly #sending: LogStep[] = [];
  /** The model's phase and term after the steps so far. */
  #phase: string;
  #term: number;

  constructor(line: Line, before: Before, memory: Partial<Memory>) {
    this.#line = line;
    this.#before = before;
    this.#memory = memory;
    this.#phase = phaseOf(before);
    this.#term = before.term;
  }

  /**
   * Returns the line's steps. The state is compared at the last step that changes it, so that a
   * rejection names that rule.
   */
  all(): LogStep[] {
    const { input, view, sends = NONE } = this.#line;
    const steps = this.#steps;
    for (const { to, message } of sends) this.#send(to, message);

    if (input.kind === "message" && input.message.kind !== "forward")
      this.#receive(input.from, input.message);
    if (input.kind === "synced") this.#handleSynced(input.mark);
    this.#elect();
    if (this.#phase === "leader") this.#lead();

    const state = stateOf(view);
    const stepsDown = this.#phase !== "follower" && state.phase === "follower";
    if (!stepsDown) steps.push({ ...steps.pop(), state });

    this.#write();
    steps.push(...this.#sending);
    this.#execute();
    if (stepsDown) steps.push({ on: "StepDown", fields: { term: this.#term }, state });
    return steps;
  }

  #send(receivers: readonly number[], message: Message): void {
    if (message.kind === "forward") return;
    const translation = translated(message);
    for (const to of receivers) {
      const step = sendingStep(to, translation);
      if (step === null) this.#ballots.push({ to, ...translation });
      else this.#sending.push(step);
    }
  }

  #receive(from: number, message: Content): void {
    const { tag, fields } = translated(message);
    const { term } = message;
    const isNewer = term > this.#term && this.#line.view.term >= term && "term" in fields;
    // The term has a record of its own, so that a crash may keep it and lose what follows.
    if (isNewer) {
      this.#steps.push({ on: "StepDown", fields: { term } });
      this.#phase = "follower";
      this.#term = term;
    }

    if (!this.#isHandled(tag, message, isNewer))
      return void this.#steps.push({ on: tag, from, fields, discarded: true });

    if (term === this.#term && (tag === "AppendEntries" || tag === "InstallSnapshot"))
      this.#phase = "follower";
    const response = tag === "RequestVote" ? "Vote" : tag === "RequestPreVote" ? "PreVote" : null;
    this.#steps.push({ on: tag, from, fields, sends: response ? this.#take(response) : NONE });
  }

  /**
   * Whether the core acts on a message. It may disregard one on which the model would act, which
   * safety allows. It must have been sent all the same.
   */
  #isHandled(tag: string, { kind }: Content, isNewer: boolean): boolean {
    const { view, sends = NONE } = this.#line;
    // A live leader's followers refuse their votes.
    if (tag === "RequestVote") return isNewer || this.#ballots.length > 0;
    // The follower installs no snapshot while a piece of it is missing.
    if (tag === "InstallSnapshot") return sends[0]?.message.kind !== "installing";
    // A follower that has timed out on its leader ignores that leader's `commit`.
    return kind !== "commit" || view.commit !== this.#before.commit;
  }

  /** Adds the steps of an election. A cluster's only voter campaigns and wins without a message. */
  #elect(): void {
    const { node, view } = this.#line;
    const preVotes = this.#take("RequestPreVote");
    if (preVotes.length > 0) this.#steps.push({ on: "PreCampaign", sends: preVotes });

    const sends = this.#take("RequestVote");
    if (sends.length > 0 || (view.term > this.#term && view.votedFor === node)) {
      this.#steps.push({ on: "Campaign", sends });
      this.#phase = "candidate";
      this.#term++;
    }

    // Only a request leads to a vote, so that the model rejects any that is left.
    if (this.#ballots.length > 0) this.#steps.push({ sends: this.#ballots });

    if (view.role !== "leader" || this.#phase === "leader") return;
    this.#steps.push({ on: "Lead" });
    this.#phase = "leader";
    this.#memory.settled = this.#before.last + 1;
  }

  #take(tag: string): readonly LogSend[] {
    if (this.#ballots.length === 0) return NONE;
    const taken = this.#ballots.filter((send) => send.tag === tag);
    this.#ballots.splice(0, Infinity, ...this.#ballots.filter((send) => send.tag !== tag));
    return taken;
  }

  #lead(): void {
    const { records = NONE, later = NONE, view } = this.#line;
    const steps = this.#steps;
    let { commit } = this.#before;

    const append = (entry: Entry): void => {
      if (entry.kind !== "membership") return void steps.push({ on: "Append" });
      // A leader commits a joint configuration with its quorums, and leaves it in the same input.
      const { settled = 0 } = this.#memory;
      if (commit < settled && settled <= view.commit) {
        commit = settled;
        steps.push({ on: "Commit", fields: { index: commit } });
      }

      const { voters, outgoing } = entry.membership;
      steps.push({ on: "Reconfigure", fields: { voters, joint: outgoing.length > 0 } });
      this.#memory.settled = entry.index;
    };

    for (const entry of entriesIn(records)) {
      append(entry);
      steps.push({ on: "Sync", fields: { index: entry.index } });
    }
    for (const entry of entriesIn(later)) append(entry);
    if (view.commit > commit) steps.push({ on: "Commit", fields: { index: view.commit } });
  }

  #execute(): void {
    for (const event of this.#line.events ?? NONE) {
      if (event.kind === "answer") continue;
      const { index } = event;
      if (event.kind === "install") this.#steps.push({ on: "LoadSnapshot", fields: { index } });
      else this.#steps.push({ on: "Execute", fields: { index, command: event.commands.join() } });
    }
  }

  /**
   * Adds a `Sync` for the line's `records`, which the host fsyncs before it sends. The `later` ones
   * get theirs when the host reports their fsync.
   */
  #write(): void {
    const { records, later, mark, view } = this.#line;
    const index = records && lastIn(records, view);
    if (index !== undefined) {
      this.#steps.push({ on: "Sync", fields: { index } });
      this.#memory.marks = [];
    }

    const pending = later && lastIn(later, view);
    if (pending !== undefined && mark !== undefined)
      (this.#memory.marks ??= []).push({ mark, index: pending, term: view.term });
  }

  /**
   * Adds the `Sync` for a reported fsync, which no restart may undo. A term that began after the
   * write may not be durable yet.
   */
  #handleSynced(upTo: number): void {
    const { marks = [] } = this.#memory;
    const last = marks.splice(0, marks.findLastIndex(({ mark }) => mark <= upTo) + 1).at(-1);
    if (last === undefined) return;
    const synced = last.term === this.#term;
    this.#steps.push({ on: "Sync", fields: { index: last.index }, synced });
  }
}

const phaseOf = ({ role }: Before): string =>
  role === "leader" || role === "candidate" ? role : "follower";

export const stateOf = (view: RaftView) => {
  const { term, votedFor, last, lastTerm, commit, voters, outgoing } = view;
  return { phase: phaseOf(view), term, votedFor, last, lastTerm, commit, voters, outgoing };
};

const entriesIn = (records: readonly DiskRecord[]): readonly Entry[] =>
  records.length === 0
    ? NONE
    : records.flatMap((record) => (record.kind === "entries" ? record.entries : NONE));

/** The index up to which the log is written after these records; undefined if none is of the log. */
const lastIn = (records: readonly DiskRecord[], view: RaftView): number | undefined => {
  const last = records.findLast(({ kind }) => kind === "entries" || kind === "snapshot");
  return last?.kind === "entries" ? last.after + last.entries.length : last && view.last;
};
