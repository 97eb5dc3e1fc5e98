/**
 * One run of a consensus test. It starts the user's implementation on a host for each node, and
 * connects it to the transport, the clients and the checks of the other files in this folder.
 *
 * A Byzantine node is usually a pair of *twins*: two hosts that run the unchanged code under one identity,
 * each with its own storage. In different partitions they equivocate, and seem to forget their votes
 * (Bano et al., "Twins: BFT Systems Made Robust", OPODIS 2021). A *liar* also sends what
 * correct code cannot (`lies/liars.ts`).
 */
import { range } from "../../base/collections.ts";
import { QUICK_RESTART } from "../../results/constants.ts";
import type { WorldAssumption } from "../kernel/caveats.ts";
import { currentIncarnation, within } from "../kernel/context.ts";
import { faultsOf } from "../kernel/faults.ts";
import type { Run } from "../kernel/interfaces.ts";
import { kill, raise } from "../kernel/lifecycle.ts";
import { marksOf, tally } from "../kernel/marks.ts";
import type {
  AgreedEntry,
  ConsensusState,
  ObservedNode,
  SearchCoverage,
} from "../world/consensus-state.ts";
import type { Stage } from "../world/stage.ts";
import type { Host, WorldBuilder } from "../world/world.ts";
import { AgreedLog } from "./agreed-log.ts";
import { ChangeHistory } from "./change-history.ts";
import {
  activeNodesOf,
  assumeOperations,
  assumeSettings,
  contractVacuity,
  untestedAssumptions,
} from "./coverage.ts";
import { Exchanges } from "./exchanges.ts";
import { Leaders } from "./leaders.ts";
import { Liars, liarsIn, RECEIVED_LIE } from "./lies/liars.ts";
import { IDEAL_SIGNATURE, idealSignatures } from "./lies/signatures.ts";
import { MemberChanges } from "./membership.ts";
import { NodeService } from "./node-service.ts";
import type { ConsensusNode } from "./options.ts";
import { programStarter } from "./program/replica.ts";
import { ClusterRecovery } from "./progress.ts";
import { LogReads } from "./reads.ts";
import { type CalledReplica, isDefectError } from "./requests.ts";
import { ServedRequests } from "./served.ts";
import type { ContractSettings } from "./settings.ts";
import { SlowCalls } from "./slow-calls.ts";
import { stateMachineOf } from "./state-machine.ts";
import { isWriteFailure, NodeStore } from "./storage.ts";
import { NodeTransport } from "./transport.ts";
import { statusProblem, validateReplica } from "./validation.ts";
import {
  AGREEMENT,
  AT_MOST_ONCE,
  DURABILITY,
  EXCLUSIVE_LEADER,
  LINEARIZABLE_READS,
  PROGRESS,
  ONLY_PROPOSED,
  Violations,
} from "./violations.ts";
import { areFaultsOver, LogClients, type RunningNode } from "./workload.ts";

interface ContractContext {
  /** The world's file. */
  readonly file: string;
  /** The kinds of marks in the fault-free run of the search; none during that run. */
  readonly usualMarks: readonly string[];
  /** Whether a step gets all of `stepTimeout`, which the timeout of the whole search may shorten. */
  readonly hasFullStepLimit: boolean;
}

export class ContractRun implements ConsensusState {
  readonly nodes: ObservedNode[] = [];
  isIdle = false;
  readonly #stage: Stage;
  readonly #run: Run;
  readonly #settings: ContractSettings;
  readonly #startReplica: (node: ConsensusNode) => CalledReplica | Promise<CalledReplica>;
  readonly #violations: Violations;
  readonly #log: AgreedLog;
  readonly #reads: LogReads;
  readonly #leaders: Leaders;
  readonly #members: MemberChanges;
  readonly #exchanges: Exchanges;
  readonly #liars: Liars;
  readonly #transport: NodeTransport;
  readonly #clients: LogClients;
  readonly #service: NodeService;
  readonly #recovery: ClusterRecovery;
  readonly #checksProgress: boolean;
  readonly #running = new Set<RunningNode>();

  constructor(stage: Stage, w: WorldBuilder, settings: ContractSettings, context: ContractContext) {
    const { file, usualMarks, hasFullStepLimit } = context;
    const ids = range(settings.nodes + settings.spares).map((at) => `n${at + 1}`);
    this.#stage = stage;
    this.#run = stage.observer.run;
    this.#settings = settings;
    this.#startReplica = settings.start ?? programStarter(stage, settings, file);
    this.#violations = new Violations(stage.properties);
    this.#log = new AgreedLog(
      this.#violations,
      // A liar may propose an old command again.
      settings.retries || settings.clients === "all" || settings.liars > 0,
    );
    this.#reads = new LogReads(this.#log, this.#violations);
    this.#leaders = new Leaders(this.#violations);
    const mayShrinkToOne = settings.nodes < 3 && this.#run.compatibility.hasFullContract;
    this.#members = new MemberChanges(ids, settings, mayShrinkToOne ? 1 : 2);
    this.#exchanges = new Exchanges(this.#run, settings);
    this.#liars = new Liars(this.#run, settings);
    this.#transport = new NodeTransport(this.nodes, settings, this.#exchanges, this.#liars);
    // Before its first message, a node can only be stuck by a mistake in the test.
    if (settings.liars > 0 && hasFullStepLimit)
      this.#run.blamesEndlessStep = (host) =>
        this.nodes.some(({ name, heardAt }) => name === host && heardAt.size > 0);

