/** Runs a cluster on this machine, one process a node, and reports its changes until it is stopped. */
import { appendFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import type { ClusterConfig } from "../../../impl/runtime.ts";
import { UsageError } from "../../base/errors.ts";
import { Lines } from "../../harness/maelstrom/lines.ts";
import { sleep } from "../../harness/run/sleep.ts";
import { jsonText, sanitize } from "../../reports/text/terminal.ts";
import { attempt } from "../output/attempt.ts";
import { destinationIn } from "../output/destination.ts";
import { printError } from "../print-error.ts";
import { urlOf } from "./addresses.ts";
import { type ClusterEvent, eventText, type Ready } from "./events.ts";
import { nameOf, nodeFolder } from "./folders.ts";
import { isBundled, serveCommand } from "./load-service.ts";
import { type FolderFlags, openLocalFolder } from "./local-folder.ts";
import { endingText, type NodeProcess, startProcess } from "./node-process.ts";
import type { Service } from "./service.ts";
import { leaderOf, membersOf, type Statuses, statusesOf, takesRequests } from "./statuses.ts";
import { stopSignal } from "./stop-signal.ts";

export interface LocalFlags extends FolderFlags {
  readonly data?: string;
  readonly trace?: string;
  readonly json?: true;
  readonly logStderr?: true;
}

const POLL_MS = 200;
/** After this time, a cluster that does not serve yet is worth a remark. */
const SLOW_START_MS = 15_000;

export const runLocalCluster = async (
  argument: string,
  service: Service,
  flags: LocalFlags,
): Promise<void> => {
  const { signal } = stopSignal();
  let root = flags.data ?? "";
  let isKept = flags.data !== undefined;
  if (!isKept)
    attempt("without --data", () => (root = mkdtempSync(join(tmpdir(), "strategos-cluster-"))));
  try {
    // The nodes would race to create the folder.
    if (flags.trace !== undefined) destinationIn(flags.trace, [], false, "--trace");
    const config = await openLocalFolder(root, service, flags);
    const cluster = new LocalCluster({ argument, service, flags, root, config, signal });
    await cluster.run();
    const running = (await statusesOf(config)).flatMap((status) => status?.node ?? []);
    isKept ||= running.length > 0;
    cluster.report({ event: "stopped", folder: isKept ? root : null, running });
  } finally {
    if (!isKept) rmSync(root, { recursive: true, force: true });
  }
};

interface Setting {
  /** The protocol, as the command line names it. */
  readonly argument: string;
  readonly service: Service;
  readonly flags: LocalFlags;
  readonly root: string;
  readonly config: ClusterConfig;
  readonly signal: AbortSignal;
}

class LocalCluster {
  readonly #setting: Setting;
  readonly #processes: NodeProcess[] = [];
  /** The nodes whose process has ended, each with the pid of one that another command runs. */
  readonly #replaced = new Map<number, number | undefined>();

  constructor(setting: Setting) {
    this.#setting = setting;
  }

  report(event: ClusterEvent): void {
    const { flags, service } = this.#setting;
    process.stdout.write(flags.json ? jsonText(event) : `${eventText(event, service.kind)}\n`);
  }

  /** Resolves after the signal, once all processes have ended. */
  async run(): Promise<void> {
    const { config, signal } = this.#setting;
    try {
      for (const node of config.nodes.keys()) this.#processes.push(await this.#start(node));
      const failures = this.#processes.map(async ({ ended }, node) => {
        const ending = await ended;
        throw new UsageError(`${nameOf(node)} cannot start: ${ending.error ?? ending.how}`);
      });
      const statuses = await Promise.race([this.#untilServing(), ...failures]);
      if (!signal.aborted) await this.#watch(statuses);
    } finally {
      await Promise.all(this.#processes.map(({ stop }) => stop()));
    }
  }

  #start(node: number): Promise<NodeProcess> {
    const { argument, root, flags } = this.#setting;
    const folder = nodeFolder(root, node);
    const show = (line: string) => process.stderr.write(`${nameOf(node)}: ${sanitize(line)}\n`);
    const lines = flags.logStderr && new Lines(2 ** 16, show);
    let hasFailed = false;
    const module = isBundled(argument) ? undefined : argument;
    return startProcess({ folder, module, trace: flags.trace }, (chunk) => {
      lines?.push(chunk);
      try {
        appendFileSync(join(folder, "node.log"), chunk);
      } catch (error) {
        if (!hasFailed) printError(`${nameOf(node)}'s log lacks lines: ${String(error)}`);
        hasFailed = true;
      }
    });
  }

  async #untilServing(): Promise<Statuses> {
    const { config, service, signal, root } = this.#setting;
    const late = `the cluster does not serve yet; see ${join(nodeFolder(root, 0), "node.log")}`;
    const timer = setTimeout(() => printError(late), SLOW_START_MS).unref();
    for (; !signal.aborted; await sleep(POLL_MS / 4, signal)) {
      const statuses = await statusesOf(config);
      if (statuses.includes(null) || !(await takesRequests(config, service, statuses))) continue;
      clearTimeout(timer);
      return statuses;
    }
    return [];
  }

  async #watch(first: Statuses): Promise<void> {
    const { config, signal } = this.#setting;
    this.report(this.#ready(first));
    for (const [node, { ended }] of this.#processes.entries())
      void ended.then((ending) => {
        if (signal.aborted) return;
        this.#replaced.set(node, undefined);
        const reason = endingText(ending);
        this.report({ event: "exited", node, reason, command: this.#commandOf(node) });
      });
    for (let known = leaderOf(first); ;) {
      const statuses = await statusesOf(config);
      // Waiting here lets the report of an exit precede that of its consequences.
      await sleep(POLL_MS, signal);
      if (signal.aborted) return;
      for (const [node, before] of this.#replaced) {
        const pid = statuses[node]?.pid;
        if (pid === before || pid === this.#processes[node]!.pid) continue;
        this.#replaced.set(node, pid);
        const command = this.#commandOf(node);
        this.report(pid ? { event: "up", node, pid } : { event: "down", node, command });
      }
      const leader = leaderOf(statuses);
      if (leader?.node !== known?.node || leader?.term !== known?.term)
        this.report(leader === null ? { event: "no-leader" } : { event: "leader", ...leader });
      known = leader;
    }
  }

  /** With absolute paths, since it will be pasted into another terminal. */
  #commandOf(node: number): string {
    const { argument, root, flags } = this.#setting;
    const folder = resolve(nodeFolder(root, node));
    const trace = flags.trace && resolve(flags.trace);
    return serveCommand(folder, isBundled(argument) ? argument : resolve(argument), trace);
  }

  #ready(statuses: Statuses): Ready {
    const { argument, config, root, flags } = this.#setting;
    const leader = leaderOf(statuses);
    const nodes = statuses.map((status, node) => {
      const view: { role?: unknown; leader?: unknown } = status!.view;
      const role = view.leader === null && !config.founders.includes(node) ? "spare" : view.role;
      const url = urlOf(config.nodes[node]!);
      return { node, pid: status!.pid, url, role: typeof role === "string" ? role : "" };
    });
    const members = membersOf(config, statuses);
    const { url } = nodes[members.find((node) => node !== (leader?.node ?? 0)) ?? members[0]!]!;
    const temporary = flags.data === undefined;
    const folder = resolve(root);
    return {
      event: "ready",
      version: 1,
      protocol: argument,
      folder,
      temporary,
      leader,
      url,
      nodes,
    };
  }
}
