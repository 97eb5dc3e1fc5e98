/** A node: a `Host` on a data folder, TCP connections and Node's timers. */
import type { Answer, Boot, Core, Event, Timer, Types } from "../core.ts";
import { traced } from "../trace.ts";
import { type ClusterConfig, nodeOf, parseConfig } from "./config.ts";
import { Host } from "./host.ts";
import { jsonLogger, type Logger, nodeLogger } from "./logger.ts";
import { metricsOf } from "./metrics.ts";
import { inFolder, messageOf, NodeError, quoted } from "./node-error.ts";
import { Requests } from "./requests.ts";
import type { NodeOptions, NodeStatus, RunningNode } from "./running-node.ts";
import { assertOwnFolder, readDataFolder } from "./storage/data-folder.ts";
import { nodeDisk } from "./storage/disk.ts";
import { lockFolder } from "./storage/lock.ts";
import { Log } from "./storage/log.ts";
import { Timers } from "./timers.ts";
import { TraceFile } from "./trace-file.ts";
import { Transport } from "./transport/transport.ts";

/** The node stops reading from its peers when this much has arrived during one sync. */
const BACKLOG_BYTES_MAX = 32 * 2 ** 20;

/** The fields of a view whose changes are logged. */
const WATCHED = ["role", "leader", "term"] as const;

type Watched = Partial<Record<(typeof WATCHED)[number], string | number | null>>;

/**
 * Starts a node from its data folder. If that fails, no port, lock or timer remains.
 * @throws NodeError if the folder is missing, in use, damaged or another node's, or the port is taken
 */
export const startNode = async <T extends Types, C extends Core<T>>(
  options: NodeOptions<T, C>,
): Promise<RunningNode<T, C>> => {
  const { folder, self, disk = nodeDisk } = options;
  const config = parseConfig(options.config);
  assertOptions(options, config);
  const identity = readDataFolder(folder, disk);
  assertOwnFolder(folder, identity, config, self);
  const node = new Node({ ...options, config }, identity.privateKey);
  await node.start();
  return node;
};

const assertOptions = <T extends Types>(options: NodeOptions<T>, config: ClusterConfig): void => {
  const { protocol, self, sync = "adaptive" } = options;
  nodeOf(config, self);
  if (protocol.name !== config.protocol)
    throw new NodeError(
      `the configuration is for protocol ${quoted(config.protocol)}, not ${quoted(protocol.name)}`,
    );
  if (!["adaptive", "blocking", "pool"].includes(sync))
    throw new NodeError(`sync must be adaptive, blocking or pool, not ${quoted(sync)}`);
  for (const name of ["segmentBytes", "linkTimeout", "requestTimeout"] as const) {
    const value = options[name];
    if (value !== undefined && !(typeof value === "number" && value > 0))
      throw new NodeError(`${name} must be a positive number, not ${quoted(value)}`);
  }
};

class Node<T extends Types, C extends Core<T>> implements RunningNode<T, C> {
  readonly config: ClusterConfig;
  readonly self: number;
  readonly stopped: Promise<Error | null>;
  readonly #options: NodeOptions<T, C>;
  readonly #logger: Logger;
  readonly #transport: Transport<T["message"]>;
  readonly #requests: Requests<T["result"]>;
  readonly #timers = new Timers<string>((name) => this.#take({ kind: "timer", name }));
  readonly #startedAt = performance.now();
  /** These two are missing only while `start` runs. */
  #log!: Log<T["record"]>;
  #host!: Host<T, C>;
  #trace: TraceFile | undefined;
  #unlock = (): void => {};
  #resolveStopped!: (failure: Error | null) => void;
  #isRunning = false;
  #failure: Error | null = null;
  #incarnation = 0;
  #backlogBytes = 0;
  #watched: Watched = {};

  constructor(options: NodeOptions<T, C>, privateKey: string) {
    const { config, self, protocol, logger = jsonLogger(), requestTimeout = 30_000 } = options;
    this.#options = options;
    this.config = config;
    this.self = self;
    this.stopped = new Promise((resolve) => (this.#resolveStopped = resolve));
    this.#logger = nodeLogger(logger, self);
    this.#requests = new Requests(requestTimeout, (error) => this.#fail(error));
    this.#transport = new Transport({
      ...options,
      privateKey,
      codec: protocol.codecs.message,
      logger: this.#logger,
      onLink: (peer, up) => this.#take({ kind: "link", peer, up }),
      onMessages: (from, messages, bytes) => this.#receive(from, messages, bytes),
    });
  }

  get core(): C {
    return this.#host.core;
  }

  async start(): Promise<void> {
    const { folder, protocol, trace } = this.#options;
    try {
      this.#unlock = await lockFolder(folder);
      if (trace !== undefined) this.#trace = new TraceFile(trace, this.config.cluster);
      await this.#transport.listen();
      const boot = await this.#recover();
      if (this.#failure !== null) throw this.#failure;
      this.#host = this.#hostOf(boot);
      const { incarnation, records } = boot;
      this.#logger.info(
        { event: "start", cluster: this.config.cluster, incarnation, records: records.length },
        `node ${this.self} of ${protocol.name} has started`,
      );
    } catch (error) {
      await this.#close();
      throw inFolder(folder, error);
    }
    this.#isRunning = true;
    this.#transport.start();
  }

  request(request: T["request"]): Promise<Answer<T["result"]>> {
    try {
      this.#options.protocol.codecs.request.encode(request);
    } catch (error) {
      this.#logger.warn({ event: "bad-request" }, `a request is malformed: ${messageOf(error)}`);
      return Promise.resolve({ outcome: "refused", reason: "bad-request" });
    }
    return new Promise((resolve) => this.submit(request, resolve));
  }

