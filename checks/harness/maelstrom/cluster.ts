/**
 * Runs a cluster of the user's program under Maelstrom's protocol. Each node is a process that
 * reads and prints one JSON message per line. This file routes those messages between nodes,
 * built-in services and clients, matches replies to calls, and ends the run if a node breaks the
 * protocol.
 */
import type { FaultOf } from "../../results/faults.ts";
import { type Disturbance, injectFault, type NemesisTarget } from "../nemesis/faults.ts";
import type { FaultRandom, Injected } from "../nemesis/schedule.ts";
import { TestSupervisor, type TestSupervisorOptions } from "../processes/supervisor.ts";
import { setTimeout } from "node:timers/promises";
import type { Random } from "../../base/random.ts";
import { grouped } from "../../base/text.ts";
import { absoluteCommand, whyCannotStart } from "../processes/command.ts";
import {
  MAX_BACKLOG,
  MAX_BODY_DEPTH,
  MAX_STORM,
  MAX_STRAYS,
  megabytes,
} from "../processes/limits.ts";
import { Failed } from "../run/recorder.ts";
import { MessageJournal, type PipeEnvelope } from "./journal.ts";
import {
  type MessageBody,
  lineExcerpt,
  isTooDeep,
  maskNumbers,
  parseMessage,
  quoteLargeIntegers,
  unmaskNumbers,
  type WireMessage,
} from "./message.ts";
import type { LatencyDist } from "./names.ts";
import { isClient, PipeNetwork } from "./network.ts";
import { ProgramNode, type ProgramNodeOptions } from "./node.ts";
import type { JournalEntry } from "./report.ts";
import { createServices } from "./services.ts";
import { StormDetector } from "./storm-detector.ts";
import { MalformedReply, type WireWorkload } from "./workloads.ts";

export interface ClusterOptions extends Omit<TestSupervisorOptions, "names"> {
  /** The program and its arguments. */
  readonly program: readonly string[];
  /** The mean latency between nodes, and to services, in ms. Default: 0. */
  readonly latency?: number | undefined;
  readonly latencyDist?: LatencyDist | undefined;
  /** Seconds after which a node that does not respond or read counts as hung. Default: 10. */
  readonly hangSeconds?: number | undefined;
  /** Gets each message when it is delivered or lost. */
  readonly onMessage?: ((entry: JournalEntry) => void) | undefined;
}

interface Context {
  readonly names: readonly string[];
  readonly wire: WireWorkload;
  readonly random: Random;
  readonly now: () => number;
}

type Interpret = (reply: MessageBody) => unknown;

interface PendingCall {
  readonly node: ProgramNode;
  readonly interpret: Interpret;
  readonly resolve: (answer: unknown) => void;
  readonly reject: (error: unknown) => void;
}

/** The client that sends `init` and the workload's setup. */
const SETUP_CLIENT = "c0";

export class PipeCluster implements NemesisTarget {
  readonly names: readonly string[];
  readonly founders: readonly string[];
  readonly shufflesFirst = true;
  readonly supervisor: TestSupervisor;
  readonly network: PipeNetwork;
  readonly #nodes: readonly ProgramNode[];
  readonly #options: ClusterOptions & Context;
  readonly #journal: MessageJournal;
  readonly #services: ReturnType<typeof createServices>;
  /** All names that a message may have as `src` and `dest`. */
  readonly #addresses: Set<string>;
  /** Each client's last `msg_id`, and its calls that have no reply yet. */
  readonly #clients = new Map<string, { lastId: number; pending: Map<unknown, PendingCall> }>();
  readonly #storm = new StormDetector();
  #calls = 0;
  #repeatsAndStrays = 0;
  /** The number of messages to clients that were not a reply to any call. */
  #strays = 0;
  #firstStray = "";
  #isFaulty = false;
  #stopped: Promise<void> | null = null;

