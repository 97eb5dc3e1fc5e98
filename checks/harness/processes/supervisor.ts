/**
 * The supervisor of the nodes' processes: starts, pauses and ends them, and notices their exits.
 */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import type { ProgramProblem } from "../../results/test-report.ts";
import { megabytes } from "./limits.ts";
import { StderrLog, type StderrLogOptions } from "./logs.ts";
import { type ProcessGroup, startGroup } from "../../base/host/process-group.ts";

/** One process of a node, from its start to its exit. */
export interface SupervisedProcess extends ProcessGroup {
  /**
   * Whether the supervisor was asked to stop this process, as opposed to the process exiting by
   * itself.
   */
  readonly isStopRequested: boolean;
}

/** The latest process of a node. */
interface Slot {
  isStopRequested: boolean;
  /** The running process group; null until it has been spawned. */
  group: ProcessGroup | null;
  readonly ended: Promise<unknown>;
}

export class Supervisor {
  readonly #slots = new Map<string, Slot>();

  /**
   * Starts a process for a node, after waiting for the node's previous process to end. The caller
   * must read its output. Rejects if the system is out of processes or file descriptors.
   */
  async start(node: string, command: readonly string[], cwd: string): Promise<SupervisedProcess> {
    const previous = Promise.resolve(this.#slots.get(node)?.ended);
    const started = previous.then(() => startGroup(command, cwd));
    const ended = started.then((group) => group.ended).catch(() => {});
    const slot: Slot = { isStopRequested: false, group: null, ended };
    this.#slots.set(node, slot);

    slot.group = await started;
    if (slot.isStopRequested) slot.group.signal("SIGKILL");
    return {
      ...slot.group,
      get isStopRequested() {
        return slot.isStopRequested;
      },
    };
  }

  setPaused(node: string, isPaused: boolean): void {
    this.#slots.get(node)?.group?.signal(isPaused ? "SIGSTOP" : "SIGCONT");
  }

  /** Kills the node's whole process group, and resolves once its output is read. */
  async kill(node: string): Promise<void> {
    await this.#end(node, (group) => group.signal("SIGKILL"));
  }

  /**
   * Asks a node to end, and kills it after `ms`. Resolves to whether it ended in time.
   * @param requestExit by default sends SIGTERM, and SIGCONT in case the node is paused.
   */
  async terminate(node: string, ms: number, requestExit = sendSigterm): Promise<boolean> {
    let isLate = false;
    const timer = setTimeout(() => {
      isLate = true;
      void this.kill(node);
    }, ms);
    await this.#end(node, requestExit);
    clearTimeout(timer);
    return !isLate;
  }

  async #end(node: string, requestExit: (group: ProcessGroup) => void): Promise<void> {
    const slot = this.#slots.get(node);
    if (slot === undefined) return;
    slot.isStopRequested = true;
    if (slot.group !== null) requestExit(slot.group);
    await slot.ended;
  }
}

const sendSigterm = ({ signal }: ProcessGroup): void => {
  signal("SIGTERM");
  signal("SIGCONT");
};

export interface TestSupervisorOptions extends StderrLogOptions {
  readonly names: readonly string[];
  /** Interrupts the run. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * A supervisor for test runs. It also saves each node's standard error, and aborts the run when a
 * node misbehaves.
 */
export class TestSupervisor extends Supervisor {
  /** Aborted when the user interrupts the run, or when `fail` reports a misbehaving node. */
  readonly signal: AbortSignal;
  /** The standard error of each node, in the order of the `names` option. */
  readonly logs: readonly StderrLog[];
  readonly #failed = new AbortController();
  #problem: Omit<ProgramProblem, "stderr"> | null = null;

  constructor(options: TestSupervisorOptions) {
    super();
    const { folder, names, signal } = options;
    this.signal = AbortSignal.any([this.#failed.signal, ...(signal ? [signal] : [])]);
    mkdirSync(join(folder, "node-logs"), { recursive: true });
    this.logs = names.map((name) => new StderrLog(name, options));
  }

  get problem(): ProgramProblem | null {
    return this.#problem && { ...this.#problem, stderr: this.#logOf(this.#problem.node).lastLines };
  }

  override async start(node: string, command: readonly string[], cwd: string) {
    const process = await super.start(node, command, cwd);
    const log = this.#logOf(node);
    log.endLine();
    process.stderr.on("data", (chunk: Buffer) => {
      log.write(chunk);
      if (log.isFlooded && !process.isStopRequested)
        this.fail(node, `floods its standard error: ${megabytes(log.size)} so far`);
    });
    return process;
  }

  /**
   * Aborts the run because a node misbehaved. Only the first problem is kept, as later ones tend to
   * follow from it.
   */
  fail(node: string, message: string, line: number | null = null): void {
    this.#problem ??= { node, line, message };
    this.#failed.abort();
  }

  /** Kills all nodes, and completes their logs. Call it once. */
  async close(): Promise<void> {
    await Promise.all(this.logs.map(({ node }) => this.kill(node)));
    for (const log of this.logs) log.close();
  }

  #logOf(node: string): StderrLog {
    return this.logs.find((log) => log.node === node)!;
  }
}
