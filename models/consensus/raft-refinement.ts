/**
 * Raft implements a replicated log. The refinement mapping takes the log from the history variable
 * of committed entries, and each replica from a server's log up to its commit index. Elections and
 * uncommitted entries are hidden.
 *
 * Source    Ongaro & Ousterhout, "In Search of an Understandable Consensus Algorithm", extended
 *           version (2014); the rules are those of `raft`.
 * Network   may lose, duplicate and reorder messages; servers crash, and restart from stable
 *           storage. Any timer may expire at any time.
 * Left out  Liveness, and the contents of commands: an entry is its term.
 */
import { type Model, refines } from "../language/protocol.ts";
import raft, { applied } from "./raft.ts";
import replicatedLog from "./replicated-log.ts";
import { holds } from "./shared/expected.ts";

const three = { parameters: { servers: 3 }, network: "set", symmetric: true } as const;

const refinement: Model = {
  ...raft,
  name: "raft-refinement",
  properties: {
    /** Every step is a step of `replicated-log`, or commits and applies nothing. */
    "replicates-a-log": refines(
      replicatedLog,
      applied,
      ({ server, history }) => ({
        log: [{ entries: history.toSorted((a, b) => a.index - b.index).map(({ term }) => term) }],
        replica: server.map((entries) => ({ applied: entries })),
      }),
      ({ servers }: { servers: number }) => ({ replicas: servers, values: 4, length: 3 }),
    ),
  },
  scenarios: {
    "two-terms": {
      ...three,
      limits: { ElectionTimeout: 2, Command: 2, Replicate: 2, Heartbeat: 0 },
      expect: holds(3_388),
    },
    /** Followers learn the commit index, and a restart resets it. */
    restarts: {
      ...three,
      limits: { ElectionTimeout: 1, Command: 1, Replicate: 1, Heartbeat: 1 },
      faults: { crash: 1, restart: 1 },
      expect: holds(465),
    },
    "three-terms": {
      ...three,
      nightly: true,
      limits: { ElectionTimeout: 3, Command: 2, Heartbeat: 0 },
      expect: holds(2_806_081),
    },
  },
  bugs: {
    /** A server votes for a candidate that lacks a committed entry, which is then replaced. */
    "ignores-logs-at-votes": {
      ...raft.bugs["ignores-logs-at-votes"]!,
      breaks: "replicates-a-log",
      length: 13,
    },
  },
};

export default refinement;
