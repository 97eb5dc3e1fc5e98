/**
 * Runs a cluster on this machine, with one process per node. Reports leader changes and node exits
 * until it is stopped.
 */
import { appendFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { UsageError } from "../base/errors.ts";
import { commandLine } from "../base/text.ts";
import { prepareDestination } from "../io/files/destination.ts";
import { forOption } from "../io/files/errors.ts";
import { printError } from "../io/process/print-error.ts";
import type { ClusterEvent, ClusterReadyEvent } from "../reports/harness/cluster-text.ts";
import { nodeName } from "../harness/maelstrom/names.ts";
import { Lines } from "../harness/processes/lines.ts";
import { abortableSleep } from "../harness/processes/sleep.ts";
import { Supervisor } from "../harness/processes/supervisor.ts";
import { urlOf } from "./addresses.ts";
import { nodeFolder, type StartProblem } from "./folders.ts";
import {
  currentVoters,
  fetchStatuses,
  leaderOf,
  type MembersView,
  type Statuses,
  takesRequests,
} from "./http-client.ts";
import { isBundled, ownModule, serveCommand } from "./load-service.ts";
import { type FolderOptions, type LocalFolder, openLocalFolder } from "./local-folder.ts";
import { exitText, type NodeProcess, startNodeProcess } from "./node-process.ts";
import { canReplace, NEVER_RESTORE, replaceMember, saveReplacement } from "./replacements.ts";
import { type Service, quorumSize } from "./service.ts";

interface LocalOptions extends FolderOptions {
  /**
   * The command line's protocol argument: a bundled name such as `raft`, or the path of a module.
   */
  readonly argument: string;
  readonly service: Service;
  /** The folder that holds each node's folder (`n0`, `n1`, ...). Default: a temporary folder. */
  readonly data?: string;
  /** The folder in which the nodes log their steps, for `strategos validate`. */
  readonly trace?: string;
  /** Stops the cluster. */
  readonly signal: AbortSignal;
  readonly onEvent: (event: ClusterEvent) => void;
  /** Gets each line of a node's standard error. */
  readonly onLog?: ((node: string, line: string) => void) | undefined;
}

const POLL_MS = 200;
/** After this time, a node that has not stopped gracefully is killed. */
const STOP_MS = 10_000;
/** A warning is printed if starting the cluster, or replacing a node, takes longer than this. */
const SLOW_START_MS = 15_000;

export const runLocalCluster = async (options: LocalOptions): Promise<void> => {
  const { service, data, trace, onEvent } = options;
  const root =
    data ?? forOption("without --data", () => mkdtempSync(join(tmpdir(), "strategos-cluster-")));
  let isKept = data !== undefined;
  try {
    // Create the trace folder here, or the nodes would race to create it.
    if (trace !== undefined) prepareDestination(trace, [], false, "--trace");
    const folder = await openLocalFolder(root, service, options);
    await new LocalCluster({ ...options, ...folder, root }).run();

    const running = (await fetchStatuses(folder.config)).flatMap((status) => status?.node ?? []);
    isKept ||= running.length > 0;
    onEvent({ event: "stopped", folder: isKept ? root : null, running });
  } finally {
    if (!isKept) rmSync(root, { recursive: true, force: true });
  }
};

type Setting = LocalOptions & LocalFolder & { readonly root: string };

class LocalCluster {
  readonly #setting: Setting;
  readonly #supervisor = new Supervisor();
  readonly #processes = new Map<number, NodeProcess>();
  /** The nodes that cannot start, each with the reason. */
  readonly #absent = new Map<number, StartProblem>();
  /**
   * The nodes that no longer have a child process here. If the user has restarted such a node with
   * `strategos serve`, the value is that process's pid.
   */
  readonly #ended = new Map<number, number | undefined>();
  #isReady = false;

  constructor(setting: Setting) {
    this.#setting = setting;
  }

  /**
   * Starts and monitors the nodes until the abort signal fires. Resolves once all their processes
   * have ended.
   */
  async run(): Promise<void> {
    const { config, signal, problems, replacements, onEvent } = this.#setting;
    try {
      for (const node of config.nodes.keys()) {
        if (replacements.some((replacement) => replacement.node === node)) continue;
        if (problems.has(node)) this.#absent.set(node, problems.get(node)!);
        else this.#processes.set(node, await this.#start(node));
      }
      for (const [node, { ended }] of this.#processes)
        void ended.then(({ error, how, isDataLoss }) => {
          if (!this.#isReady) this.#absent.set(node, { reason: error ?? how, isDataLoss });
        });

      let statuses = await this.#waitUntilServing();
      if (signal.aborted) return;
      const replaced = await this.#finishReplacements();
      if (replaced.length > 0) statuses = await this.#waitUntilServing();
      if (signal.aborted) return;

      for (const [node, problem] of this.#absent) printError(this.#advice(node, problem));
      this.#isReady = true;
      for (const event of [this.#readyEvent(statuses), ...replaced]) onEvent(event);
      await this.#watch(statuses);
    } finally {
      const names = [...this.#processes.keys()].map(nodeName);
      await Promise.all(names.map((name) => this.#supervisor.terminate(name, STOP_MS)));
    }
  }

  /**
   * Performs the membership change of each `--replace` that is new or was interrupted. Returns an
   * event for each that finished.
   */
  async #finishReplacements(): Promise<readonly ClusterEvent[]> {
    const { root, config, replacements, signal } = this.#setting;
    const events: ClusterEvent[] = [];
    for (const replacement of replacements.filter(({ stage }) => stage !== "done")) {
      const { node, by } = replacement;
      await saveReplacement(root, { node, by, stage: "begun" });
      const slowWarning = `${nodeName(by)} has not replaced ${nodeName(node)} yet; the next start goes on with it`;
      const timer = setTimeout(() => printError(slowWarning), SLOW_START_MS).unref();

      // If n3 was to replace n0, but has since been replaced by n4, then n4 must take the place of
      // n0.
      const successor = this.#successorOf(node);
      const stop = new AbortController();
      void (this.#processes.get(successor)?.ended ?? Promise.resolve()).then(() => stop.abort());
      const either = AbortSignal.any([signal, stop.signal]);
      const isDone = await replaceMember(config, { ...replacement, by: successor }, either);
      clearTimeout(timer);
      if (!isDone) continue;

      await saveReplacement(root, { node, by, stage: "done" });
      events.push({ event: "replaced", node, by: successor });
    }
    return events;
  }

  #successorOf(node: number): number {
    const next = this.#setting.replacements.find((replacement) => replacement.node === node);
    return next === undefined ? node : this.#successorOf(next.by);
  }

  #advice(node: number, { reason, isDataLoss }: StartProblem): string {
    const { argument, service, root } = this.#setting;
    const start = `${nodeName(node)} cannot start: ${reason}. The cluster runs without it`;
    if (!isDataLoss) return `${start}. To start it later: ${this.#commandOf(node)}`;
    const command = commandLine("cluster", argument, "--data", root, "--replace", nodeName(node));
    return canReplace(service)
      ? `${start}. To replace it, stop the cluster and run: ${command}`
      : `${start}, and cannot replace it, since its membership is fixed. ${NEVER_RESTORE}`;
  }

  /**
   * Checks that enough nodes have started. Each running node reports the membership as it knows it,
   * and the running nodes must form a quorum of at least one of these memberships. In a new
   * cluster, all nodes must have started.
   * @throws UsageError
   */
  #assertQuorum(statuses: Statuses): void {
    const { config, service, isNew, replace } = this.#setting;
    const views = statuses.flatMap((status): MembersView[] => (status ? [status.view] : []));
    const isEnough = (members: readonly number[] = []): boolean =>
      members.length === 0 ||
      members.filter((node) => statuses[node]).length >= quorumSize(service, members.length);

    // Prefer the memberships that are reported by nodes with a non-empty log. A node with an empty
    // log knows only the initial members, which may have been replaced.
    const informed = views.filter(({ last }) => last !== 0);
    const hasQuorum = (informed.length > 0 ? informed : views).some(
      ({ voters, outgoing }) =>
        isEnough(Array.isArray(voters) ? voters : config.founders) &&
        (!Array.isArray(outgoing) || isEnough(outgoing)),
    );
    if (hasQuorum && !(isNew && this.#absent.size > 0)) return;

    const absent = [...this.#absent].toSorted(([left], [right]) => left - right);
    const failures = absent.map(
      ([node, { reason }]) => `${nodeName(node)} cannot start: ${reason}`,
    );
    const hasLoss = !isNew && absent.some(([, { isDataLoss }]) => isDataLoss);
    if (replace === undefined && absent.length > 0 && !hasLoss) throw new UsageError(failures[0]);
    const without = replace === undefined ? "" : ` without ${replace}`;
    const outcome =
      `Too few nodes are left${without} to serve or to replace one, and acknowledged writes may be on ` +
      "the others alone. Bring back the latest folder of one of those; an older copy has forgotten votes";
    throw new UsageError([...failures, outcome].join(". "));
  }

  async #start(node: number): Promise<NodeProcess> {
    const { argument, root, trace, onLog } = this.#setting;
    const folder = nodeFolder(root, node);
    const lines = onLog && new Lines(2 ** 16, (line) => onLog(nodeName(node), line));
    let hasFailed = false;
    const launch = { folder, module: ownModule(argument), trace };
    const started = await startNodeProcess(this.#supervisor, nodeName(node), launch);

    started.process.stderr.on("data", (chunk: Buffer) => {
      lines?.push(chunk);
      try {
        appendFileSync(join(folder, "node.log"), chunk);
      } catch (error) {
        if (!hasFailed) printError(`${nodeName(node)}'s log lacks lines: ${String(error)}`);
        hasFailed = true;
      }
    });
    return started;
  }

  async #waitUntilServing(): Promise<Statuses> {
    const { config, service, signal, root } = this.#setting;
    const first = [...this.#processes.keys()].find((node) => !this.#absent.has(node)) ?? 0;
    const slowWarning = `the cluster does not serve yet; see ${join(nodeFolder(root, first), "node.log")}`;
    const timer = setTimeout(() => printError(slowWarning), SLOW_START_MS).unref();

    for (; !signal.aborted; await abortableSleep(POLL_MS / 4, signal)) {
      const statuses = await fetchStatuses(config);
      const silent = [...statuses.keys()].filter((node) => statuses[node] === null);
      if (silent.some((node) => this.#processes.has(node) && !this.#absent.has(node))) continue;
      if (silent.length > 0) this.#assertQuorum(statuses);
      if (!(await takesRequests(config, service, statuses, silent))) continue;
      clearTimeout(timer);
      return statuses;
    }
    return [];
  }

  async #watch(first: Statuses): Promise<void> {
    const { config, signal, onEvent } = this.#setting;
    for (const node of this.#absent.keys()) this.#ended.set(node, undefined);
    for (const [node, { ended }] of this.#processes)
      void ended.then((ending) => {
        if (signal.aborted || this.#absent.has(node)) return;
        this.#ended.set(node, undefined);
        const reason = exitText(ending);
        onEvent({ event: "exited", node, reason, command: this.#commandOf(node) });
      });

    for (let known = leaderOf(first); ;) {
      const statuses = await fetchStatuses(config);
      // Sleep before reporting, so that a node's exit is reported before the leader change that it
      // causes.
      await abortableSleep(POLL_MS, signal);
      if (signal.aborted) return;

      for (const [node, before] of this.#ended) {
        const pid = statuses[node]?.pid;
        if (pid === before || pid === this.#processes.get(node)?.process.pid) continue;
        this.#ended.set(node, pid);
        const command = this.#commandOf(node);
        onEvent(pid ? { event: "up", node, pid } : { event: "down", node, command });
      }

      const leader = leaderOf(statuses);
      if (leader?.node !== known?.node || leader?.term !== known?.term)
        onEvent(leader === null ? { event: "no-leader" } : { event: "leader", ...leader });
      known = leader;
    }
  }

  /**
   * The `strategos serve` command that restarts a node. Its paths are absolute, since the user will
   * paste it into another terminal.
   */
  #commandOf(node: number): string {
    const { argument, root, trace } = this.#setting;
    const folder = resolve(nodeFolder(root, node));
    const module = isBundled(argument) ? argument : resolve(argument);
    return serveCommand(folder, module, trace && resolve(trace));
  }

  #readyEvent(statuses: Statuses): ClusterReadyEvent {
    const { argument, config, root, data } = this.#setting;
    const leader = leaderOf(statuses);
    const nodes = statuses.flatMap((status, node) => {
      if (status === null) return [];
      const view: { role?: unknown; leader?: unknown } = status.view;
      const role = view.leader === null && !config.founders.includes(node) ? "spare" : view.role;
      const url = urlOf(config.nodes[node]!);
      return { node, pid: status.pid, url, role: typeof role === "string" ? role : "" };
    });

    const members = currentVoters(config, statuses).filter((node) => statuses[node] !== null);
    const entry = members.find((node) => node !== (leader?.node ?? 0)) ?? members[0]!;
    return {
      event: "ready",
      version: 1,
      protocol: argument,
      folder: resolve(root),
      temporary: data === undefined,
      leader,
      url: urlOf(config.nodes[entry]!),
      nodes,
      absent: [...this.#absent].map(([node, { reason }]) => ({ node, reason })),
    };
  }
}
