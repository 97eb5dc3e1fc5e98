import { DEFAULT_TIMING, type Timing } from "../replicated-log.ts";

/**
 * Extensions, timers and limits of a Raft server. They must be equal on all servers of a cluster.
 * Lengths count the characters or bytes of commands, and a fixed cost for each entry.
 */
export interface Options extends Timing {
  /** PreVote: a server checks that it could win before it increments its term for an election. */
  readonly preVote: boolean;
  /**
   * CheckQuorum: a leader steps down when no quorum responds, and a server with a live leader
   * ignores vote requests. Required for lease reads.
   */
  readonly checkQuorum: boolean;
  /** A new leader appends a no-op entry, so that entries of earlier terms commit promptly. */
  readonly noOp: boolean;
  /**
   * A leader replicates entries in parallel with writing them to its disk (Raft thesis, 10.2.1).
   */
  readonly syncsLater: boolean;
  /** Entries are stored with the commit index, so that a restart applies them without a leader. */
  readonly recordsCommit: boolean;
  /**
   * A leader serves reads under a lease, without messages (Raft thesis, 6.4.1). Such a read can be
   * stale if a clock exceeds `clockDrift`, as when a machine is suspended.
   */
  readonly leaseReads: boolean;
  /** The fraction by which the rate of any server's clock may differ from real time. */
  readonly clockDrift: number;
  /**
   * The milliseconds for which a leader collects more entries for a peer, which trades latency for
   * fewer messages. With 0, it sends them at the end of the turn.
   */
  readonly linger: number;
  /**
   * The maximum number of AppendEntries messages in flight to a peer. 0 disables pipelining: each
   * message waits for the response to the previous one.
   */
  readonly window: number;
  /** The length of the entries in flight to a peer at which the leader waits for a response. */
  readonly windowLengthMax: number;
  /** The maximum length of the entries in one message or record; a longer entry is alone. */
  readonly batchLengthMax: number;
  /** The length of the uncommitted entries at which a leader refuses proposals as `busy`. */
  readonly uncommittedLengthMax: number;
  /** The length of the entries that stay in memory behind a snapshot, for followers that lag. */
  readonly tailLength: number;
  /** The same, while a follower that responds needs them, as it does after a snapshot transfer. */
  readonly tailLengthMax: number;
}

const DEFAULTS: Options = {
  ...DEFAULT_TIMING,
  preVote: true,
  checkQuorum: true,
  noOp: true,
  syncsLater: true,
  recordsCommit: true,
  leaseReads: false,
  clockDrift: 0.1,
  linger: 0,
  window: 64,
  windowLengthMax: 2 ** 21,
  batchLengthMax: 2 ** 20,
  uncommittedLengthMax: 2 ** 24,
  tailLength: 2 ** 20,
  tailLengthMax: 2 ** 26,
};

/**
 * Fills in default options.
 *
 * @throws RangeError if an option is unknown or out of range, or contradicts another
 */
export const withDefaults = (options: Partial<Options>): Options => {
  const given = Object.entries(options).filter(([, value]) => value !== undefined);
  for (const [name, value] of given) {
    demand(Object.hasOwn(DEFAULTS, name), `Raft has no option ${name}`);
    const type = typeof DEFAULTS[name as keyof Options];
    demand(typeof value === type, `${name} must be a ${type}: ${value}`);
    demand(Number(value) >= 0, `${name} must be at least 0: ${value}`);
  }
  const all: Options = { ...DEFAULTS, ...Object.fromEntries(given) };
  for (const name of ["heartbeat", "windowLengthMax", "uncommittedLengthMax"] as const)
    demand(all[name] > 0, `${name} must be positive: ${all[name]}`);
  const { heartbeat, electionTimeout, clockDrift } = all;
  demand(
    heartbeat < electionTimeout && Number.isFinite(electionTimeout),
    `electionTimeout must be finite and longer than the heartbeat of ${heartbeat}: ${electionTimeout}`,
  );
  demand(clockDrift < 1, `clockDrift must be below 1: ${clockDrift}`);
  demand(all.checkQuorum || !all.leaseReads, "leaseReads needs checkQuorum");
  return all;
};

const demand = (holds: boolean, message: string): void => {
  if (!holds) throw new RangeError(message);
};
