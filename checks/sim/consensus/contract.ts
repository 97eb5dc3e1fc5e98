/**
 * One run of a consensus test. It starts the user's implementation on a host for each node, and
 * connects it to the transport, the clients and the checks of the other files in this folder.
 *
 * A Byzantine node is a pair of *twins*: two hosts that run the unchanged code under one identity,
 * each with its own storage. In different partitions they equivocate, and seem to forget their votes
 * (Bano et al., "Twins: BFT Systems Made Robust", OPODIS 2021).
 */
import { range } from "../../base/collections.ts";
import { unknownName } from "../../base/names.ts";
import { grouped } from "../../base/text.ts";
import { currentIncarnation, within } from "../kernel/context.ts";
import type { Incarnation, Run } from "../kernel/interfaces.ts";
import { kill, raise } from "../kernel/lifecycle.ts";
import { isObjectPrototype } from "../realms.ts";
import type { AgreedEntry, ConsensusState, ObservedNode } from "../world/consensus-state.ts";
import type { Stage } from "../world/stage.ts";
import type { Host, WorldBuilder } from "../world/world.ts";
import { AgreedLog } from "./agreed-log.ts";
import { assumeSettings, untestedFeatures } from "./coverage.ts";
import { Leaders, statusProblem } from "./leaders.ts";
import { MemberChanges } from "./membership.ts";
import type { ConsensusNode, Replica } from "./options.ts";
import { programStarter } from "./program/replica.ts";
import { electionStall, logStall } from "./progress.ts";
import { LogReads } from "./reads.ts";
import type { ContractSettings } from "./settings.ts";
import { stateMachineOf } from "./state-machine.ts";
import { nodeStorageOf } from "./storage.ts";
import { NodeTransport } from "./transport.ts";
import {
  AGREEMENT,
  AT_MOST_ONCE,
  DURABILITY,
  ELECTION_SAFETY,
  EXCLUSIVE_LEADER,
  LINEARIZABLE_READS,
  PROGRESS,
  ONLY_PROPOSED,
  Violations,
} from "./violations.ts";
import { areFaultsOver, LogClients, type RunningNode } from "./workload.ts";

const OPERATIONS = ["receive", "propose", "read", "status", "compact", "addMember", "removeMember"];

/** An election has settled once its leader has lasted for this many election timeouts. */
const STABLE_TIMEOUTS = 3;

export class ContractRun implements ConsensusState {
  readonly nodes: ObservedNode[] = [];
  isIdle = false;
  readonly #stage: Stage;
  readonly #run: Run;
  readonly #settings: ContractSettings;
  readonly #startReplica: NonNullable<ContractSettings["start"]>;
  readonly #violations: Violations;
  readonly #log: AgreedLog;
  readonly #reads: LogReads;
  readonly #leaders: Leaders;
  readonly #members: MemberChanges;
  readonly #transport: NodeTransport;
  readonly #clients: LogClients;
  readonly #running = new Set<RunningNode>();
  /** The nodes whose own code has ended their process. Unlike a crash, that excuses no stall. */
  readonly #exited = new Set<ObservedNode>();

