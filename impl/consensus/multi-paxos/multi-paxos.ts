/**
 * Multi-Paxos without I/O: one server of a cluster that agrees on a log of requests. Numbers in
 * parentheses are sections of Lamport, "Paxos Made Simple" (2001).
 *
 * Each method takes one input and returns the effects for the host to perform. The host provides
 * clocks, disk, network and randomness. Unexpected inputs (duplicate, stale, or from an unknown
 * site) do not change the state.
 *
 * Any server may try any ballot. An acceptor promises each ballot only to the first server that
 * requests it, so each ballot has at most one leader.
 */
import type { Acceptor } from "./acceptor.ts";
import type { Campaign } from "./campaign.ts";
import type { Leadership } from "./leadership.ts";
import type { Log } from "./log.ts";
import { withDefaults, type Options } from "./options.ts";
import { Server } from "./server.ts";
import type { Content, DiskRecord, Effects, Request, Snapshot } from "./values.ts";

export class MultiPaxos {
  readonly #server: Server;

  /** @param servers all servers of the cluster, including this one */
  constructor(self: number, servers: readonly number[], options: Partial<Options> = {}) {
    this.#server = new Server(self, servers, withDefaults(options));
  }

  /**
   * Recovers a server from its disk records. The state machine restarts from `log.snapshot`. The
   * server relearns later chosen slots from the next leader and reapplies them; if it becomes
   * leader first, it proposes them again.
   */
  static recover(
    self: number,
    servers: readonly number[],
    records: Iterable<DiskRecord>,
    options?: Partial<Options>,
  ): MultiPaxos {
    const core = new MultiPaxos(self, servers, options);
    const { acceptor, log } = core.#server;
    for (const record of records) {
      acceptor.restore(record);
      if (record.kind === "snapshot") log.restore(record.snapshot);
    }
    // The server may have acknowledged a leader just before the crash: honour that leader's lease.
    core.#server.inLease = true;
    return core;
  }

  get phase(): "follower" | "preparing" | "leading" {
    if (this.#server.leadership !== null) return "leading";
    return this.#server.campaign === null ? "follower" : "preparing";
  }

  /** The current leader, or null if unknown. Requests must be submitted to the leader. */
  get leader(): number | null {
    return this.#server.leader;
  }

  get acceptor(): Pick<Acceptor, "promised" | "accepted"> {
    return this.#server.acceptor;
  }

  get log(): Pick<Log, "snapshot" | "chosen" | "firstUnknown"> {
    return this.#server.log;
  }

  /** The state of phase 1 (collecting promises); null unless this server is trying to lead. */
  get campaign(): Pick<Campaign, "promises" | "found"> | null {
    return this.#server.campaign;
  }

  /** The leader-only state; null if this server is not the leader. */
  get leadership(): Pick<Leadership, "next" | "open"> | null {
    return this.#server.leadership;
  }

  /** The leader's latest heartbeat round, or 0 before the first. Used for leases; see `read`. */
  get round(): number {
    return this.#server.leadership?.rounds.sent ?? 0;
  }

  /**
   * The disk records needed to recover this server. After a snapshot, the application may replace
   * the whole log file with these to reclaim space.
   */
  get records(): readonly DiskRecord[] {
    const { acceptor, log } = this.#server;
    const { snapshot } = log;
    return [
      ...(snapshot.slot > 0 ? [{ kind: "snapshot", snapshot } as const] : []),
      ...acceptor.records,
    ];
  }

  /**
   * Ends the leader's lease, so that this server may promise to another one. Call it when the
   * minimum leader timeout has passed since startup or the last `restartsTimer`.
   */
  leaseTimeout(): Effects {
    this.#server.inLease = false;
    return this.#effects();
  }

  /**
   * Call it when the longer, randomized leader timeout has passed since startup or the last
   * `restartsTimer`. A follower starts phase 1 (section 3); a leader checks that it still has a
   * quorum.
   */
  leaderTimeout(): Effects {
    this.#server.leaderTimeout();
    return this.#effects();
  }

  /**
   * Proposes client requests if this server is the leader. A leader change can lose them, so
   * clients must retry. Requests already applied are skipped: the application has their responses.
   */
  submit(requests: readonly Request[]): Effects {
    const { leadership, log } = this.#server;
    leadership?.submit(requests.filter((request) => !log.isApplied(request)));
    return this.#effects();
  }

  /**
   * Sends heartbeats and resends unacknowledged proposals. Call it more often than timers expire.
   */
  heartbeat(): Effects {
    this.#server.heartbeat();
    return this.#effects();
  }

  receive(from: number, message: Content): Effects {
    this.#server.receive(from, message);
    return this.#effects();
  }

  /**
   * Starts a linearizable read. Its id appears in the `reads` of an output once the read may be
   * served. A lost message or a leader change can drop it: retry with a new id.
   * @param freshFrom enables a lease read, which needs no messages: the first heartbeat `round`
   * that began less than the `leaseTimeout` duration ago, allowing for the worst clock drift in the
   * cluster
   */
  read(id: number, freshFrom = Infinity): Effects {
    this.#server.read(id, freshFrom);
    return this.#effects();
  }

  /**
   * Replaces all slots up to and including `slot` with a snapshot. A server that lacks one of them
   * is sent the snapshot; compact later to keep entries for slow servers.
   *
   * @param slot an applied slot: at most `log.firstUnknown - 1`
   * @param state the state machine's state after that slot
   * @throws RangeError if the slot is not applied
   */
  compact(slot: number, state: Snapshot["state"]): Effects {
    const { firstUnknown, snapshot } = this.#server.log;
    if (slot >= firstUnknown) throw new RangeError(`slot ${slot} is not applied yet`);
    if (slot > snapshot.slot) this.#server.compact(slot, state);
    return this.#effects();
  }

  /** Reports that a snapshot transfer ended or failed. Until then the receiver is sent no other. */
  snapshotSent(site: number): Effects {
    this.#server.snapshotSent(site);
    return this.#effects();
  }

  /** Drains pending messages and disk writes together, so no message is sent without its writes. */
  #effects(): Effects {
    const { acceptor, log, outbox } = this.#server;
    this.#server.flush();
    return {
      records: acceptor.takeUnwritten(),
      messages: outbox.take(),
      installed: log.takeInstalled(),
      applied: log.takeApplied(),
      reads: this.#server.takeReads(),
      restartsTimer: this.#server.takeTimer(),
    };
  }
}
