/** `strategos cluster --chaos`: runs a workload on real processes under faults, as `test` does. */
import { createWriteStream } from "node:fs";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { mappingOf, MAPPINGS } from "../../../../impl/logs/index.ts";
import { UsageError } from "../../../base/errors.ts";
import { unknownName } from "../../../base/names.ts";
import { Random } from "../../../base/random.ts";
import { commandLine } from "../../../base/text.ts";
import type { ExitStatus } from "../../../cli/exit-status.ts";
import { atMost, type RunFlags, runOptions } from "../../../cli/options/program-options.ts";
import { flagWords, type ReportFlags, type RunSetting, runTests } from "../../../cli/test-runs.ts";
import type { ProgramReport, ProgramRun } from "../../maelstrom/report.ts";
import { withoutIdleAssumptions } from "../../run/assumptions.ts";
import { historyLines, Recorder } from "../../run/recorder.ts";
import type { RunReport } from "../../run/report.ts";
import { runWorkload } from "../../run/run-workload.ts";
import { sleep } from "../../run/sleep.ts";
import { freeAddresses, urlOf } from "../addresses.ts";
import { createFolders, nameOf } from "../folders.ts";
import { isBundled } from "../load-service.ts";
import type { Service } from "../service.ts";
import { type SizeFlags, sizeOf } from "../size.ts";
import { statusesOf, takesRequests } from "../statuses.ts";
import { ChaosCluster } from "./chaos-cluster.ts";
import { bankClient, type Client, sendTo, storeClient } from "./clients.ts";
import { crash, FAULTS, losePower } from "./faults.ts";
import { CHAOS_FAULTS, CHAOS_LOAD, type ChaosFault } from "./names.ts";

export interface ChaosFlags extends SizeFlags, RunFlags, ReportFlags {}

interface Plan {
  /** The protocol, as the command line names it. */
  readonly argument: string;
  readonly service: Service;
  readonly size: ReturnType<typeof sizeOf>;
  readonly client: Client;
  readonly faults: readonly ChaosFault[];
  readonly options: ReturnType<typeof runOptions>;
}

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
  const size = sizeOf(service, { spares: Number(faults.includes("membership")), ...flags });
  if (faults.includes("membership") && size.all === 1)
    throw new UsageError("--nemesis: membership needs a second node or a spare");
  const options = runOptions({ ...CHAOS_LOAD, ...flags }, size.founders);
  const client = kind === "store" ? storeClient(options) : bankClient();
  const hasKeys = (flags.keyCount ?? flags.maxWritesPerKey) !== undefined;
  return runTests(flags, {
    name: service.name.replaceAll(/[^\w-]/g, "-"),
    seed: atMost("--chaos", seed, 2 ** 31 - 1),
    warnings: kind === "bank" && hasKeys ? ["the options about keys have no effect on banks"] : [],
    evidence: "the history, logs, traces and data",
    validation: validationOf(service),
    commandOf: (chaos) => commandLine("cluster", argument, ...flagWords({ ...flags, chaos })),
    run: (setting) => runOnce({ argument, service, size, client, faults, options }, setting),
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
  if (flags.nemesis === undefined) return CHAOS_FAULTS.filter(isUsual);
  return flags.nemesis.map((typed) => {
    const name = CHAOS_FAULTS.find((known) => known === (typed === "kill" ? "crash" : typed));
    if (name === undefined)
      throw new UsageError(`--nemesis: ${unknownName("fault", typed, CHAOS_FAULTS)}`);
    const obstacle = obstacleTo(name);
    if (obstacle !== null) throw new UsageError(`--nemesis: cannot inject ${name}: ${obstacle}`);
    return name;
  });
};

const runOnce = async (plan: Plan, setting: RunSetting): Promise<ProgramRun> => {
  const { argument, service, size, client, faults, options } = plan;
  const { folder, seed, signal, onLog, onProgress } = setting;
  const addresses = await freeAddresses(size.all);
  const config = await createFolders(join(folder, "nodes"), service.name, addresses, size.founders);
  const urls = new Map(config.founders.map((node) => [nameOf(node), urlOf(addresses[node]!)]));
  const [recorder, ending] = [new Recorder(), new AbortController()];
  const module = isBundled(argument) ? undefined : argument;
  const cluster = new ChaosCluster({ folder, config, module, onLog, ending });
  const interrupt = (): void => ending.abort();
  if (signal.aborted) interrupt();
  signal.addEventListener("abort", interrupt);
  try {
    await cluster.start(cluster.nodes);
    await untilServing(cluster, service);
    const run = await runWorkload({
      ...options,
      workload: client.workload,
      invoke: (request, caller) =>
        client.call(request, sendTo(urls.get(caller.node!)!, caller.signal)),
      nodes: [...urls.keys()],
      faults: Object.fromEntries(
        faults.map((name) => [name, (random) => FAULTS[name](cluster, random)]),
      ),
      seed,
      recorder,
      signal: ending.signal,
      onProgress,
      // What is read at the end must come from the disks.
      beforeFinalReads: async () => {
        await (faults.includes("power-loss")
          ? losePower(cluster, cluster.nodes, new Random(seed, -3))
          : crash(cluster, cluster.nodes));
        await cluster.start(cluster.nodes);
      },
      readsEveryNode: true,
      beforeCheck: async () => {
        await cluster.stop();
        const file = createWriteStream(join(folder, "history.jsonl"));
        await pipeline(historyLines(recorder.calls), file);
      },
    });
    const report = withoutIdleAssumptions(reportOf(run, cluster, argument));
    const logs = cluster.logs.map((log) => log.excerpt);
    return { report, calls: recorder.calls, messages: [], omitted: 0, logs };
  } finally {
    signal.removeEventListener("abort", interrupt);
    await cluster.stop();
  }
};

const START_MS = 30_000;

/** Lets the first election pass. If none succeeds, the run's verdict says so. */
const untilServing = async ({ config, signal }: ChaosCluster, service: Service) => {
  for (const end = performance.now() + START_MS; performance.now() < end;) {
    if (signal.aborted || (await takesRequests(config, service, await statusesOf(config)))) return;
    await sleep(50, signal);
  }
};

const reportOf = (run: RunReport, cluster: ChaosCluster, argument: string): ProgramReport => {
  const { problem, outages, refusals, logs, signal } = cluster;
  const refused = refusals.map(
    ({ name, error }) => `a fault of the kind ${name} was not carried out: ${error}`,
  );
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
  // All faults are healed by then, so that a node which answers no read has not recovered.
  const isDown = run.reasons.some((reason) => reason.startsWith("a final read got no response"));
  return {
    ...run,
    reasons,
    warnings: [...run.warnings, ...new Set(refused), ...logs.flatMap((log) => log.warnings)],
    ...(untested.length > 0 && run.verdict === "nothing-found" && { verdict: "vacuous" }),
    ...((isDown || outages.length > 0) && !signal.aborted && { verdict: "violated" }),
    // A problem cuts the run short, which explains all else that is amiss.
    ...(problem !== null && { verdict: "invalid-model", reasons: [], warnings: [] }),
    program: ["strategos", "cluster", argument],
    problem,
    messages: { all: 0, servers: 0, perOperation: null, lost: 0 },
    stableLatency: null,
  };
};
