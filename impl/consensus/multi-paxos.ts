/**
 * Multi-Paxos as a replicated log, with fixed members. It is fit to run. Its timers are `heartbeat`,
 * `lease` and `election`. It refuses changes of members and transfers of leadership.
 */
import { codecOf } from "../codec.ts";
import { MultiPaxos } from "./multi-paxos/multi-paxos.ts";
import { type Options, withDefaults } from "./multi-paxos/options.ts";
import { DiskRecord, Message, type MultiPaxosTypes } from "./multi-paxos/values.ts";
import { logRequests, type ReplicatedLog } from "./replicated-log.ts";

export { MultiPaxos };
export type { DiskRecord, Message, MultiPaxosTypes, Options };

const codecs = { message: codecOf(Message), record: codecOf(DiskRecord), request: logRequests };

/** @throws TypeError if an option is invalid */
export default function multiPaxos(
  options: Partial<Options> = {},
): ReplicatedLog<MultiPaxosTypes, MultiPaxos> {
  const all = withDefaults(options);
  return {
    name: "multi-paxos",
    links: "lossy",
    codecs,
    start: (boot) => {
      const core = new MultiPaxos(boot, all);
      return { core, output: core.start() };
    },
  };
}