    const served = new ServedRequests(this.#run, usualMarks);
    const service = new NodeService(this.#run, settings, served, this.nodes, this.#members.initial);
    this.#service = service;
    const ledgers = {
      log: this.#log,
      reads: this.#reads,
      members: this.#members,
      changeHistory: new ChangeHistory(),
      service,
    };
    this.#recovery = new ClusterRecovery(this.#run, settings, {
      ...ledgers,
      nodes: this.nodes,
      leaders: this.#leaders,
      exchanges: this.#exchanges,
      served,
    });
    this.#clients = new LogClients(this.#run, settings, { ...ledgers, recovery: this.#recovery });

    for (const [at, id] of ids.entries()) this.#addNode(w, id, id, at < settings.byzantine);
    for (const id of ids.slice(0, settings.twins)) this.#addNode(w, `${id}-twin`, id, true);

    const invariants = this.#hasLog ? [ONLY_PROPOSED, AGREEMENT, DURABILITY] : [];
    if (this.#hasLog && settings.atMostOnce) invariants.push(AT_MOST_ONCE);
    if (settings.exclusiveLeader) invariants.push(EXCLUSIVE_LEADER);
    for (const name of invariants) this.#violations.declare(name);
    const holds = (): boolean => this.#recovery.isComplete;
    this.#checksProgress =
      settings.progress !== "none" &&
      stage.properties.add({ name: PROGRESS, kind: "eventually", holds, isBuiltIn: true });
  }

