/**
 * Raft as a replicated log, with pre-vote, CheckQuorum, pipelining, snapshots, linearizable reads on
 * any node, membership changes and leadership transfer. It is fit to run. Its timers are `heartbeat`,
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
  const all = withDefaults(options);
  return {
    name: "raft",
    links: "lossy",
    codecs,
    start: (boot) => {
      const core = new RaftCore(boot, all);
      return { core, output: core.start() };
    },
  };
}