  constructor(options: ClusterOptions & Context) {
    const { folder, names, random, now, latency = 0, latencyDist = "constant" } = options;
    this.#options = options;
    this.names = names;
    this.founders = names;
    const supervisor = new TestSupervisor(options);
    this.supervisor = supervisor;
    this.#journal = new MessageJournal(folder, options.onMessage);
    this.#services = createServices(random);
    this.#addresses = new Set([...names, ...Object.keys(this.#services)]);

    const nodeOptions: ProgramNodeOptions = {
      ...options,
      supervisor,
      command: absoluteCommand(options.program),
      // By default a node counts as hung after 20 times the mean latency, or 10 seconds if that is
      // longer, since a working node may be silent during several round trips.
      hangSeconds: options.hangSeconds ?? Math.max(10, latency / 50),
      isFaulty: () => this.#isFaulty,
      onLine: (node, line, at) => this.#route(node, line, at),
      onDrain: () => this.network.flushSoon(),
      onProblem: (node, message, line) => this.#fail(node, message, line),
    };
    this.#nodes = names.map((name) => new ProgramNode(name, nodeOptions));

    const nodes = this.#nodes;
    const journal = this.#journal;
    const serve = (envelope: PipeEnvelope): void => this.#serve(envelope);
    this.network = new PipeNetwork({ nodes, journal, latency, latencyDist, random, now, serve });

    if (supervisor.signal.aborted) this.#abort();
    else supervisor.signal.addEventListener("abort", this.#abort);
  }

  get warnings(): readonly string[] {
    const strays = `${grouped(this.#strays)} of the messages to clients answered no call`;
    return [
      ...(this.#strays === 0 ? [] : [`${strays}, such as ${this.#firstStray}`]),
      ...this.#journal.warnings,
      ...this.supervisor.logs.flatMap((log) => log.warnings),
    ];
  }

  async inject(name: FaultOf<"harness">, random: FaultRandom): Promise<Injected> {
    this.#setFaulty(true);
    const { description, heal } = await injectFault(this, name, random);
    return {
      description,
      heal: async () => {
        await heal();
        this.#setFaulty(false);
      },
    };
  }

  /** Starts nodes, and resolves once they are set up, or the cluster has stopped. */
  async start(names = this.names): Promise<void> {
    const nodes = this.#nodesNamed(names);
    const startError = whyCannotStart(this.#options.program[0] ?? "");
    if (startError !== null) this.#fail(nodes[0]!, `cannot start: ${startError}`);
    if (this.#stopped === null) await Promise.all(nodes.map((node) => this.#setUp(node)));
  }

  /** Kills nodes all at once. The calls that they have not answered get an unknown outcome. */
  async crash(names: readonly string[]): Promise<void> {
    const nodes = this.#nodesNamed(names);
    const killed = nodes.map((node) => node.kill());
    for (const { pending } of this.#clients.values())
      for (const [id, { node, reject }] of pending)
        if (nodes.includes(node) && pending.delete(id)) reject(new Error("the node crashed"));
    if (this.#stopped === null) for (const name of names) this.network.discard(name);
    await Promise.all(killed);
  }

  setPaused(names: readonly string[], isPaused: boolean): void {
    for (const node of this.#nodesNamed(names)) node.setPaused(isPaused);
  }

  disturb(fault: Disturbance, name: string): Injected {
    this.network.fault = { ...fault, name };
    return { description: fault.description, heal: () => (this.network.fault = null) };
  }

  /** Sends a client's request, and resolves to what `interpret` makes of the reply. */
  async call(client: string, name: string, body: MessageBody, interpret: Interpret) {
    const node = this.#nodes.find((candidate) => candidate.name === name)!;
    if (node.state === "down" || node.state === "starting") throw new Failed("the node is down");
    if (!this.#isFaulty) {
      node.expect(body.type as string);
      this.#storm.recordCall(name);
    }
    return this.#request(client, node, body, interpret);
  }

  /**
   * Waits for each node that has printed nothing since it got a client's request, until it prints
   * or is declared hung. Without this, a run shorter than the hang timeout would miss a hung node.
   */
  async settle(): Promise<void> {
    while (this.#nodes.some((node) => node.isSilent)) await setTimeout(50);
  }

  /** Kills all nodes, and closes the message journal and the logs. May be called repeatedly. */
  stop(): Promise<void> {
    // Close the network first, or messages in flight would reach killed nodes and count as lost.
    if (this.#stopped === null) this.network.close();
    return (this.#stopped ??= Promise.all(this.#nodes.map((node) => node.kill())).then(async () => {
      this.supervisor.signal.removeEventListener("abort", this.#abort);
      await this.crash(this.names);
      this.#journal.close();
      await this.supervisor.close();
    }));
  }

  readonly #abort = (): void => void this.stop();

  #nodesNamed(names: readonly string[]): readonly ProgramNode[] {
    return this.#nodes.filter(({ name }) => names.includes(name));
  }

  #setFaulty(isFaulty: boolean): void {
    this.#isFaulty = isFaulty;
    for (const name of this.names) this.#storm.reset(name);
  }

  async #setUp(node: ProgramNode): Promise<void> {
    const init = { type: "init", node_id: node.name, node_ids: this.names };
    await node.start();

    for (const body of [init, ...this.#options.wire.setup]) {
      if (node.state !== "starting") return;
      const type = body.type as string;
      node.expect(type);
      await this.#request(SETUP_CLIENT, node, body, (reply) => {
        if (reply.type === `${type}_ok`) return;
        const found = lineExcerpt(JSON.stringify(reply));
        if (reply.type !== "error")
          throw new MalformedReply(`expected ${type}_ok, but got ${found}`);
        const hint = body === init ? "" : "; does -w name a workload that it implements?";
        this.#fail(node, `refused ${type} with ${found}${hint}`, node.lines);
      }).catch(() => {});
    }
    if (node.state === "starting") node.serve();
  }

  #request(src: string, node: ProgramNode, body: MessageBody, interpret: Interpret) {
    const client = this.#clients.getOrInsertComputed(src, () => ({
      lastId: 0,
      pending: new Map(),
    }));
    this.#addresses.add(src);
    this.#calls++;
    const message = { src, dest: node.name, body: { ...body, msg_id: ++client.lastId } };
    return new Promise<unknown>((resolve, reject) => {
      client.pending.set(client.lastId, { node, interpret, resolve, reject });
      this.network.send(src, message, JSON.stringify(message), this.#options.now());
    });
  }

  #route(node: ProgramNode, line: string, at: number): void {
    const message = parseMessage(line);
    if (typeof message === "string") return this.#refuse(node, message, line);

    const { src, dest, body } = message;
    const unknown = [src, dest].find((name) => !this.#addresses.has(name));
    if (unknown !== undefined) {
      const what = `a message ${unknown === src ? "from" : "to"} "${lineExcerpt(unknown)}"`;
      return this.#refuse(node, `${what}, which is no node, client or service`, line);
    }
    if ((isClient(dest) || dest in this.#services) && isTooDeep(body))
      return this.#refuse(node, `a message that is nested more than ${MAX_BODY_DEPTH} deep`, line);

    this.network.send(node.name, message, line, at);
    if (isClient(dest)) this.#complete(node, message, line);
    else if (this.network.isFlooded) this.#reportBacklogFlood();
    else if (this.#storm.countAndCheck(node.name, line))
      this.#failFlood(node, MAX_STORM, "were printed while calls waited for a reply", line);
  }

  #complete(node: ProgramNode, { dest, body }: WireMessage, line: string): void {
    const { pending } = this.#clients.get(dest)!;
    const call = pending.get(body.in_reply_to);
    if (call === undefined) return this.#noteStray(node, dest, body, line);
    pending.delete(body.in_reply_to);
    this.#storm.reset(call.node.name);

    const exact = quoteLargeIntegers(line);
    try {
      call.resolve(call.interpret(exact === line ? body : (JSON.parse(exact) as WireMessage).body));
    } catch (error) {
      if (error instanceof MalformedReply)
        this.#fail(node, `sent a malformed reply: ${error.message}`, node.lines);
      call.reject(error);
    }
  }

  /**
   * Handles a node's message to a client if `in_reply_to` matches no pending call. As in Maelstrom,
   * the message is ignored apart from a warning. The run fails only if this happens while the node
   * is being initialised, or too often (`MAX_STRAYS`).
   */
  #noteStray(node: ProgramNode, client: string, body: MessageBody, line: string): void {
    const id = body.in_reply_to;
    const { lastId, pending } = this.#clients.get(client)!;
    // A repeated reply is no mistake: the network may have repeated the request.
    const isRepeat = typeof id === "number" && id >= 1 && id <= lastId;
    const refuse = (what: string): void => this.#refuse(node, what, line);
    const isSetup =
      client === SETUP_CLIENT && [...pending.values()].some((call) => call.node === node);
    if (isSetup && !isRepeat)
      return refuse('a reply whose "in_reply_to" is not the "msg_id" of the request');

    if (++this.#repeatsAndStrays > MAX_STRAYS + 100 * this.#calls)
      return refuse("a flood of messages to clients that answer no call");
    if (isRepeat) return;
    if (this.#strays++ === 0)
      this.#firstStray = `line ${grouped(node.lines)} of ${node.name}: ${lineExcerpt(line)}`;
  }

  #serve({ to: service, line }: PipeEnvelope): void {
    if (this.#stopped !== null) return;
    const { src, body } = JSON.parse(maskNumbers(line)) as WireMessage;
    const id = body.msg_id === undefined ? {} : { in_reply_to: body.msg_id };
    const result = this.#services[service]!(src, body);
    const reply = { src: service, dest: src, body: { ...result, ...id } };
    const text = unmaskNumbers(JSON.stringify(reply));

    // A node may forge a request whose `src` is a built-in service, such as `lin-kv`. Send no
    // reply: that service would take the reply as a request, and the services would answer each
    // other forever.
    if (src in this.#services) return;
    this.network.send(service, reply, text, this.#options.now());
    const requester = isClient(src) && this.#clients.get(src)!.pending.get(body.msg_id)?.node;
    if (requester) this.#complete(requester, reply, text);
    else if (this.network.isFlooded) this.#reportBacklogFlood();
  }

  #reportBacklogFlood(): void {
    const link = this.network.busiestLink();
    const { from, to, line } = link.at(-1)!;
    const node = this.#nodes.find(({ name }) => name === (from in this.#services ? to : from))!;
    this.#failFlood(node, MAX_BACKLOG, `are undelivered, the most from ${from} to ${to}`, line);
  }

  #failFlood(node: ProgramNode, limit: number, what: string, example: string): void {
    const evidence = `${megabytes(limit)} of messages ${what}, such as ${lineExcerpt(example)}`;
    this.#fail(node, `floods the network: ${evidence}`, node.lines);
  }

  #refuse(node: ProgramNode, what: string, line: string): void {
    this.#fail(node, `printed ${what}: ${lineExcerpt(line)}`, node.lines);
  }

  #fail(node: ProgramNode, message: string, line: number | null = null): void {
    if (this.#stopped === null) this.supervisor.fail(node.name, message, line);
  }
}
