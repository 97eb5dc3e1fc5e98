/** The flaws that can be planted in the full Raft, each with the test that a user would write for it. */
import type { ConsensusOptions, Replica } from "strategos/sim";

export interface RaftTest extends Partial<ConsensusOptions> {
  /** The optional operations that the nodes offer. */
  readonly offers?: readonly (keyof Replica)[];
  readonly hasLeases?: boolean;
  /** Whether the log is in a file, and not in the test's store. */
  readonly usesFiles?: boolean;
}

/** Each test switches on one feature. */
export const RAFT_TESTS = {
  plain: {},
  sessions: { atMostOnce: true, retries: true },
  files: { usesFiles: true, faults: { powerLoss: 10 } },
  snapshots: { offers: ["compact"] },
  transfers: { offers: ["transferLeadership"] },
  members: { offers: ["addMember", "removeMember"], nodes: 4, spares: 1 },
  shrinking: { offers: ["read", "addMember", "removeMember"], nodes: 2 },
  leases: { offers: ["read"], hasLeases: true, faults: { clockDrift: 4, clockJump: 4 } },
} as const satisfies Record<string, RaftTest>;

export const RAFT_FLAWS = {
  "needs-every-vote": ["plain", "a candidate needs the votes of all nodes"],
  "needs-every-copy": ["plain", "a leader commits only what all nodes have"],
  "vote-set-after-await": ["plain", "a node checks its vote, awaits its store, and then sets it"],
  "reply-before-write": ["plain", "a follower replies before its entries are durable"],
  "endless-rejections": ["plain", "a leader repeats a rejected append at once, and unchanged"],
  "no-sessions": ["sessions", "a retried command is applied again"],
  "torn-tail-kept": ["files", "a node recovers an entry that was written only in part"],
  "trim-before-snapshot": ["snapshots", "a node trims its log before its snapshot is durable"],
  "old-snapshot-installed": ["snapshots", "a follower installs a snapshot that it has passed"],
  "conflicting-suffix-kept": ["snapshots", "entries that conflict with a snapshot outlive it"],
  "transfer-in-same-term": ["transfers", "the target of a transfer leads without an election"],
  "stuck-change": ["members", "a leader that has once restarted never changes the membership"],
  "change-before-commit": ["members", "a leader changes the membership before its first commit"],
  "config-not-rolled-back": ["members", "a configuration outlives the truncation of its entry"],
  "removed-leader-counts": ["members", "a leader that has removed itself counts in quorums"],
  "lone-read": ["shrinking", "with one voter a leader reads at once, even if it is not that voter"],
  "lease-from-reply": ["leases", "a lease starts at the reply to a heartbeat"],
  "lease-without-margin": ["leases", "a lease lasts for a whole election timeout"],
  "lease-on-wall-clock": ["leases", "a lease is timed by the wall clock"],
  "lease-forgotten": ["leases", "a restarted follower forgets that it has granted a lease"],
} as const satisfies Record<string, readonly [test: keyof typeof RAFT_TESTS, mistake: string]>;

export type RaftFlaw = keyof typeof RAFT_FLAWS;

/**
 * This flaw violates nothing. The kept entries have lower terms than the entry by which the snapshot was
 * committed, which a majority has. So they win no election, match no leader's log, and are replaced by
 * the next append before any commit index covers them.
 */
export const HARMLESS_FLAW: RaftFlaw = "conflicting-suffix-kept";
