/** Extensions and limits of a Multi-Paxos server. They must be equal on all servers of a cluster. */
import { optionsOf, Positive, Schema as S } from "../../codec.ts";
import type { Command } from "../../core.ts";
import { checkLease, LEASE_DEFAULTS, LeaseOptions } from "../lease.ts";
import { checkTiming, LOG_DEFAULTS, LogOptions } from "../log-options.ts";

type Identify = (command: Command) => readonly [client: number, number: number];

const Options = S.Struct({
  ...LogOptions.fields,
  ...LeaseOptions.fields,
  /** The most slots in flight. Commands that find no room wait, and are batched. */
  window: Positive,
  /** The most commands in one slot. */
  commandsPerSlot: Positive,
  /**
   * Reads the client and its request number, from 1, out of a command. A command whose number is not
   * above its client's last applied one is skipped, and refused as `duplicate`. Without this, each
   * proposal is applied at most once, since it only ever has one slot, but a retry is a new one.
   */
  identify: S.NullOr(
    S.declare((value): value is Identify => typeof value === "function", { title: "a function" }),
  ),
}).pipe(
  S.filter((options) => checkTiming(options)),
  S.filter((options) => checkLease(options)),
);
export type Options = typeof Options.Type;

const DEFAULTS: Options = {
  ...LOG_DEFAULTS,
  ...LEASE_DEFAULTS,
  window: 64,
  commandsPerSlot: 1_024,
  identify: null,
};

/** Fills in default options. @throws TypeError if one is invalid */
export const withDefaults = (given: Partial<Options>): Options =>
  optionsOf("multi-paxos", Options, DEFAULTS, given);
