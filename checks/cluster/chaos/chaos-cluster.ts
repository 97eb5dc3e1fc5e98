/**
 * The cluster that `cluster --chaos` injects faults into: node processes that reach each other
 * through TCP proxies. The run fails if a node exits without being killed by a fault.
 */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import type { ClusterConfig } from "../../../impl/runtime.ts";
import { assertPlatformRuns } from "../../base/host/platform-support.ts";
import { nodeName } from "../../harness/maelstrom/names.ts";
import { type Disturbance, type NemesisTarget, pick } from "../../harness/nemesis/faults.ts";
import type { FaultRandom, Injected } from "../../harness/nemesis/schedule.ts";
import { TestSupervisor, type TestSupervisorOptions } from "../../harness/processes/supervisor.ts";
import { nodeFolder } from "../folders.ts";
import { exitText, type NodeProcess, startNodeProcess } from "../node-process.ts";
import { Proxies } from "./proxies.ts";
import type { DiskCommand } from "./node-hooks.ts";

/**
 * The settings of a cluster under fault injection. Each node's folder must already exist in
 * `FOLDER/nodes`, where FOLDER is the inherited option `folder`.
 */
interface ChaosClusterOptions extends Omit<TestSupervisorOptions, "names"> {
  readonly config: ClusterConfig;
  readonly module: string | undefined;
}

/**
 * The time limit for a node to start serving, or to exit after a command to simulate power loss.
 */
const HANG_MS = 40_000;

export class ChaosCluster implements NemesisTarget {
  readonly config: ClusterConfig;
  readonly names: readonly string[];
  readonly founders: readonly string[];
  readonly shufflesFirst = false;
  readonly supervisor: TestSupervisor;
  /** Aborted when the run ends early. */
  readonly signal: AbortSignal;
  readonly proxies = new Proxies();
  /**
   * The membership changes and leader transfers that the cluster failed to perform, with the
   * errors.
   */
  readonly refusals: { readonly name: string; readonly error: string }[] = [];
  /** Why the cluster did not recover from a fault. */
  readonly outages: string[] = [];
  readonly #options: ChaosClusterOptions;
  readonly #proxyPorts: Promise<readonly number[]>[] = [];
  readonly #processes = new Map<string, NodeProcess>();
  #stopping: Promise<void> | null = null;

  constructor(options: ChaosClusterOptions) {
    assertPlatformRuns("a cluster under faults");
    this.#options = options;
    this.config = options.config;
    this.names = this.config.nodes.map((_, node) => nodeName(node));
    this.founders = this.config.founders.map(nodeName);
    this.supervisor = new TestSupervisor({ ...options, names: this.names });
    this.signal = this.supervisor.signal;
    mkdirSync(join(options.folder, "traces"), { recursive: true });
  }

  async start(nodes = this.names): Promise<void> {
    if (!this.signal.aborted) await Promise.all(nodes.map((node) => this.#start(node)));
  }

  async crash(nodes: readonly string[]): Promise<void> {
    await Promise.all(nodes.map((node) => this.supervisor.kill(node)));
  }

  setPaused(nodes: readonly string[], isPaused: boolean): void {
    for (const node of nodes) this.supervisor.setPaused(node, isPaused);
  }

  disturb({ description, drops }: Disturbance, name: string, random: FaultRandom): Injected {
    const mode = name === "one-way" ? "silent" : pick(["reset", "silent"] as const, random);
    this.proxies.partition({ mode, drops: (from, to) => drops!(nodeName(from), nodeName(to)) });
    return { description: `${description} (${mode})`, heal: () => this.proxies.partition(null) };
  }

  delaySyncs(nodes: readonly string[], syncDelay: number): void {
    for (const node of nodes) this.#send(node, { syncDelay });
  }

  /**
   * Makes a node discard unsynced data and kill itself.
   * @param seed determines how much of that data survives.
   */
  async losePower(node: string, seed: number): Promise<void> {
    const requestPowerLoss = (): void => this.#send(node, { losePower: seed });
    if (!(await this.supervisor.terminate(node, HANG_MS, requestPowerLoss)))
      this.supervisor.fail(node, `has not reacted in ${HANG_MS / 1000} s`);
  }

  stop(): Promise<void> {
    return (this.#stopping ??= this.supervisor.close().then(() => this.proxies.close()));
  }

  #send(node: string, command: DiskCommand): void {
    this.#processes.get(node)?.process.stdin.write(`${JSON.stringify(command)}\n`);
  }

  async #start(name: string): Promise<void> {
    const { folder, module, config } = this.#options;
    const { supervisor } = this;
    const node = this.names.indexOf(name);
    this.#proxyPorts[node] ??= Promise.all(
      config.nodes.map(({ peerPort }, peer) => this.proxies.open(node, peer, peerPort)),
    );
    const proxyPorts = await this.#proxyPorts[node];

    const trace = join(folder, "traces");
    const launch = { folder: nodeFolder(join(folder, "nodes"), node), module, trace, proxyPorts };
    const started = await startNodeProcess(supervisor, name, launch);
    this.#processes.set(name, started);
    void started.ended.then((ending) => {
      const isKilled = ending.error === null && ending.how.endsWith("SIGKILL");
      if (!isKilled || !started.process.isStopRequested) supervisor.fail(name, exitText(ending));
    });

    const timer = setTimeout(() => {
      supervisor.fail(name, `has not started in ${HANG_MS / 1000} s`);
      void supervisor.kill(name);
    }, HANG_MS);
    await started.serving;
    clearTimeout(timer);
  }
}