  get #hasLog(): boolean {
    return this.#settings.contract === "log";
  }

  get missing(): readonly string[] {
    return this.#log.missing;
  }

  get log(): readonly AgreedEntry[] {
    return this.#log.entries;
  }

  get waitingSince(): number {
    return this.#recovery.waitingSince;
  }

  get isOver(): boolean {
    return (
      this.#violations.reasonFor(LINEARIZABLE_READS) !== null &&
      !this.#stage.properties.skipped.has(LINEARIZABLE_READS)
    );
  }

  get reason(): string | null {
    const property = this.#stage.properties.violated ?? (this.isOver ? LINEARIZABLE_READS : "");
    return property === PROGRESS ? this.#recovery.reason : this.#violations.reasonFor(property);
  }

  observe(): void {
    // This comes first, since the status of a node that stops in mid-step may be half updated.
    if (this.#run.uncaught !== null) this.#excuseFailedWrite(this.#run.uncaught);
    for (const running of this.#running) {
      const { node, process, replica } = running;
      if (replica.status === undefined) continue;
      try {
        const status = within(process, () => replica.status!());
        // A stepped program keeps one frozen status until it reports another.
        if (status === running.status && Object.isFrozen(status ?? {})) continue;
        running.status = status;
        const problem = statusProblem(status);
        if (problem !== null) this.#run.report(`status: ${problem}`, node.name, null);
        else if (this.#leaders.update(node, status)) this.#clients.greet(running);
      } catch (error) {
        raise(process, error, false);
      }
    }
    if (this.#settings.exclusiveLeader) this.#leaders.checkExclusion(this.nodes);
    if (this.#run.uncaught !== null) this.#excuseByzantine(this.#run.uncaught);

    this.#clients.readAtRivals();
    this.#recovery.advance();
    if (this.#checksProgress && this.#exchanges.livelock !== null)
      this.#stage.properties.violated ??= PROGRESS;
  }

  /** To stop at a failed write is a correct response to it, so the node only crashes. */
  #excuseFailedWrite({ host, error }: NonNullable<Run["uncaught"]>): void {
    const node = this.nodes.find(({ name }) => name === host);
    if (node === undefined || !isWriteFailure(error)) return;

    this.#run.uncaught = null;
    if (node.machine.incarnation !== null)
      faultsOf(this.#run).crash(node.machine, "crash", QUICK_RESTART);
  }

  /**
   * An uncaught error only stops a Byzantine node. Correct code may assert that nobody else acts under
   * its identity, or that others quote it faithfully, and twins and liars break that by design.
   */
  #excuseByzantine({ host, error }: NonNullable<Run["uncaught"]>): void {
    const node = this.nodes.find(({ name, isByzantine }) => isByzantine && name === host);
    // Before its first message, it has seen nothing that a correct node would not see.
    if (node === undefined || node.heardAt.size === 0) return;

    this.#run.uncaught = null;
    this.#run.assume({ kind: this.#excuseFor(node, error) }, "pass");
    kill(node.machine, "exit", "ends with an uncaught error");
  }

  /**
   * Returns the kind of caveat for an error that a twin or a liar has thrown. Before any lie has
   * arrived, a liar counts as broken, unless it has a twin and throws on purpose.
   */
  #excuseFor({ id }: ObservedNode, error: unknown) {
    if (!liarsIn(this.#settings).includes(id)) return "failed-twin";
    if (marksOf(this.#run).counts.has(RECEIVED_LIE)) return "failed-liar";

    const hasTwin = this.nodes.some(({ name }) => name === `${id}-twin`);
    const isDeliberate = !isDefectError(error) || Object(error).name === "AssertionError";
    return hasTwin && isDeliberate ? "failed-liar" : "broken-liar";
  }

  finish(isBaseline: boolean): void {
    const { history, properties } = this.#stage;
    const hasBegun = this.#hasLog ? this.log.length > 0 : this.#leaders.electedAt !== null;
    const hasStalled = properties.violated === PROGRESS && this.#exchanges.livelock === null;
    this.isIdle = isBaseline && !hasBegun && hasStalled;
    if (this.isIdle) properties.violated = null;
    else if (this.#checksProgress && properties.violated === null) this.#recovery.recordSuccess();

    this.#liars.finish();
    this.#service.finish();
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

  get activeNodes(): string[] {
    return activeNodesOf(this.nodes);
  }

  vacuity(coverage: SearchCoverage): string[] {
    if (this.#hasLog && !coverage.marks.get("commit"))
      return [`no command was committed: ${this.#clients.whyIdle(this.nodes)}`];
    return contractVacuity(this.#settings, this.nodes, this.#stage.properties, coverage);
  }

  adviceOn(fault: string): string {
    if (fault === "diskError") return ": no node has written to a file or to a store that can fail";
    const hasOwnSockets = !this.nodes.some(({ hasSent }) => hasSent);
    return fault === "drop" && hasOwnSockets
      ? ': if the code uses TCP or HTTP, set links: "tcp"'
      : "";
  }

  untested(marks: ReadonlyMap<string, number>): WorldAssumption[] {
    return untestedAssumptions(this.#settings, marks, this.#members.minVoters);
  }

  #addNode(w: WorldBuilder, name: string, id: string, isByzantine: boolean): void {
    const stored = new Map<string, unknown>();
    w.host(name, this.#settings.host ?? {}, (host) => this.#start(node, host, stored));

    const machine = this.#stage.hosts.at(-1)!;
    // A Byzantine node may stop in any way.
    machine.mayExit ||= this.#settings.supervised || isByzantine;
    const node: ObservedNode = {
      name,
      id,
      machine,
      isByzantine,
      phase: "starting",
      status: {},
      applied: [],
      outage: null,
      refusal: null,
      termChangedAt: -Infinity,
      heardAt: new Map(),
      mostApplied: 0,
      hasSent: false,
    };
    this.nodes.push(node);
  }

  async #start(node: ObservedNode, host: Host, stored: Map<string, unknown>): Promise<void> {
    const process = currentIncarnation()!;
    const { electionTimeout, storage, supervised, start } = this.#settings;
    const { id } = node;
    const proposed = new Set<string>();
    node.phase = "starting";
    node.status = {};
    if (storage !== "state") node.applied = [];
    process.onDeath.add((death) => {
      node.status = { ...node.status, isLeader: false };
      node.phase = death === "exit" ? "exited" : "crashed";
      if (death === "exit" && supervised) this.#restart(node);
    });

    const store = new NodeStore(process, stored);
    const slowCalls = new SlowCalls(process);
    const given: ConsensusNode = {
      id,
      members: [...this.#members.initial],
      peers: this.#members.initial.filter((other) => other !== id),
      electionTimeout,
      host,
      storage: store.instant(start === undefined),
      asyncStorage: store.slow(slowCalls),
      slow: slowCalls.slow,
      nextCommand: () => this.#log.newCommand(areFaultsOver(this.#run)),
      assume: (text) => {
        if (typeof text !== "string") process.refuse("node.assume: expected a text");
        this.#run.assume({ kind: "external", text }, "pass");
      },
      ...idealSignatures(id, liarsIn(this.#settings), () => tally(this.#run, IDEAL_SIGNATURE)),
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
    assumeOperations(this.#run, this.#settings, node, replica.read !== undefined);
    node.phase = "running";
    const running = { node, process, replica, proposed, status: null };
    this.#running.add(running);
    process.onDeath.add(() => this.#running.delete(running));
    this.#clients.connect(running);
    this.#transport.listen(process, replica);
  }

  #restart({ machine }: ObservedNode): void {
    this.#run.assume({ kind: "supervisor" });
    faultsOf(this.#run).requestedRestarts.push({
      machine,
      downtime: this.#settings.electionTimeout,
    });
  }
}
