/** `strategos cluster --chaos`: runs a workload on a cluster under faults, as `test` does. */
import { join } from "node:path";
import { mappingOf, MAPPINGS } from "../../../impl/logs/index.ts";
import { UsageError } from "../../base/errors.ts";
import { commandLine } from "../../base/text.ts";
import { testCluster } from "../../harness/cluster/chaos/chaos.ts";
import { isBundled } from "../../harness/cluster/load-service.ts";
import { clusterSize, type Service, type SizeOptions } from "../../harness/cluster/service.ts";
import { faultNames, type FaultOf } from "../../results/faults.ts";
import type { ExitStatus } from "../execute.ts";
import { atMost, faultNamed, type RunFlags, runOptions } from "../options/program-options.ts";
import { CHAOS_LOAD } from "../options/run-options.ts";
import { flagWords, type ReportFlags, runTests } from "../test-runs.ts";

export interface ChaosFlags extends SizeOptions, RunFlags, ReportFlags {}

type ChaosFault = FaultOf<"cluster">;

export const runChaos = (
  argument: string,
  service: Service,
  seed: number,
  flags: ChaosFlags,
): Promise<ExitStatus> => {
  const { kind } = service;
  if (kind !== "store" && kind !== "bank")
    throw new UsageError(
      `--chaos has no workload for ${argument}, which is no replicated log; runWorkload of strategos/harness takes any`,
    );
  const faults = faultsOf(argument, service, flags);
  const size = clusterSize(service, { spares: Number(faults.includes("membership")), ...flags });
  if (faults.includes("membership") && size.all === 1)
    throw new UsageError("--nemesis: membership needs a second node or a spare");
  const options = runOptions({ ...CHAOS_LOAD, ...flags }, size.founders);
  const hasKeys = (flags.keyCount ?? flags.maxWritesPerKey) !== undefined;
  return runTests(flags, {
    name: service.name.replaceAll(/[^\w-]/g, "-"),
    seed: atMost("--chaos", seed, 2 ** 31 - 1),
    warnings: kind === "bank" && hasKeys ? ["the options about keys have no effect on banks"] : [],
    evidence: "the history, logs, traces and data",
    validation: validationOf(service),
    commandOf: (chaos) => commandLine("cluster", argument, ...flagWords({ ...flags, chaos })),
    run: (setting) => testCluster({ ...options, ...setting, argument, service, size, faults }),
  });
};

const validationOf = ({ name }: Service) => {
  const mapping = mappingOf({ input: { kind: "start", protocol: name } });
  if (mapping === undefined) return undefined;
  return (folder: string) =>
    commandLine("validate", MAPPINGS[mapping]!.model, join(folder, "traces"));
};

const faultsOf = (argument: string, service: Service, flags: ChaosFlags): readonly ChaosFault[] => {
  const isAdmin = (name: ChaosFault) => name === "membership" || name === "transfer";
  const obstacleTo = (name: ChaosFault): string | null => {
    if (isAdmin(name) && !service.changesMembers) return `${argument} does not support it`;
    const needsPeer = ["partition", "one-way", "slow-network", "transfer"].includes(name);
    return needsPeer && flags.nodes === 1 ? "there is only one node" : null;
  };
  // Whether a user's protocol supports a request shows only when it is made.
  const isUsual = (name: ChaosFault) =>
    !obstacleTo(name) && (isBundled(argument) || !isAdmin(name));
  if (flags.nemesis === undefined) return faultNames("cluster").filter(isUsual);
  return flags.nemesis.map((typed) => {
    const name = faultNamed(typed, "cluster");
    const obstacle = obstacleTo(name);
    if (obstacle !== null) throw new UsageError(`--nemesis: cannot inject ${name}: ${obstacle}`);
    return name;
  });
};
