/** Tests a program that speaks Maelstrom's protocol: runs a workload on a cluster of it. */
import { range } from "../../base/collections.ts";
import { assertPlatformRuns } from "../../base/host/platform-support.ts";
import { Random } from "../../base/random.ts";
import { stableLatencies } from "../../histories/invariants/elements.ts";
import { faultNames, type FaultOf } from "../../results/faults.ts";
import { runCaveat } from "../../results/run-caveats.ts";
import type { ValidateReport } from "../../results/validate-report.ts";
import { isLinkFault } from "../nemesis/faults.ts";
import { startupHintsOf } from "../processes/command.ts";
import { MAX_VALIDATED_LOG } from "../processes/limits.ts";
import { assumptionsOfRun, dropAssumptionsUnlessPassed, withCaveats } from "../run/assumptions.ts";
import { withValidation, worsenVerdict } from "../run/check-run.ts";
import { Recorder, writeHistory } from "../run/recorder.ts";
import type { RunReport } from "../run/report.ts";
import { type DriveOptions, driveWorkload, randomSeed } from "../run/run-workload.ts";
import { latenciesOf } from "../run/statistics.ts";
import { type ClusterOptions, PipeCluster } from "./cluster.ts";
import { messagesBehind } from "./evidence.ts";
import { nodeName, type WorkloadName } from "./names.ts";
import type { ProgramReport, ProgramRun } from "./report.ts";
import { assumptionsOfErrors, MAELSTROM_WORKLOADS, type WorkloadOptions } from "./workloads.ts";

export interface ProgramOptions
  extends
    ClusterOptions,
    Omit<WorkloadOptions, "nodes">,
    Omit<DriveOptions, "workload" | "invoke" | "nodes" | "faults" | "recorder" | "beforeCheck"> {
  readonly workload: WorkloadName;
  readonly nodeCount: number;
  /** One name for each node. Default: `n0`, `n1`, ... */
  readonly names?: readonly string[];
  readonly faults?: readonly FaultOf<"harness">[] | undefined;
  /**
   * Validates the logs of the stopped nodes against a model.
   * @throws UsageError for unreadable logs
   */
  readonly validate?: (() => Promise<ValidateReport>) | undefined;
}

/**
 * Starts a cluster of the program, runs a workload against it under faults, and checks the history.
 * Writes `history.jsonl`, `messages.jsonl`, `node-logs/` and `nodes/` in `options.folder`.
 */
export const testProgram = async (options: ProgramOptions): Promise<ProgramRun> => {
  assertPlatformRuns("the test of a program");

  const { program, folder, nodeCount, seed = randomSeed() } = options;
  const { names = range(nodeCount).map(nodeName) } = options;
  const wire = MAELSTROM_WORKLOADS[options.workload]({ ...options, nodes: names });
  const wanted = [...new Set(options.faults)];
  const faults = wanted.filter((name) => nodeCount > 1 || !isLinkFault(name));

  const recorder = new Recorder();
  const cluster = new PipeCluster({
    maxLog: options.validate && MAX_VALIDATED_LOG,
    ...options,
    names,
    wire,
    // Random stream -3 is independent of those of the workload, the clients and the fault injector.
    random: new Random(seed, -3),
    now: () => recorder.now(),
  });

  let run: RunReport;
  try {
    await cluster.start();
    run = await driveWorkload({
      ...options,
      workload: wire.workload,
      timeout: options.timeout ?? wire.timeout,
      nodes: names,
      faults: Object.fromEntries(
        faults.map((name) => [name, (random) => cluster.inject(name, random)]),
      ),
      seed,
      recorder,
      signal: cluster.supervisor.signal,
      invoke: (request, { client, node }) =>
        cluster.call(client, node!, wire.bodyOf(request), (reply) => wire.answerOf(request, reply)),
      // Stop the nodes before checking the history, so that they do not compete with it for the
      // CPU.
      beforeCheck: async () => {
        await cluster.settle();
        await cluster.stop();
        await writeHistory(folder, recorder.calls);
      },
    });
  } finally {
    await cluster.stop();
  }

  const { calls } = recorder;
  const { network } = cluster;
  const { problem, logs } = cluster.supervisor;
  if (options.validate !== undefined && problem === null)
    run = logs.every((log) => log.isComplete)
      ? await withValidation(run, options.validate)
      : worsenVerdict(run, "budget-exceeded", "a log is incomplete, so no log was validated");

  const { all, servers, lost } = network.counts;
  const perOperation = calls.length > 0 ? servers / calls.length : null;
  const ineffectiveFaults = wanted
    .filter((name) => isLinkFault(name) && !network.effectiveFaults.has(name))
    .filter((name) => !network.hasUsedLinks || run.faults.some((period) => period.name === name));
  const withoutLinks =
    nodeCount > 1 ? "no node sent a message to another" : "there is only one node";
  const reason = network.hasUsedLinks ? "it hit no message" : withoutLinks;
  const effective = run.faults.filter(
    ({ name }) => !ineffectiveFaults.some((kind) => kind === name),
  );
  const caveats = ineffectiveFaults.map((name) => runCaveat("ineffective-fault", name, reason));
  run = withCaveats(run, caveats, options.accepts);
  const report = dropAssumptionsUnlessPassed<ProgramReport>({
    ...run,
    assumptions: [
      ...assumptionsOfErrors(calls),
      ...assumptionsOf({ ...run, faults: effective }, network.hasUsedLinks),
    ],
    warnings: [...run.warnings, ...cluster.warnings],
    // A node that exits, hangs or violates Maelstrom's protocol ends the run early. The report's
    // `reasons` and `warnings` would only describe consequences of that, so they are replaced.
    ...(problem !== null && {
      verdict: "invalid-model",
      reasons: [],
      warnings: startupHintsOf(program[0] ?? ""),
    }),
    program,
    problem,
    messages: { all, servers, perOperation, lost },
    stableLatency: run.history?.object === "set" ? stableLatencyOf(recorder) : null,
  });

  const starts = new Set(run.conflict);
  const conflict = calls.filter(({ start }) => starts.has(start));
  const messages = await messagesBehind(folder, conflict);
  return { report, calls, ...messages, logs: logs.map((log) => log.excerpt) };
};

/**
 * The assumptions of a passing run, including the faults that were not tried. Untried network
 * faults are listed only if the nodes sent messages to each other.
 */
const assumptionsOf = (run: RunReport, hasUsedLinks: boolean): readonly string[] => {
  const known = faultNames("harness").filter((name) => hasUsedLinks || !isLinkFault(name));
  const assumptions = assumptionsOfRun(run, [...known, "clock skew"]);
  const fsync = runCaveat("fsync").text;
  return run.faults.some(({ name }) => name === "crash") ? [...assumptions, fsync] : assumptions;
};

const stableLatencyOf = (recorder: Recorder): ProgramReport["stableLatency"] => {
  const history = recorder.history();
  const timeOf = (position: number): number => history[position]!.time as number;
  return latenciesOf(stableLatencies(recorder.operations(), timeOf));
};
