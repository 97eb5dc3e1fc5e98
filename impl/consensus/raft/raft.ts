/**
 * Raft without I/O: one server of a cluster. Section numbers refer to the Raft thesis: Ongaro,
 * "Consensus: Bridging Theory and Practice" (2014).
 *
 * Each method takes one input and returns the effects for the host to perform. The host provides
 * clocks, disk, network and randomness. Duplicate and stale inputs do not change the state.
 */
import { Log } from "./log.ts";
import type { Members } from "./membership.ts";
import { withDefaults, type Options } from "./options.ts";
import { Server } from "./server.ts";
import type { Command, DiskRecord, Effects, Message, Position } from "./values.ts";
import type { Voter } from "./voter.ts";

export class Raft {
  readonly #log: Log;
  readonly #server: Server;

  /**
   * @param voters the cluster's initial voters; empty for a server that joins later, which then
   * waits to be contacted by the leader
   */
  constructor(self: number, voters: readonly number[], options: Partial<Options> = {}) {
    this.#log = new Log({ voters, outgoing: [], learners: [] });
    this.#server = new Server(self, this.#log, withDefaults(options));
  }

  /**
   * Recovers a server from its disk records. It reapplies its log, starting from the snapshot. A
   * server that has lost its disk must rejoin as a new server, with a new id.
   */
  static recover(
    self: number,
    voters: readonly number[],
    records: Iterable<DiskRecord>,
    options?: Partial<Options>,
  ): Raft {
    const raft = new Raft(self, voters, options);
    const { voter } = raft.#server;
    for (const record of records) {
      voter.restore(record);
      raft.#log.restore(record);
    }
    // The server may have acknowledged a leader just before the crash: honour that leader's lease.
    voter.inLease = voter.term > 0;
    return raft;
  }

  get phase(): "leader" | Voter["phase"] {
    return this.#server.leadership === null ? this.#server.voter.phase : "leader";
  }

  get term(): number {
    return this.#server.voter.term;
  }

  get votedFor(): number | null {
    return this.#server.voter.votedFor;
  }

  /** The servers that have voted for this candidate in the current election. */
  get votes(): readonly number[] {
    return this.#server.voter.votes;
  }

  /** The leader of the current term, or null if unknown. Proposals must be made on the leader. */
  get leader(): number | null {
    return this.#server.leader;
  }

  get log(): Pick<Log, "snapshot" | "entries" | "last" | "synced" | "commit" | "membership"> {
    return this.#log;
  }

  /** The other cluster members if this server is the leader; otherwise empty. */
  get peers(): readonly number[] {
    return this.#server.leadership?.peers ?? [];
  }

  /** Returns a peer's match index and next index; null if this server is not the leader. */
  progressOf(peer: number): { readonly match: number; readonly next: number } | null {
    return this.#server.leadership?.progressOf(peer) ?? null;
  }

  /** The leader's latest heartbeat round, from 1; 0 on other servers. For leases; see `read`. */
  get round(): number {
    return this.#server.leadership?.round ?? 0;
  }

  /**
   * Ends the leader's lease, so that this server may vote for another one. Call it when the minimum
   * election timeout has passed since startup or the last `restartsTimer`.
   */
  leaseTimeout(): Effects {
    if (this.#server.leadership === null) this.#server.voter.inLease = false;
    return this.#effects();
  }

  /**
   * Call it when the longer, randomized election timeout has passed since startup or the last
   * `restartsTimer`. A follower starts an election; a leader checks that it still has a quorum.
   */
  electionTimeout(): Effects {
    return this.#effects(this.#server.electionTimeout());
  }

  receive(from: number, message: Message): Effects {
    return this.#effects(this.#server.receive(from, message));
  }

  /**
   * Appends a command to the leader's log; the new entry is in the output's records. The proposal
   * is dropped if this server is not the leader or is transferring leadership.
   */
  propose(command: Command): Effects {
    this.#server.leadership?.propose(command);
    return this.#effects();
  }

  /**
   * Proposes a membership change (Raft thesis, chapter 4). It can be dropped like any proposal, and
   * also while another change is in progress or before the leader has committed an entry of its
   * term. Add new servers as learners until they have caught up.
   *
   * @throws RangeError if there are no voters
   */
  changeMembers(members: Members): Effects {
    if (members.voters.length === 0) throw new RangeError("a cluster needs at least one voter");
    this.#server.leadership?.changeMembers(members);
    return this.#effects();
  }

  /** The followers to which `replicate` has something to send. Delaying that call batches more. */
  get peersToReplicate(): readonly number[] {
    const { leadership } = this.#server;
    return this.peers.filter((peer) => leadership?.needsAppend(peer));
  }

  /** Sends a peer its pending entries, or an empty AppendEntries if there are none. */
  replicate(peer: number): Effects {
    return this.#effects(this.#server.leadership?.replicate(peer));
  }

  /** Sends heartbeats (empty AppendEntries). The responses reveal lost messages. */
  heartbeat(peers: readonly number[] = this.peers): Effects {
    return this.#effects(this.#server.leadership?.heartbeat(peers));
  }

  /** Reports that a snapshot transfer ended or failed. Until then the peer is sent no entries. */
  snapshotSent(peer: number): Effects {
    this.#server.leadership?.progressOf(peer).probe();
    return this.#effects();
  }

  /**
   * Starts a linearizable read by ReadIndex (Raft thesis, 6.4). Its id appears in the `reads` of an
   * output once the read may be served. A lost message or a leader change can drop it: retry with a
   * new id.
   *
   * @param freshFrom enables a lease read, which needs no messages: the first `round` that began
   * less than the `leaseTimeout` duration ago, allowing for the worst clock drift in the cluster
   */
  read(id: number, freshFrom = Infinity): Effects {
    return this.#effects(this.#server.read(id, freshFrom));
  }

  /** Reports that the log entries written asynchronously (`later`) are fsynced up to this one. */
  synced(last: Position): Effects {
    this.#log.sync(last);
    this.#server.leadership?.commit();
    return this.#effects();
  }

  /**
   * Transfers leadership to another voter (Raft thesis, 3.10). The transfer is aborted if the
   * transferee is not elected by the next election timeout.
   */
  transferLeadership(transferee: number): Effects {
    return this.#effects(this.#server.leadership?.transferLeadership(transferee));
  }

  /**
   * Replaces all entries up to and including `index` with a snapshot (Raft thesis, chapter 5). A
   * peer that lacks one of them is sent the snapshot; compact later to keep entries for slow peers.
   *
   * @param state the state machine's state after applying that entry
   * @throws RangeError if the entry is not committed
   */
  compact(index: number, state: Command): Effects {
    if (index > this.#log.commit) throw new RangeError(`entry ${index} is not committed yet`);
    if (index > this.#log.snapshot.index) this.#log.compact(index, state);
    return this.#effects();
  }

  /** Drains pending messages and disk writes together, so no message is sent without its writes. */
  #effects(messages: readonly Message[] = []): Effects {
    const responses = this.#server.confirmReads();
    this.#server.resignIfRemoved();
    return {
      records: [...this.#server.voter.takeUnwritten(), ...this.#log.takeUnwritten()],
      messages: [...messages, ...responses],
      later: this.#log.takeLater(),
      installed: this.#log.takeInstalled(),
      committed: this.#log.takeCommitted(),
      reads: this.#server.takeReads(),
      restartsTimer: this.#server.takeTimer(),
    };
  }
}
