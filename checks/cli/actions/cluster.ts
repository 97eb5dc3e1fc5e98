/** `strategos cluster`: runs a local cluster, prepares one for several machines, or tests one. */
import { UsageError } from "../../base/errors.ts";
import type { ChaosFlags } from "../../harness/cluster/chaos/chaos.ts";
import { loadService } from "../../harness/cluster/load-service.ts";
import type { LocalFlags } from "../../harness/cluster/local-cluster.ts";
import type { ExitStatus } from "../exit-status.ts";
import { flagOf } from "../options/run-options.ts";

/** The flags of `cluster`, as parsed by `commander`. */
export interface ClusterFlags extends LocalFlags, ChaosFlags {
  readonly init?: string;
  readonly chaos?: number;
}

const COMMON = ["nodes", "spares", "json"];
const OF_LOCAL = new Set([...COMMON, "data", "port", "trace", "logStderr", "replace"]);
const OF_INIT = new Set([...COMMON, "data", "init"]);

export const runCluster = async (protocol: string, flags: ClusterFlags): Promise<ExitStatus> => {
  const { chaos, init } = flags;
  if (chaos !== undefined) {
    refuse(
      flags,
      (name) => ["data", "port", "init", "trace", "replace"].includes(name),
      "with --chaos",
    );
    const { runChaos } = await import("../../harness/cluster/chaos/chaos.ts");
    return runChaos(protocol, await loadService(protocol), chaos, flags);
  }
  if (init === undefined) {
    refuse(flags, (name) => !OF_LOCAL.has(name), "without --chaos");
    if (flags.replace !== undefined && flags.data === undefined)
      throw new UsageError("--replace needs the cluster's folder, as in --data data");
    const { runLocalCluster } = await import("../../harness/cluster/local-cluster.ts");
    await runLocalCluster(protocol, await loadService(protocol), flags);
  } else {
    refuse(flags, (name) => !OF_INIT.has(name), "with --init");
    const { initCluster } = await import("../../harness/cluster/init-cluster.ts");
    await initCluster(protocol, await loadService(protocol), init, flags);
  }
  return 0;
};

const refuse = (flags: ClusterFlags, isIdle: (name: string) => boolean, when: string): void => {
  const idle = Object.keys(flags).find(isIdle);
  if (idle !== undefined) throw new UsageError(`${flagOf(idle)} has no effect ${when}`);
};
