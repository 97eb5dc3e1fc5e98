/** The options of ZAB. A size counts the characters or bytes of commands, plus 100 for each. */
import { Schema as S } from "@effect/schema";
import { optionsOf, Positive } from "../../codec.ts";
import { DEFAULT_TIMING } from "../replicated-log.ts";

const ZabOptions = S.Struct({
  /** The milliseconds between a leader's pings. Default: 50. */
  heartbeat: Positive,
  /** The milliseconds of silence after which a connection is given up. Default: 500. */
  electionTimeout: Positive,
  /**
   * `fast`, the default: the servers run Fast Leader Election and detect failures. `external`: they
   * set no timers, and the host fires `lead` on the server that it has chosen, and `resign` on one
   * that has lost its leader or its quorum.
   */
  election: S.Literal("fast", "external"),
  /** The size of a batch in synchronization, unless one transaction is larger. Default: 256 Ki. */
  batchSize: Positive.pipe(S.lessThanOrEqualTo(2 ** 20)),
  /** A follower is sent no more while it has not acknowledged this much. Default: 2 Mi. */
  windowSize: Positive,
  /** Proposals are refused while this much is uncommitted or not on disk. Default: 8 Mi. */
  backlogSize: Positive,
  /** The log kept in memory before a snapshot, for followers that reconnect. Default: 1 Mi. */
  tailSize: Positive,
  /**
   * The log kept before a snapshot for a connected follower that lags, in addition to twice the
   * snapshot's size. A follower that lags further starts again from the snapshot. Default: 32 Mi.
   */
  lagSize: Positive,
}).pipe(
  S.filter(
    ({ heartbeat, electionTimeout }) =>
      electionTimeout >= 2 * heartbeat || "electionTimeout must be at least twice the heartbeat",
  ),
);
export type ZabOptions = typeof ZabOptions.Type;

const DEFAULTS: ZabOptions = {
  ...DEFAULT_TIMING,
  election: "fast",
  batchSize: 2 ** 18,
  windowSize: 2 ** 21,
  backlogSize: 2 ** 23,
  tailSize: 2 ** 20,
  lagSize: 2 ** 25,
};

/** @throws TypeError for an option that is unknown or wrong */
export const zabOptions = (given: Partial<ZabOptions>): ZabOptions =>
  optionsOf("zab", ZabOptions, DEFAULTS, given);
