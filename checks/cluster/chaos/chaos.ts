/**
 * `cluster --chaos`: starts a local cluster, runs a workload on it under faults, and checks the
 * history.
 */
import { join } from "node:path";
import { Deadline } from "../../base/deadline.ts";
import { Random } from "../../base/random.ts";
import type { FaultOf } from "../../results/faults.ts";
import { nodeName } from "../../harness/maelstrom/names.ts";
import type { ProgramReport, ProgramRun } from "../../harness/maelstrom/report.ts";
import type { StderrLogOptions } from "../../harness/processes/logs.ts";
import { abortableSleep } from "../../harness/processes/sleep.ts";
import { dropAssumptionsUnlessPassed } from "../../harness/run/assumptions.ts";
import { Recorder, writeHistory } from "../../harness/run/recorder.ts";
import type { RunReport } from "../../harness/run/report.ts";
import { type DriveOptions, driveWorkload } from "../../harness/run/run-workload.ts";
import type { KeyOptions } from "../../harness/workloads/keys.ts";
import { runCaveat } from "../../results/run-caveats.ts";
import { freeAddresses, urlOf } from "../addresses.ts";
import { createFolders } from "../folders.ts";
import { fetchStatuses, takesRequests } from "../http-client.ts";
import { ownModule } from "../load-service.ts";
import type { ClusterSize, Service } from "../service.ts";
import { ChaosCluster } from "./chaos-cluster.ts";
import { bankClient, type HttpWorkload, sendTo, storeClient } from "./clients.ts";
import { cutPower, injectChaos } from "./faults.ts";

interface ChaosOptions
  extends
    StderrLogOptions,
    KeyOptions,
    Omit<DriveOptions, "workload" | "invoke" | "nodes" | "faults" | "recorder"> {
  /**
   * The command line's protocol argument: a bundled name such as `raft`, or the path of a module.
   */
  readonly argument: string;
  /**
   * The service under test. Its `kind` must be `store` or `bank`, since only these have a workload.
   */
  readonly service: Service;
  readonly size: ClusterSize;
  readonly faults: readonly FaultOf<"cluster">[];
  readonly seed: number;
}

/**
 * Runs one chaos test on a new cluster. Writes `history.jsonl`, `node-logs/`, `traces/` and the
 * nodes' data (`nodes/`) in `options.folder`.
 */
export const testCluster = async (options: ChaosOptions): Promise<ProgramRun> => {
  const { argument, service, size, faults, folder, seed } = options;
  const client: HttpWorkload = service.kind === "store" ? storeClient(options) : bankClient();
  const addresses = await freeAddresses(size.all);
  const config = await createFolders(join(folder, "nodes"), service.name, addresses, size.founders);
  const urls = new Map(config.founders.map((node) => [nodeName(node), urlOf(addresses[node]!)]));
  const recorder = new Recorder();
  const cluster = new ChaosCluster({ ...options, config, module: ownModule(argument) });

  let isDown = false;
  try {
    await cluster.start();
    await waitUntilServing(cluster, service);
    const run = await driveWorkload({
      ...options,
      workload: client.workload,
      invoke: (request, caller) =>
        client.call(request, sendTo(urls.get(caller.node!)!, caller.signal)),
      nodes: [...urls.keys()],
      faults: Object.fromEntries(
        faults.map((name) => [name, (random) => injectChaos(cluster, name, random)]),
      ),
      recorder,
      signal: cluster.signal,
      // Restart every node, so that the final reads see only what was stored on disk.
      beforeFinalReads: async () => {
        await (faults.includes("power-loss")
          ? cutPower(cluster, cluster.names, new Random(seed, -3))
          : cluster.crash(cluster.names));
        await cluster.start();
      },
      readsEveryNode: true,
      // Final reads come after all faults are healed, so a node that answers none has failed to
      // recover.
      onUnansweredRead: () => (isDown = true),
      beforeCheck: async () => {
        await cluster.stop();
        await writeHistory(folder, recorder.calls);
      },
    });

    const report = dropAssumptionsUnlessPassed(reportOf(run, cluster, argument, isDown));
    const logs = cluster.supervisor.logs.map((log) => log.excerpt);
    return { report, calls: recorder.calls, messages: [], omitted: 0, logs };
  } finally {
    await cluster.stop();
  }
};

const START_SECONDS = 30;

/**
 * Waits until the cluster has finished any first election and answers reads. On a timeout it
 * returns normally; the workload's failed calls then show the problem.
 */
const waitUntilServing = async ({ config, signal }: ChaosCluster, service: Service) => {
  const deadline = new Deadline(START_SECONDS);
  while (!deadline.isPast) {
    if (signal.aborted || (await takesRequests(config, service, await fetchStatuses(config))))
      return;
    await abortableSleep(50, signal);
  }
};

const reportOf = (
  run: RunReport,
  cluster: ChaosCluster,
  argument: string,
  isDown: boolean,
): ProgramReport => {
  const { outages, refusals, signal } = cluster;
  const { problem, logs } = cluster.supervisor;
  const refused = refusals.map(({ name, error }) => runCaveat("declined-fault", name, error).text);
  const untested = run.bounds.faults.filter((kind) => {
    const countIn = (faults: readonly { name: string }[]) =>
      faults.filter(({ name }) => name === kind).length;
    return countIn(refusals) > 0 && countIn(refusals) === countIn(run.faults);
  });

  const reasons = [
    ...outages,
    ...run.reasons,
    ...untested.map((kind) => `no fault of the kind ${kind} was carried out`),
  ];

  return {
    ...run,
    reasons,
    warnings: [...run.warnings, ...new Set(refused), ...logs.flatMap((log) => log.warnings)],
    ...(untested.length > 0 && run.verdict === "nothing-found" && { verdict: "vacuous" }),
    ...((isDown || outages.length > 0) && !signal.aborted && { verdict: "violated" }),
    // A node that exits or hangs ends the run early. The other reasons and warnings are then only
    // consequences, and are dropped.
    ...(problem !== null && { verdict: "invalid-model", reasons: [], warnings: [] }),
    program: ["strategos", "cluster", argument],
    problem,
    messages: { all: 0, servers: 0, perOperation: null, lost: 0 },
    stableLatency: null,
  };
};
