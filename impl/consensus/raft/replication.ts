/** What a Raft leader sends to each peer: entries, pieces of a snapshot, or the commit index. */
import { NONE } from "../../core.ts";
import type { Reads } from "../reads.ts";
import type { Log } from "./log.ts";
import type { Options } from "./options.ts";
import type { Progress } from "./progress.ts";
import { type Entry, type Message, type Position, START } from "./values.ts";

export class Replication {
  readonly #term: number;
  readonly #log: Log;
  readonly #reads: Reads;
  readonly #options: Options;

  constructor(term: number, log: Log, reads: Reads, options: Options) {
    this.#term = term;
    this.#log = log;
    this.#reads = reads;
    this.#options = options;
  }

  /** Adds the messages that a peer needs, as far as flow control allows. */
  flush(peer: number, progress: Progress, messages: Message[]): void {
    while (this.#needsAppend(progress)) messages.push(...this.next(peer, progress));

    const upTo = this.#awaitedCommit(progress);
    if (upTo === undefined) return;
    progress.sentCommit = upTo.index;
    messages.push({ to: [peer], term: this.#term, kind: "commit", upTo });
  }

  isDue(progress: Progress): boolean {
    return this.#needsAppend(progress) || this.#awaitedCommit(progress) !== undefined;
  }

  /** Returns a peer's next entries, or pieces of the snapshot if those have been compacted. */
  next(peer: number, progress: Progress): readonly Message[] {
    const after = this.#positionAt(progress.next - 1);
    if (after === undefined || progress.transfer !== null) return this.#takePieces(peer, progress);

    const entries = this.#isFull(progress)
      ? NONE
      : this.#log.entries.batchAfter(after.index, this.#options.batchLengthMax);
    progress.sent(after.index + entries.length);
    return [this.#append(peer, progress, after, entries)];
  }

  heartbeat(peer: number, progress: Progress): Message {
    return this.#append(peer, progress, this.#positionAt(progress.next - 1) ?? START, NONE);
  }

  /** Whether a peer lacks entries or a heartbeat that confirms reads, and may be sent them now. */
  #needsAppend(progress: Progress): boolean {
    const { transfer, next, sentRound } = progress;
    if (transfer !== null) return transfer.sender.isReady;
    if (next <= this.#log.entries.base.index) return progress.isReachable;
    if (next > this.#log.lastIndex && sentRound >= this.#reads.awaited) return false;
    return !progress.isProbeOut && !this.#isFull(progress);
  }

  /**
   * Returns the last committed entry that a peer was sent, if it waits to learn of that. Other peers
   * learn it from the next AppendEntries, which saves a message for each write.
   */
  #awaitedCommit({ next, sentCommit, awaited, transfer }: Progress): Position | undefined {
    const index = Math.min(this.#log.commit, next - 1);
    const isAwaited = sentCommit < Math.min(index, awaited) && transfer === null;
    return isAwaited ? this.#positionAt(index) : undefined;
  }

  #isFull({ isFull, isReplicating, match, next }: Progress): boolean {
    const { windowLengthMax } = this.#options;
    return (
      isFull || (isReplicating && this.#log.entries.lengthOf(match, next - 1) >= windowLengthMax)
    );
  }

  /** Returns undefined if the entry has been compacted. */
  #positionAt(index: number): Position | undefined {
    const term = this.#log.termAt(index);
    return term === undefined ? undefined : { index, term };
  }

  #append(peer: number, progress: Progress, after: Position, entries: readonly Entry[]): Message {
    const { commit } = this.#log;
    const { round } = this.#reads;
    progress.sentCommit = Math.min(commit, after.index + entries.length);
    progress.sentRound = round;
    return { to: [peer], term: this.#term, kind: "append", after, entries, commit, round };
  }

  #takePieces(peer: number, progress: Progress): readonly Message[] {
    const { snapshot, sender } = progress.transfer ?? progress.install(this.#log.snapshot);
    const { term: lastTerm, membership } = snapshot;
    const header = { to: [peer], term: this.#term, round: this.#reads.round };
    return sender
      .take()
      .map((piece) => ({ ...header, kind: "install", lastTerm, membership, piece }));
  }
}