  constructor(stage: Stage, w: WorldBuilder, settings: ContractSettings, file: string) {
    const ids = range(settings.nodes + settings.spares).map((at) => `n${at + 1}`);
    this.#stage = stage;
    this.#run = stage.observer.run;
    this.#settings = settings;
    this.#startReplica = settings.start ?? programStarter(this.#run, settings.program!, file);
    this.#violations = new Violations(stage.properties);
    this.#log = new AgreedLog(this.#violations);
    this.#reads = new LogReads(this.#log, this.#violations);
    this.#leaders = new Leaders(this.#violations);
    this.#members = new MemberChanges(ids, settings.nodes);
    this.#transport = new NodeTransport(this.nodes, settings);
    this.#clients = new LogClients(this.#run, settings, {
      log: this.#log,
      reads: this.#reads,
      members: this.#members,
    });

    for (const [at, id] of ids.entries()) this.#addNode(w, id, id, at < settings.twins);
    for (const id of ids.slice(0, settings.twins)) this.#addNode(w, `${id}-twin`, id, true);

    const invariants = this.#hasLog ? [ONLY_PROPOSED, AGREEMENT, DURABILITY] : [];
    if (this.#hasLog && settings.atMostOnce) invariants.push(AT_MOST_ONCE);
    if (settings.exclusiveLeader) invariants.push(EXCLUSIVE_LEADER);
    for (const name of invariants) this.#violations.declare(name);
    const holds = (): boolean => this.#stall() === null;
    if (settings.progress !== "none")
      stage.properties.add({ name: PROGRESS, kind: "eventually", holds, isBuiltIn: true });
  }

  get #hasLog(): boolean {
    return this.#settings.contract === "log";
  }

  get log(): readonly AgreedEntry[] {
    return this.#log.entries;
  }

  get isOver(): boolean {
    return (
      this.#violations.reasonFor(LINEARIZABLE_READS) !== null &&
      !this.#stage.properties.skipped.has(LINEARIZABLE_READS)
    );
  }

  get reason(): string | null {
    const property = this.#stage.properties.violated ?? (this.isOver ? LINEARIZABLE_READS : "");
    if (property !== PROGRESS) return this.#violations.reasonFor(property);

    const { now, quietAt } = this.#run;
    const calm = `${grouped(Math.floor(now - quietAt))} ms without a fault`;
    return `after ${calm}, ${this.#stall()}; the option \`settle\` allows more time`;
  }

  observe(): void {
    for (const running of this.#running) {
      const { node, process, replica } = running;
      if (replica.status === undefined) continue;
      try {
        const status = within(process, () => replica.status!());
        const problem = statusProblem(status);
        if (problem !== null) this.#run.report(`status: ${problem}`, node.name, null);
        else if (this.#leaders.update(node, status)) this.#clients.greet(running);
      } catch (error) {
        raise(process, error, false);
      }
    }
    if (this.#settings.exclusiveLeader) this.#leaders.checkExclusion(this.nodes);
    if (this.#run.uncaught !== null) this.#excuseTwin(this.#run.uncaught.host);
  }

  /**
   * An uncaught error only stops a twin. Correct code may assert that nobody else acts under its
   * identity, and a twin breaks that assertion by design.
   */
  #excuseTwin(host: string): void {
    const twin = this.nodes.find(({ name, isByzantine }) => isByzantine && name === host);
    // Before the first message, a twin has seen nothing that a correct node would not see.
    if (twin === undefined || !this.#transport.isUsed) return;

    this.#run.uncaught = null;
    this.#run.assume({ kind: "failed-twin" }, "pass");
    kill(twin.machine, "exit", "ends with an uncaught error");
  }

  finish(isBaseline: boolean): void {
    const { history, properties } = this.#stage;
    const hasBegun = this.#hasLog ? this.log.length > 0 : this.#leaders.electedAt !== null;
    this.isIdle = isBaseline && !hasBegun && properties.violated === PROGRESS;
    if (this.isIdle) properties.violated = null;

    assumeSettings(this.#run, this.#settings, this.nodes);
    if (
      !this.#violations.isChecked(LINEARIZABLE_READS) ||
      properties.skipped.has(LINEARIZABLE_READS)
    )
      return;

    history.property = { name: LINEARIZABLE_READS, options: { object: "register", initial: 0 } };
    history.checkableResponses = this.#reads.count;
    for (const operation of this.#reads.history()) history.operations.push(operation);
  }

  vacuity(marks: ReadonlyMap<string, number>): string[] {
    const { twins, exclusiveLeader } = this.#settings;
    const reasons = [];
    if (this.#hasLog && !marks.get("commit"))
      reasons.push(`no command was committed: ${this.#whyIdle()}`);

    const checksLeaders =
      !this.#hasLog || exclusiveLeader || this.#violations.isChecked(ELECTION_SAFETY);
    if (reasons.length === 0 && checksLeaders && !marks.get("election"))
      reasons.push("no `status` ever reported its node as the leader");
    if (this.#stage.properties.declared.length === 0)
      reasons.push("the election has no property: report a `term`, or set `exclusiveLeader`");
    if (twins > 0 && !this.#transport.isUsed)
      reasons.push("no message reached a twin, which only node.send and node.call do");
    return reasons;
  }

  untested(marks: ReadonlyMap<string, number>): string[] {
    return this.#hasLog ? untestedFeatures(marks) : [];
  }

  /** Names the first stage at which a run without a commit got stuck. */
  #whyIdle(): string {
    const starting = this.nodes.find(({ machine }) => !machine.hasFinished);
    if (starting !== undefined)
      return `the \`start\` of ${starting.name} never returned, and it gets no message until then`;

    const { refusals } = this.#clients;
    if (refusals.has("propose"))
      return `\`propose\` failed with ${String(refusals.get("propose"))}`;
    if (this.#log.proposals.size > 0)
      return "commands were proposed, but no node called node.apply";
    return [...this.#running].some(({ replica }) => replica.propose)
      ? "no `status` ever reported its node as the leader"
      : "`start` returns no `propose`, and no node called node.nextCommand";
  }

  /** Says why the cluster has not recovered from its faults yet; null if it has, or cannot. */
  #stall(): string | null {
    const { progress, nodes, twins, electionTimeout } = this.#settings;
    const crashed = this.nodes.filter(
      (node) => node.machine.incarnation === null && !this.#exited.has(node),
    );
    const tolerated = twins > 0 || this.#members.hasChanged ? 0 : (nodes - 1) >> 1;
    if (crashed.length > tolerated) {
      this.#run.assume({ kind: "lost-quorum" }, "pass");
      return null;
    }

    const required = this.nodes.filter(
      (node) =>
        progress === "all" &&
        !node.isByzantine &&
        !crashed.includes(node) &&
        this.#members.isCertainMember(node.id),
    );
    const exited = required.find(({ machine }) => machine.incarnation === null);
    if (exited !== undefined) return `${exited.name} has exited`;
    if (this.#hasLog) return logStall(this.#log, required);

    const lasted = this.#run.now - (this.#leaders.electedAt ?? 0);
    return electionStall(this.nodes, required, lasted >= STABLE_TIMEOUTS * electionTimeout);
  }

  #addNode(w: WorldBuilder, name: string, id: string, isByzantine: boolean): void {
    const stored = new Map<string, unknown>();
    w.host(name, this.#settings.host ?? {}, (host) => this.#start(node, host, stored));

    const machine = this.#stage.hosts.at(-1)!;
    const node: ObservedNode = { name, id, machine, isByzantine, status: {}, applied: [] };
    this.nodes.push(node);
  }

  async #start(node: ObservedNode, host: Host, stored: Map<string, unknown>): Promise<void> {
    const process = currentIncarnation()!;
    const { electionTimeout, storage } = this.#settings;
    const { id } = node;
    const proposed = new Set<string>();
    node.status = {};
    if (storage !== "state") node.applied = [];
    process.onDeath.add((death) => {
      node.status = { ...node.status, isLeader: false };
      if (death === "exit") this.#exited.add(node);
    });

    const given: ConsensusNode = {
      id,
      members: [...this.#members.initial],
      peers: this.#members.initial.filter((other) => other !== id),
      electionTimeout,
      host,
      storage: nodeStorageOf(process, stored),
      nextCommand: () => this.#log.newCommand(areFaultsOver(this.#run)),
      ...this.#transport.endpoint(process, id),
      ...stateMachineOf(node, process, this.#log, proposed),
    };
    const replica = await this.#startReplica(given);
    if (!process.isAlive) return;
    validateReplica(process, replica);

    if (this.#hasLog && replica.read !== undefined) {
      if (this.#stage.history.isDeclared)
        process.refuse("a world has only one history, so `read` excludes w.linearizable");
      this.#violations.declare(LINEARIZABLE_READS, "linearizable");
    }
    const running = { node, process, replica, proposed };
    this.#running.add(running);
    process.onDeath.add(() => this.#running.delete(running));
    this.#clients.connect(running);
    this.#transport.listen(process, replica);
  }
}

/** Refuses a misspelt operation, which would go untested. A class may have further members. */
const validateReplica = (process: Incarnation, replica: Replica): void => {
  if (typeof replica !== "object" || replica === null)
    process.refuse("`start` must return an object such as { receive, propose, status }");

  const names = isObjectPrototype(Object.getPrototypeOf(replica))
    ? Object.keys(replica)
    : OPERATIONS;
  for (const name of names) {
    if (!OPERATIONS.includes(name))
      process.refuse(`the result of \`start\`: ${unknownName("operation", name, OPERATIONS)}`);
    if (!["function", "undefined"].includes(typeof Reflect.get(replica, name)))
      process.refuse(`the result of \`start\`: ${name} must be a function`);
  }
};
