/** The processes and proxies of a cluster under test. A node may end only when a fault ends it. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import type { ClusterConfig } from "../../../../impl/runtime.ts";
import { NodeLog } from "../../maelstrom/node-log.ts";
import type { ProgramProblem } from "../../maelstrom/report.ts";
import { nodeFolder } from "../folders.ts";
import { nodeName } from "../../maelstrom/names.ts";
import { endingText, type NodeProcess, startProcess } from "../node-process.ts";
import type { DiskOrder } from "./node-hooks.ts";
import { Proxies } from "./proxies.ts";

interface ChaosClusterOptions {
  /** The run's folder, whose `nodes` has the nodes' folders. */
  readonly folder: string;
  readonly config: ClusterConfig;
  readonly module: string | undefined;
  readonly onLog: ((node: string, line: string) => void) | undefined;
  /** Ends the run. */
  readonly ending: AbortController;
}

/** The milliseconds within which a node must start, and obey an order to lose power. */
const HANG_MS = 40_000;

export class ChaosCluster {
  readonly config: ClusterConfig;
  /** All node numbers, those of spares included. */
  readonly nodes: readonly number[];
  readonly signal: AbortSignal;
  readonly proxies = new Proxies();
  readonly logs: readonly NodeLog[];
  /** The faults that the cluster did not carry out, each with its error. */
  readonly refusals: { readonly name: string; readonly error: string }[] = [];
  /** Why the cluster did not recover from a fault. */
  readonly outages: string[] = [];
  readonly #options: ChaosClusterOptions;
  readonly #proxyPorts = new Map<number, readonly number[]>();
  readonly #processes = new Map<number, NodeProcess>();
  /** The processes that are meant to be killed. */
  readonly #doomed = new WeakSet<NodeProcess>();
  #problem: (Omit<ProgramProblem, "stderr" | "node"> & { readonly node: number }) | null = null;
  #stopping: Promise<void> | null = null;

  constructor(options: ChaosClusterOptions) {
    const { folder, config, onLog, ending } = options;
    [this.#options, this.config, this.signal] = [options, config, ending.signal];
    this.nodes = [...config.nodes.keys()];
    for (const name of ["node-logs", "traces"]) mkdirSync(join(folder, name), { recursive: true });
    this.logs = this.nodes.map((node) => new NodeLog(nodeName(node), { folder, onLog }));
  }

  get problem(): ProgramProblem | null {
    if (this.#problem === null) return null;
    const { node } = this.#problem;
    return { ...this.#problem, node: nodeName(node), stderr: this.logs[node]!.lastLines };
  }

  /** Resolves once the nodes take requests, or the run has ended. */
  async start(nodes: readonly number[]): Promise<void> {
    if (!this.signal.aborted) await Promise.all(nodes.map((node) => this.#start(node)));
  }

  send(node: number, order: DiskOrder): void {
    this.#processes.get(node)?.send(order);
  }

  kill(node: number, signal: "SIGSTOP" | "SIGCONT"): void {
    this.#processes.get(node)?.signal(signal);
  }

  /** Kills a node. @param powerSeed makes it lose power first. */
  async crash(node: number, powerSeed?: number): Promise<void> {
    const process = this.#processes.get(node);
    if (process === undefined) return;
    this.#doomed.add(process);
    if (powerSeed === undefined) process.signal("SIGKILL");
    else this.send(node, { losePower: powerSeed });
    await this.#unlessHung(node, process.ended, "has not reacted");
  }

  stop(): Promise<void> {
    return (this.#stopping ??= this.#stop());
  }

  async #stop(): Promise<void> {
    await Promise.all([...this.#processes.keys()].map((node) => this.crash(node)));
    this.proxies.close();
    for (const log of this.logs) log.close();
  }

  async #start(node: number): Promise<void> {
    const { folder, module, config } = this.#options;
    const proxyPorts =
      this.#proxyPorts.get(node) ??
      (await Promise.all(
        config.nodes.map(({ peerPort }, peer) => this.proxies.open(node, peer, peerPort)),
      ));
    this.#proxyPorts.set(node, proxyPorts);
    const trace = join(folder, "traces");
    const order = { folder: nodeFolder(join(folder, "nodes"), node), module, trace, proxyPorts };
    const process = await startProcess(order, (chunk) => this.logs[node]!.write(chunk));
    this.#processes.set(node, process);
    void process.ended.then((ending) => {
      this.#processes.delete(node);
      const isKilled = ending.error === null && ending.how.endsWith("SIGKILL");
      if (!isKilled || !this.#doomed.has(process)) this.#fail(node, endingText(ending));
    });
    await this.#unlessHung(node, process.serving, "has not started");
  }

  async #unlessHung(node: number, work: Promise<unknown>, what: string): Promise<void> {
    const timer = setTimeout(() => {
      this.#fail(node, `${what} in ${HANG_MS / 1000} s`);
      this.#processes.get(node)?.signal("SIGKILL");
    }, HANG_MS);
    await work;
    clearTimeout(timer);
  }

  #fail(node: number, message: string): void {
    this.#problem ??= { node, line: null, message };
    this.#options.ending.abort();
  }
}
