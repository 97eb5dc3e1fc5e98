/**
 * Raft without I/O: one server of a cluster. Section numbers refer to the Raft thesis: Ongaro,
 * "Consensus: Bridging Theory and Practice" (2014).
 *
 * Each method takes one input and returns the effects for the host to perform. The host provides
 * clocks, disk, network and randomness. Duplicate and stale inputs do not change the state.
 */
import { type Boot, type Command, NONE, type Types } from "../../core.ts";
import { foundersOf, type Founding, foundingOf } from "../../parts/founding.ts";
import type { Leadership } from "./leadership.ts";
import { Log } from "./log.ts";
import { type Members, votersOf } from "./membership.ts";
import type { Options } from "./options.ts";
import { Server } from "./server.ts";
import {
  type Content,
  type DiskRecord,
  type Effects,
  type Membership,
  type Message,
  type Position,
} from "./values.ts";
import type { Voter } from "./voter.ts";

export class Raft {
  readonly #self: number;
  readonly #founding: Founding;
  readonly #isNew: boolean;
  readonly #log: Log;
  readonly #server: Server;

  /**
   * Creates a server, or recovers it from its disk records; `start` comes next. A server that is
   * not among the founding `peers` waits to be contacted by a leader. One that has lost its disk
   * must rejoin as a new server, with a new id.
   *
   * @throws Error if the records are another server's or another cluster's, or some are missing
   */
  constructor(boot: Boot<Types & { readonly record: DiskRecord }>, options: Options) {
    const { self, peers, incarnation, records } = boot;
    this.#self = self;
    this.#founding = foundingOf(boot);
    this.#isNew = records.length === 0;

    const voters = foundersOf(peers);
    this.#log = new Log({ voters, outgoing: [], learners: [], removed: [] }, options);
    this.#log.restore(records);

    this.#server = new Server(self, incarnation, this.#log, options);
    const { voter } = this.#server;
    for (const record of records) voter.restore(record);
    // The server may have acknowledged a leader just before the crash: honour that leader's lease.
    voter.inLease = voter.term > 0;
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

  get log(): Pick<Log, "snapshot" | "entries" | "last" | "lastIndex" | "commit" | "membership"> {
    return this.#log;
  }

  /** The leader-only state; null on other servers. */
  get leadership(): Pick<
    Leadership,
    | "peers"
    | "peersToReplicate"
    | "progressOf"
    | "round"
    | "isBusy"
    | "isTransferring"
    | "mayChangeMembers"
  > | null {
    return this.#server.leadership;
  }

  /** Whether this server knows that its removal from the cluster is committed. */
  get isRemoved(): boolean {
    const isOut = ({ removed }: Membership) => removed.includes(this.#self);
    return isOut(this.#log.membership) && this.#log.openMemberships.every(isOut);
  }

  /**
   * Reapplies the snapshot and the entries that are known to be committed. A cluster's only voter
   * need not wait for anybody, and leads at once.
   */
  start(): Effects {
    const voters = this.#log.openMemberships.flatMap(votersOf);
    const isAlone = voters.every((site) => site === this.#self);
    const effects = this.#takeEffects(isAlone ? this.#server.electionTimeout() : NONE);

    const records = this.#isNew ? [this.#founding, ...effects.records] : effects.records;
    return { ...effects, records, restartsTimer: true };
  }

  /**
   * Ends the leader's lease, so that this server may vote for another one. Call it when the minimum
   * election timeout has passed since startup or the last `restartsTimer`.
   */
  leaseTimeout(): Effects {
    if (this.#server.leadership === null) this.#server.voter.inLease = false;
    return this.#takeEffects();
  }

  /**
   * Call it when the longer, randomized election timeout has passed since startup or the last
   * `restartsTimer`. A follower starts an election; a leader checks that it still has a quorum.
   */
  electionTimeout(): Effects {
    return this.#takeEffects(this.#server.electionTimeout());
  }

  /** @param freshFrom as for `read`, since the message may be a follower's read */
  receive(from: number, message: Content, freshFrom = Infinity): Effects {
    return this.#takeEffects(this.#server.receive(from, message, freshFrom));
  }

  /**
   * Appends a command to the log. It is dropped unless this server leads and is not `isBusy`.
   *
   * @param origin the server that waits for the command to be committed
   */
  propose(command: Command, origin = this.#self): Effects {
    this.#server.leadership?.propose(command, origin);
    return this.#takeEffects();
  }

  /**
   * Proposes a membership change (Raft thesis, chapter 4). It is dropped unless this server leads
   * and `mayChangeMembers`. Add new servers as learners until they have caught up.
   */
  changeMembers(members: Members): Effects {
    this.#server.leadership?.changeMembers(members);
    return this.#takeEffects();
  }

  /** Sends all peers what they lack. Delaying this call batches more. */
  flush(): Effects {
    return this.#takeEffects(this.#server.leadership?.flush());
  }

  /** Sends a peer its pending entries, or an empty AppendEntries if there are none. */
  replicate(peer: number): Effects {
    return this.#takeEffects(this.#server.leadership?.replicate(peer));
  }

  /** Sends heartbeats (empty AppendEntries). The responses reveal lost messages. */
  heartbeat(peers = this.leadership?.peers ?? NONE): Effects {
    return this.#takeEffects(this.#server.leadership?.heartbeat(peers));
  }

  /** Reports that a connection was opened or closed. The next `flush` probes the peer's log. */
  relink(peer: number, up: boolean): Effects {
    this.#server.leadership?.relink(peer, up);
    return this.#takeEffects();
  }

  /**
   * Starts a linearizable read by ReadIndex (Raft thesis, 6.4). Its id appears in the `reads` of an
   * output once the read may be served. A lost message or a leader change can drop it: call this
   * again.
   *
   * @param freshFrom enables a lease read, which needs no messages: the first `round` that began
   * less than the `leaseTimeout` duration ago, allowing for the worst clock drift in the cluster
   */
  read(id: number, freshFrom = Infinity): Effects {
    return this.#takeEffects(this.#server.read(id, freshFrom));
  }

  /** Reports that the log entries written asynchronously (`later`) are fsynced up to this one. */
  synced(last: Position): Effects {
    this.#log.sync(last);
    this.#server.leadership?.commit();
    return this.#takeEffects();
  }

  /**
   * Transfers leadership to another voter (Raft thesis, 3.10). The transfer is aborted if the
   * transferee is not elected by the next election timeout.
   */
  transferLeadership(transferee: number): Effects {
    return this.#takeEffects(this.#server.transferLeadership(transferee));
  }

  /**
   * Replaces all entries up to and including a committed `index` with a snapshot (Raft thesis,
   * chapter 5). A tail of them stays in memory; a peer that lacks older ones is sent the snapshot.
   *
   * @param chunks the state machine's state after applying that entry
   */
  compact(index: number, chunks: readonly string[]): Effects {
    if (index > this.#log.snapshot.index && index <= this.#log.commit)
      this.#log.compact(index, chunks, this.#server.leadership?.needed ?? Infinity);
    return this.#takeEffects();
  }

  /** Drains pending messages and disk writes together, so no message is sent without its writes. */
  #takeEffects(messages: readonly Message[] = NONE): Effects {
    const server = this.#server;
    const log = this.#log;
    const responses = join(server.confirmReads(), server.resignIfRemoved());
    const checkpoint = log.takeCheckpoint();

    return {
      records: join(server.voter.takeUnwritten(), log.takeUnwritten()),
      messages: join(messages, responses),
      later: log.takeLater(),
      checkpoint:
        checkpoint === null ? undefined : [this.#founding, server.voter.ballot, ...checkpoint],
      installed: log.takeInstalled(),
      committed: log.takeCommitted(),
      reads: server.takeReads(),
      restartsTimer: server.takeTimer(),
    };
  }
}

/** Concatenates two lists, without a copy if one is empty. */
const join = <Item>(first: readonly Item[], second: readonly Item[]): readonly Item[] => {
  if (second.length === 0) return first;
  return first.length === 0 ? second : [...first, ...second];
};
