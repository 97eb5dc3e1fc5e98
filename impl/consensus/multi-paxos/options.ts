/** Extensions and limits of a Multi-Paxos server. They must be equal on all servers of a cluster. */
import { Schema as S } from "@effect/schema";
import { Natural, optionsOf, Positive } from "../../codec.ts";
import type { Command } from "../../core.ts";
import { DEFAULT_TIMING } from "../replicated-log.ts";

type Identify = (command: Command) => readonly [client: number, number: number];

const Options = S.Struct({
  heartbeat: Positive,
  electionTimeout: Positive,
  /** A server checks that it could win before it starts a ballot, which would depose the leader. */
  preVote: S.Boolean,
  /**
   * A leader steps down when no majority responds, and a server with a live leader ignores prepare
   * requests. Required for lease reads.
   */
  checkQuorum: S.Boolean,
  /** A leader serves reads without messages while its lease lasts. They rely on `clockDrift`. */
  leaseReads: S.Boolean,
  /** The fraction by which the rate of any clock may differ from real time. */
  clockDrift: S.Number.pipe(S.nonNegative(), S.lessThan(1)),
  /** The most slots in flight, and their total length. Commands that find no room are batched. */
  window: Positive,
  windowLength: Positive,
  /** The most commands in one slot. */
  batchSizeMax: Positive,
  /**
   * The length at which a batch, a promise, a retransmission or a catch-up message is full. JSON
   * may inflate it sixfold, and it must still fit in a frame.
   */
  messageLength: S.Int.pipe(S.between(1, 2 ** 21)),
  /** The length of the commands that wait for the window, from which more are refused as `busy`. */
  queueLength: Positive,
  /** The length of the entries kept behind a snapshot, which spare a slow server the snapshot. */
  tailLength: Natural,
  /**
   * Reads the client and its request number, from 1, out of a command. A command whose number is not
   * above its client's last applied one is skipped, and refused as `duplicate`. Without this, each
   * proposal is applied at most once, since it only ever has one slot, but a retry is a new one.
   */
  identify: S.NullOr(
    S.declare((value): value is Identify => typeof value === "function", { title: "a function" }),
  ),
});
export type Options = typeof Options.Type;

const DEFAULTS: Options = {
  ...DEFAULT_TIMING,
  preVote: true,
  checkQuorum: true,
  leaseReads: false,
  clockDrift: 0.1,
  window: 64,
  windowLength: 2 ** 22,
  batchSizeMax: 1_024,
  messageLength: 2 ** 20,
  queueLength: 2 ** 24,
  tailLength: 2 ** 22,
  identify: null,
};

const Consistent = Options.pipe(
  S.filter(({ electionTimeout, heartbeat, leaseReads, checkQuorum }) => {
    if (electionTimeout <= heartbeat) return "electionTimeout must be longer than heartbeat";
    return checkQuorum || !leaseReads || "leaseReads needs checkQuorum";
  }),
);

/** Fills in default options. @throws TypeError if one is invalid */
export const withDefaults = (given: Partial<Options>): Options =>
  optionsOf("multi-paxos", Consistent, DEFAULTS, given);