  submit(request: T["request"], answered: (answer: Answer<T["result"]>) => void): void {
    if (!this.#isRunning) return answered({ outcome: "refused", reason: "stopped" });
    this.#take({ kind: "request", id: this.#requests.add(answered), request });
  }

  status(): NodeStatus {
    const { rss, heapUsed } = process.memoryUsage();
    const { user, system } = process.cpuUsage();
    return {
      cluster: this.config.cluster,
      protocol: this.config.protocol,
      node: this.self,
      incarnation: this.#incarnation,
      pid: process.pid,
      uptimeMs: Math.round(performance.now() - this.#startedAt),
      view: this.core.view(),
      links: this.#transport.status(),
      log: this.#log.status(),
      requests: this.#requests.status(),
      memory: { rss, heapUsed },
      cpuMs: (user + system) / 1000,
    };
  }

  metrics(): string {
    return metricsOf(this.status());
  }

  async stop(): Promise<void> {
    if (!this.#isRunning) return void (await this.stopped);
    this.#isRunning = false;
    // Closing waits for the disk, and the process may be killed meanwhile.
    const cause = this.#failure;
    if (cause !== null) this.#logFailure(cause);
    await this.#close();
    this.#resolveStopped(this.#failure);
    if (this.#failure === null) this.#logger.info({ event: "stop" }, "the node has stopped");
    else if (cause === null) this.#logFailure(this.#failure);
  }

  #logFailure(failure: Error): void {
    const stack = failure instanceof NodeError ? undefined : failure.stack;
    this.#logger.error({ event: "failure", stack }, `the node has stopped: ${failure.message}`);
  }

  async #recover(): Promise<Boot<T>> {
    const { protocol, disk = nodeDisk } = this.#options;
    const { log, records, incarnation } = await Log.open({
      ...this.#options,
      disk,
      owner: { cluster: this.config.cluster, node: this.self },
      codec: protocol.codecs.record,
      logger: this.#logger,
      onProgress: () => this.#resumeReading(),
      onFailure: (error) => this.#fail(error),
    });
    this.#log = log;
    this.#incarnation = incarnation;
    return { self: this.self, peers: this.config.founders, incarnation, records };
  }

  #hostOf(boot: Boot<T>): Host<T, C> {
    const { protocol } = this.#options;
    const trace = this.#trace;
    // A callback may stop the node in the middle of a turn, whose rest must then do nothing.
    return new Host(trace ? traced(protocol, trace.write, this.config.cluster) : protocol, boot, {
      now: () => performance.now(),
      schedule: (turn) => void setImmediate(() => this.#endTurn(turn)),
      setTimer: (timer) => this.#setTimer(timer),
      append: (records, synced) => {
        if (this.#isRunning) this.#log.append(records, () => this.#guard(synced));
      },
      compact: (records) => {
        if (this.#isRunning) this.#log.compact(records);
      },
      send: (to, messages) => this.#transport.send(to, messages),
      deliver: (event) => this.#deliver(event),
    });
  }

  /** An exception leaves the core in an unknown state, so nothing more of it may be carried out. */
  #guard(work: () => void): void {
    if (!this.#isRunning) return;
    try {
      work();
    } catch (error) {
      this.#fail(error);
    }
  }

  #take(input: Parameters<Host<T, C>["take"]>[0]): void {
    this.#guard(() => this.#host.take(input));
  }

  #receive(from: number, messages: readonly T["message"][], bytes: number): void {
    for (const message of messages) this.#take({ kind: "message", from, message });
    if (this.#log.isBusy && (this.#backlogBytes += bytes) > BACKLOG_BYTES_MAX)
      this.#transport.setReading(false);
  }

  #resumeReading(): void {
    this.#backlogBytes = 0;
    this.#transport.setReading(true);
  }

  #endTurn(turn: () => void): void {
    this.#guard(() => {
      turn();
      const view: Watched = this.core.view();
      if (WATCHED.every((name) => view[name] === this.#watched[name])) return;
      this.#watched = Object.fromEntries(WATCHED.map((name) => [name, view[name]]));
      const shown = WATCHED.filter((name) => view[name] !== undefined);
      const message = shown.map((name) => `${name} ${String(view[name] ?? "unknown")}`).join(", ");
      this.#logger.info({ event: "view", ...this.#watched }, message);
    });
  }

  #setTimer({ name, after }: Timer): void {
    if (after === null) return this.#timers.cancel(name);
    const [min, max] = after;
    this.#timers.set(name, min === max ? min : min + Math.random() * (max - min));
  }

  #deliver(event: Event<T["result"]>): void {
    if (!this.#isRunning) return;
    if (event.kind !== "answer") return this.#options.onEvent?.(event);
    this.#requests.answer(
      event.id,
      event.outcome === "done"
        ? { outcome: "done", result: event.result }
        : { outcome: event.outcome, reason: event.reason },
    );
  }

  #fail(error: unknown): void {
    this.#failure ??= error instanceof Error ? error : new Error(messageOf(error));
    if (this.#isRunning) void this.stop();
  }

  async #close(): Promise<void> {
    this.#transport.close();
    this.#requests.close();
    // The turn that stopped the node ends first: it may be writing the log, or set timers.
    await Promise.resolve();
    this.#timers.clear();
    await (this.#log as Log<T["record"]> | undefined)?.close();
    this.#trace?.close();
    this.#unlock();
  }
}
