/** A leader's view of one follower, as in etcd: match index, next index, messages in flight. */
export class Progress {
  #match = 0;
  #next: number;
  /**
   * The replication state. Probing: the leader searches for the last matching entry, one message at
   * a time. Replicating: it pipelines entries. Installing: it waits for a snapshot transfer to end.
   */
  #phase: "probing" | "replicating" | "installing" = "probing";
  /** The last log index of each AppendEntries message in flight. */
  #inFlight: readonly number[] = [];
  readonly #window: number;
  /** The commit index and heartbeat round last sent to the peer, whether or not they arrived. */
  lastSent = { commit: -1, round: 0 };
  /** Whether a follower has responded since the leader's last CheckQuorum; true for a new one. */
  isActive = true;
  #ackedRound = 0;

  /** @param window the maximum number of messages in flight; 0 disables pipelining */
  constructor(next: number, window: number) {
    this.#next = next;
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

  get isInstalling(): boolean {
    return this.#phase === "installing";
  }

  get isFull(): boolean {
    return this.#phase === "replicating" && this.#inFlight.length >= this.#window;
  }

  /** The latest heartbeat round that the peer has acknowledged. */
  get ackedRound(): number {
    return this.#ackedRound;
  }

  /** Whether replication to a follower is paused by flow control, a snapshot or a pending probe. */
  get isPaused(): boolean {
    return this.isFull || this.isInstalling || (this.#phase === "probing" && this.#isProbeOut);
  }

  get #isProbeOut(): boolean {
    return this.#inFlight.length > 0;
  }

  /** Records any response from a follower, and allows a new log probe in case the last was lost. */
  recordResponse(round: number): void {
    this.isActive = true;
    this.#ackedRound = Math.max(this.#ackedRound, round);
    if (this.#phase === "probing") this.#inFlight = [];
  }

  /** @param last the index of the message's last entry, or its prevLogIndex if it has no entries */
  sent(last: number): void {
    if (this.#phase === "probing") this.#inFlight = [last];
    if (this.#phase !== "replicating" || last < this.#next) return;
    this.#inFlight = [...this.#inFlight, last];
    this.#next = last + 1;
  }

  sentSnapshot(index: number): void {
    this.#phase = "installing";
    this.#next = index + 1;
  }

  probe(): void {
    this.#phase = "probing";
    this.#inFlight = [];
  }

  accepted(index: number): void {
    this.#match = Math.max(this.#match, index);
    if (this.#phase === "replicating") {
      this.#inFlight = this.#inFlight.filter((last) => last > this.#match);
      this.#next = Math.max(this.#next, this.#match + 1);
      return;
    }
    // Ignore a stale response to an AppendEntries older than the pending log probe or snapshot.
    if (index < this.#next - 1) return;
    this.probe();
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
    if (!isExpected || this.isInstalling) return;
    this.probe();
    this.#next = Math.max(this.#match, Math.min(index - 1, common)) + 1;
  }
}
