import { Schema as S } from "@effect/schema";
import { Natural, optionsOf, Positive } from "../../codec.ts";
import { DEFAULT_TIMING } from "../replicated-log.ts";

/**
 * Extensions, timers and limits of a Raft server. They must be equal on all servers of a cluster.
 * Lengths count the characters or bytes of commands, and a fixed cost for each entry.
 */
const Options = S.Struct({
  heartbeat: Positive,
  electionTimeout: Positive,
  /** PreVote: a server checks that it could win before it increments its term for an election. */
  preVote: S.Boolean,
  /**
   * CheckQuorum: a leader steps down when no quorum responds, and a server with a live leader
   * ignores vote requests. Required for lease reads.
   */
  checkQuorum: S.Boolean,
  /** A new leader appends a no-op entry, so that entries of earlier terms commit promptly. */
  noOp: S.Boolean,
  /**
   * A leader replicates entries in parallel with writing them to its disk (Raft thesis, 10.2.1).
   */
  syncsLater: S.Boolean,
  /** Entries are stored with the commit index, so that a restart applies them without a leader. */
  recordsCommit: S.Boolean,
  /**
   * A leader serves reads under a lease, without messages (Raft thesis, 6.4.1). Such a read can be
   * stale if a clock exceeds `clockDrift`, as when a machine is suspended.
   */
  leaseReads: S.Boolean,
  /** The fraction by which the rate of any server's clock may differ from real time. */
  clockDrift: S.Number.pipe(S.nonNegative(), S.lessThan(1)),
  /**
   * The milliseconds for which a leader collects more entries for a peer, which trades latency for
   * fewer messages. With 0, it sends them at the end of the turn.
   */
  linger: Natural,
  /**
   * The maximum number of AppendEntries messages in flight to a peer. 0 disables pipelining: each
   * message waits for the response to the previous one.
   */
  window: Natural,
  /** The length of the entries in flight to a peer at which the leader waits for a response. */
  windowLengthMax: Positive,
  /**
   * The maximum length of the entries in one message or record; a longer entry is alone. JSON may
   * inflate it sixfold, and it must still fit in a frame.
   */
  batchLengthMax: S.Int.pipe(S.between(0, 2 ** 21)),
  /** The length of the uncommitted entries at which a leader refuses proposals as `busy`. */
  uncommittedLengthMax: Positive,
  /** The length of the entries that stay in memory behind a snapshot, for followers that lag. */
  tailLength: Natural,
  /** The same, while a follower that responds needs them, as it does after a snapshot transfer. */
  tailLengthMax: Natural,
});
export type Options = typeof Options.Type;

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

const Consistent = Options.pipe(
  S.filter(({ electionTimeout, heartbeat, leaseReads, checkQuorum }) => {
    if (electionTimeout <= heartbeat) return "electionTimeout must be longer than heartbeat";
    return checkQuorum || !leaseReads || "leaseReads needs checkQuorum";
  }),
);

/** Fills in default options. @throws TypeError if one is invalid */
export const withDefaults = (given: Partial<Options>): Options =>
  optionsOf("raft", Consistent, DEFAULTS, given);
