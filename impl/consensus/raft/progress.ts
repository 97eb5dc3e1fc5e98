/** A leader's view of one follower, as in etcd: match index, next index, messages in flight. */
import { SnapshotSender } from "../snapshot-transfer.ts";
import type { Snapshot } from "./values.ts";

/** The CheckQuorum intervals without a response after which a peer is considered unreachable. */
const SILENCE_MAX = 3;

interface Transfer {
  readonly snapshot: Snapshot;
  readonly sender: SnapshotSender;
}

export class Progress {
  #match = 0;
  #next: number;
  /**
   * The replication state. Probing: the leader searches for the last matching entry, one message at
   * a time. Replicating: it pipelines entries. Installing: it waits for a snapshot transfer to end.
   */
  #phase: "probing" | "replicating" | "installing" = "probing";
  /** The last log index of each AppendEntries message in flight. */
  #inFlight: number[] = [];
  #transfer: Transfer | null = null;
  readonly #window: number;
  /** The commit index and heartbeat round last sent to the peer, whether or not they arrived. */
  sentCommit = 0;
  sentRound = -1;
  /** The peer waits for the entries up to this index to be committed. */
  awaited: number;
  /** For a removed peer: the heartbeat round after which messages show its removal as committed. */
  removalRound = Infinity;
  /** The number of CheckQuorum intervals since the peer's last response. */
  #silence = 0;
  #isReachable = true;
  #ackedRound = 0;

  /** @param window the maximum number of messages in flight; 0 disables pipelining */
  constructor(next: number, window: number) {
    this.#next = next;
    this.awaited = next;
    this.#window = window;
  }

  /** Raft's matchIndex: the highest log index known to be replicated on the peer. */
  get match(): number {
    return this.#match;
  }

  /** Raft's nextIndex: the index of the next entry to send to the peer. */
  get next(): number {
    return this.#next;
  }

  /** The snapshot transfer in progress, if any. */
  get transfer(): Transfer | null {
    return this.#transfer;
  }

  get isReplicating(): boolean {
    return this.#phase === "replicating";
  }

  get isFull(): boolean {
    return this.isReplicating && this.#inFlight.length >= this.#window;
  }

  /** Whether the peer has responded since the leader's last CheckQuorum; true for a new one. */
  get isActive(): boolean {
    return this.#silence === 0;
  }

  /**
   * Whether the peer seems to be up. Only then does the leader keep entries or send it a snapshot.
   */
  get isReachable(): boolean {
    return this.#isReachable;
  }

  /** The latest heartbeat round that the peer has acknowledged. */
  get ackedRound(): number {
    return this.#ackedRound;
  }

  /** Whether replication waits for the response to a log probe. */
  get isProbeOut(): boolean {
    return this.#phase === "probing" && this.#inFlight.length > 0;
  }

  /** Begins the next CheckQuorum interval. */
  tick(): void {
    this.#transfer?.sender.retry();
    if (++this.#silence === SILENCE_MAX) this.relink(false);
  }

  /** Returns to probing when a connection opens or closes, since messages in flight are lost. */
  relink(up: boolean): void {
    this.#probe();
    this.#isReachable = up;
    this.sentRound = -1;
  }

  /** Records any response from a follower, and allows a new log probe in case the last was lost. */
  recordResponse(round: number): void {
    this.#silence = 0;
    this.#isReachable = true;
    this.#ackedRound = Math.max(this.#ackedRound, round);
    if (this.#phase === "probing") this.#inFlight = [];
  }

  /**
   * Records that an AppendEntries was sent.
   *
   * @param last the index of the message's last entry, or its prevLogIndex if it has no entries
   */
  sent(last: number): void {
    if (this.#phase === "probing") this.#inFlight = [last];
    if (this.#phase !== "replicating" || last < this.#next) return;
    this.#inFlight.push(last);
    this.#next = last + 1;
  }

  install(snapshot: Snapshot): Transfer {
    this.#phase = "installing";
    this.#next = snapshot.index + 1;
    this.#transfer = { snapshot, sender: new SnapshotSender(snapshot.index, snapshot.chunks) };
    return this.#transfer;
  }

  /** Handles a successful AppendEntries: the peer's log matches the leader's up to `index`. */
  accepted(index: number): void {
    this.#match = Math.max(this.#match, index);
    if (this.#phase === "replicating") {
      while ((this.#inFlight[0] ?? Infinity) <= this.#match) this.#inFlight.shift();
      this.#next = Math.max(this.#next, this.#match + 1);
      return;
    }

    // Ignore a stale response to an AppendEntries older than the pending log probe or snapshot.
    if (index < this.#next - 1) return;
    this.#probe();
    if (this.#window > 0) this.#phase = "replicating";
    this.#next = this.#match + 1;
  }

  /**
   * Handles a rejected AppendEntries: lowers the next index, but keeps it above the match index.
   *
   * @param index the rejected prevLogIndex
   * @param common the last index at which the two logs may match
   */
  refused(index: number, common: number): void {
    const isExpected = this.#phase === "probing" ? index === this.#next - 1 : index > this.#match;
    if (!isExpected || this.#phase === "installing") return;

    this.#probe();
    this.#next = Math.max(this.#match, Math.min(index - 1, common)) + 1;
  }

  #probe(): void {
    this.#phase = "probing";
    this.#inFlight = [];
    this.#transfer = null;
  }
}
