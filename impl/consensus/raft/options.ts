import { Natural, optionsOf, Schema as S } from "../../codec.ts";
import { checkLease, LEASE_DEFAULTS, LeaseOptions } from "../lease.ts";
import { checkTiming, LOG_DEFAULTS, LogOptions } from "../log-options.ts";

/** Extensions, timers and limits of a Raft server. They must be equal on all servers of a cluster. */
const Options = S.Struct({
  ...LogOptions.fields,
  ...LeaseOptions.fields,
  /** A new leader appends a no-op entry, so that entries of earlier terms commit promptly. */
  noOp: S.Boolean,
  /**
   * A leader replicates entries in parallel with writing them to its disk (Raft thesis, 10.2.1).
   */
  syncsLater: S.Boolean,
  /** Entries are stored with the commit index, so that a restart applies them without a leader. */
  recordsCommit: S.Boolean,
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
}).pipe(
  S.filter((options) => checkTiming(options)),
  S.filter((options) => checkLease(options)),
);
export type Options = typeof Options.Type;

const DEFAULTS: Options = {
  ...LOG_DEFAULTS,
  ...LEASE_DEFAULTS,
  noOp: true,
  syncsLater: true,
  recordsCommit: true,
  linger: 0,
  window: 64,
};

/** Fills in default options. @throws TypeError if one is invalid */
export const withDefaults = (given: Partial<Options>): Options =>
  optionsOf("raft", Options, DEFAULTS, given);
