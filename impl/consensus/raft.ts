/**
 * Raft as a replicated log: Ongaro, "Consensus: Bridging Theory and Practice" (2014), the Raft
 * thesis. A majority elects at most one leader per term, which copies its log to the followers. An
 * entry of the leader's term is committed, with all before it, once a majority has stored it.
 *
 * Invariant: a leader has every entry that was committed in an earlier term. Any two majorities
 * intersect, and a server votes only for a candidate whose log is at least as up to date as its
 * own.
 *
 * Example: of the servers A, B and C, the leader A commits an entry that only B has received, and
 * crashes. B denies C its vote, since C lacks the entry. So only B can win, and the entry survives.
 *
 * This implementation has pre-vote, CheckQuorum, pipelining, snapshots, linearizable reads on any
 * node, membership changes and leadership transfer. It is fit to run. Its timers are `heartbeat`,
 * `lease`, `election`, `requests` and `replicate:PEER`. For a replicated key-value store:
 * `replicated(raft(), keyValueStore)`.
 */
import { codecOf } from "../codec.ts";
import { RaftCore, type RaftTypes } from "./raft/core.ts";
import { type Options, withDefaults } from "./raft/options.ts";
import { Content, DiskRecord } from "./raft/values.ts";
import { logRequests, type ReplicatedLog } from "./replicated-log.ts";

export { compareAndSet, get, keyValueStore, put, valueOf } from "../services/key-value.ts";
export { replicated } from "../services/replicated.ts";
export type { StateMachine } from "../services/state-machine.ts";
export { RaftCore, type RaftTypes, type RaftView } from "./raft/core.ts";
export type { Options as RaftOptions } from "./raft/options.ts";

const codecs = { message: codecOf(Content), record: codecOf(DiskRecord), request: logRequests };

/** @throws TypeError if an option is invalid */
export default function raft(options: Partial<Options> = {}): ReplicatedLog<RaftTypes, RaftCore> {
  const settings = withDefaults(options);
  return {
    name: "raft",
    links: "lossy",
    codecs,
    start: (boot) => {
      const core = new RaftCore(boot, settings);
      return { core, output: core.start() };
    },
  };
}
