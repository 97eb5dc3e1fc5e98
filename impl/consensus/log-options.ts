/**
 * The options that all replicated logs have. They must be equal on all nodes of a cluster. Lengths
 * count the characters or bytes of commands, and a fixed cost for each entry.
 */
import { Natural, Positive, Schema as S } from "../codec.ts";
import { DEFAULT_TIMING, type Timing } from "./replicated-log.ts";

export const LogOptions = S.Struct({
  /** The milliseconds between a leader's heartbeats. */
  heartbeat: Positive,
  /** The milliseconds of silence after which a leader is suspected, at the earliest. */
  electionTimeout: Positive,
  /**
   * The maximum length of the entries in one message or record; a longer entry is alone. JSON may
   * inflate it sixfold, and it must still fit in a frame.
   */
  batchLengthMax: S.Int.pipe(S.between(0, 2 ** 21)),
  /** The length of the entries in flight at which a leader waits for a response. */
  windowLengthMax: Positive,
  /** The length of the waiting proposals at which a leader refuses more as `busy`. */
  backlogLengthMax: Positive,
  /** The length of the entries that stay in memory behind a snapshot, for followers that lag. */
  tailLength: Natural,
  /** The same, plus twice the snapshot's length, while a follower that responds needs them. */
  tailLengthMax: Natural,
});
export type LogOptions = typeof LogOptions.Type;

export const LOG_DEFAULTS: LogOptions = {
  ...DEFAULT_TIMING,
  batchLengthMax: 2 ** 20,
  windowLengthMax: 2 ** 21,
  backlogLengthMax: 2 ** 24,
  tailLength: 2 ** 20,
  tailLengthMax: 2 ** 26,
};

/** A filter for a schema of options. */
export const checkTiming = ({ heartbeat, electionTimeout }: Timing): true | string =>
  electionTimeout >= 2 * heartbeat || "electionTimeout must be at least twice the heartbeat";

/**
 * Returns the length of the entries that a leader holds behind a snapshot for a follower. The log
 * between two snapshots grows with the state. With a fixed limit, a follower whose transfer of a
 * large state overlaps a compaction would need the next snapshot too, and so on.
 */
export const heldLengthOf = (chunks: readonly string[], { tailLengthMax }: LogOptions): number =>
  chunks.reduce((sum, { length }) => sum + 2 * length, tailLengthMax);
