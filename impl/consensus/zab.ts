/**
 * ZooKeeper's atomic broadcast with its Fast Leader Election, as a replicated log with fixed
 * members. An entry's index is its position among all transactions.
 */
import { codecOf } from "../codec.ts";
import { logRequests, type ReplicatedLog } from "./replicated-log.ts";
import { type ZabOptions, zabOptions } from "./zab/options.ts";
import { ZabServer } from "./zab/server.ts";
import { DiskRecord, ZabMessage, type ZabTypes } from "./zab/values.ts";

export { Zab } from "./zab/zab.ts";
export { type ZabOptions, ZabServer, type ZabTypes };

const codecs = { message: codecOf(ZabMessage), record: codecOf(DiskRecord), request: logRequests };

/** @throws TypeError for an option that is unknown or wrong */
export default function zab(given: Partial<ZabOptions> = {}): ReplicatedLog<ZabTypes, ZabServer> {
  const options = zabOptions(given);
  return {
    name: "zab",
    links: "ordered",
    codecs,
    start: (boot) => {
      const core = new ZabServer(boot, options);
      return { core, output: core.take({ kind: "flush" }) };
    },
  };
}
