/**
 * The clients of a consensus test. Twice in an election timeout, and as soon as it is elected, a
 * node may get a command, a read, a request to compact its log, a membership change, a transfer of its
 * leadership, and a command that a client retries.
 *
 * The requests depend on the seed, the node and the time, and not on earlier requests. So when
 * shrinking removes a fault, the rest of the run keeps its workload.
 */
import { describeInput } from "../../base/options.ts";
import { listed, nonEmptyTexts } from "../../base/text.ts";
import { Random } from "../../base/random.ts";
import type { Incarnation, Run } from "../kernel/interfaces.ts";
import { mark, MEMBERSHIP_REQUEST, tally } from "../kernel/marks.ts";
import type { ObservedNode } from "../world/consensus-state.ts";
import type { AgreedLog } from "./agreed-log.ts";
import type { ChangeHistory } from "./change-history.ts";
import { NO_LEADER, unreadTally } from "./coverage.ts";
import type { ChangeRequest } from "./final-changes.ts";
import { isLeading } from "./leaders.ts";
import {
  isJointChange,
  type MemberChange,
  type MemberChanges,
  type MemberOperations,
} from "./membership.ts";
import type { ClientService, NodeService } from "./node-service.ts";
import type { Replica } from "./options.ts";
import type { ClusterRecovery } from "./progress.ts";
import type { LogReads } from "./reads.ts";
import { type CalledReplica, performRequest } from "./requests.ts";
import { confirmedTally, JOINT_CHANGE } from "./served.ts";
import type { ContractSettings } from "./settings.ts";

/** A node from the moment that its `start` has returned until it crashes. */
export interface RunningNode {
  readonly node: ObservedNode;
  readonly process: Incarnation;
  readonly replica: CalledReplica;
  /** The commands that were proposed to this process. By applying one, it acknowledges it. */
  readonly proposed: Set<string>;
  /** The latest result of the replica's `status`. */
  status: unknown;
}

/** The probability of each request at each opportunity. */
type Rates = Readonly<
  Record<"propose" | "batch" | "read" | "compact" | "reconfigure" | "transfer" | "retry", number>
>;

/** A `batch` is this many commands at once, so that the logs of rival leaders differ in length. */
const BATCH_SIZE = 5;

/** Each run draws its own rates, since a busy log hides some bugs and an idle log hides others. */
const drawRates = (random: Random): Rates => ({
  propose: random.pick([0.1, 0.4, 1]),
  read: random.pick([0.05, 0.3, 1]),
  compact: random.pick([0.01, 0.1, 0.4]),
  reconfigure: random.pick([0, 0.05, 0.3]),
  batch: random.pick([0.15, 0.3, 0]),
  transfer: random.pick([0.05, 0.3, 0]),
  retry: random.pick([0.2, 1]),
});

const RATES_AFTER_FAULTS: Rates = {
  propose: 0.5,
  batch: 0,
  read: 0.3,
  compact: 0,
  reconfigure: 0,
  transfer: 0,
  retry: 0.2,
};

/** The rate of transfers to a node that a lasting outage has just hit. */
const VICTIM_TRANSFERS = 0.2;
/** Clients retry one acknowledged command in this many, as if the reply had been lost. */
const LOST_REPLIES = 3;

export const areFaultsOver = (run: Run): boolean => !run.choices.isOpen && run.now >= run.quietAt;

interface Ledgers {
  readonly log: AgreedLog;
  readonly reads: LogReads;
  readonly members: MemberChanges;
  readonly changeHistory: ChangeHistory;
  readonly recovery: ClusterRecovery;
  readonly service: NodeService;
}

export class LogClients {
  /** The latest error with which each operation was refused. */
  readonly #refusals = new Map<keyof Replica, unknown>();
  readonly #run: Run;
  readonly #settings: ContractSettings;
  readonly #ledgers: Ledgers;
  readonly #rates: Rates;
  /** With `clients: "all"`, the commands that each running node has yet to get. */
  readonly #relays = new Map<RunningNode, string[]>();
  readonly #running = new Set<RunningNode>();
  /** The number of acknowledgements when deposed leaders were last asked for a read. */
  #acknowledgements = 0;
  #canPropose = false;

  constructor(run: Run, settings: ContractSettings, ledgers: Ledgers) {
    this.#run = run;
    this.#settings = settings;
    this.#ledgers = ledgers;
    this.#rates = drawRates(new Random(run.seed));
  }

  /** Starts the periodic requests to a node. They also keep the clock of an idle cluster going. */
  connect(running: RunningNode): void {
    const period = Math.ceil(this.#settings.electionTimeout / 2);
    const schedule = (): void =>
      this.#after(period - (Math.floor(this.#run.now) % period), running, () => {
        schedule();
        this.#sendRequests(running, Math.floor(this.#run.now / period), false);
      });

    this.#ledgers.members.offer(running.replica);
    this.#canPropose ||= running.replica.propose !== undefined;
    if (this.#settings.clients === "all") this.#relays.set(running, []);
    this.#running.add(running);
    running.process.onDeath.add(() => {
      this.#relays.delete(running);
      this.#running.delete(running);
    });
    schedule();
  }

  /** Sends requests to a new leader, before it has heard from its followers. */
  greet(running: RunningNode): void {
    const batch = -1 - Math.floor(this.#run.now / this.#settings.electionTimeout);
    this.#after(0, running, () => this.#sendRequests(running, batch, true));
  }

  /**
   * After a new acknowledgement, reads at each of several nodes that claim to lead. A deposed leader's
   * reads are stale only briefly, so the periodic requests would seldom show that.
   */
  readAtRivals(): void {
    const { acknowledgements } = this.#ledgers.log;
    if (acknowledgements === this.#acknowledgements) return;

    this.#acknowledgements = acknowledgements;
    for (const running of this.#rivals()) this.#after(0, running, () => this.#read(running));
  }

  /** The correct nodes that offer reads and claim to lead, if there are several. */
  #rivals(): readonly RunningNode[] {
    if (!this.#run.compatibility.hasFullContract) return [];
    const claimants = [...this.#running].filter(
      ({ node, replica }) => isLeading(node) && !node.isByzantine && replica.read,
    );
    return claimants.length > 1 ? claimants : [];
  }

  /** Says where a run without a commit got stuck. */
  whyIdle(nodes: readonly ObservedNode[]): string {
    const starting = nodes.find(({ phase }) => phase === "starting");
    if (starting !== undefined)
      return `the \`start\` of ${starting.name} never returned, and it gets no message until then`;
    if (this.#refusals.has("propose"))
      return `\`propose\` failed with ${String(this.#refusals.get("propose"))}`;
    if (this.#ledgers.log.proposals.size > 0)
      return "commands were proposed, but no node called node.apply";
    return this.#canPropose
      ? NO_LEADER
      : "`start` returns no `propose`, and no node called node.nextCommand";
  }

  #after(delay: number, { process }: RunningNode, action: () => void): void {
    process.setTimer(delay, () => "serves its clients", action);
  }

  #sendRequests(running: RunningNode, batch: number, isNewLeader: boolean): void {
    const { node, replica } = running;
    const { clients = "leader", contract, nodes, retries } = this.#settings;
    if (contract === "election") return;

    const rates = areFaultsOver(this.#run) ? RATES_AFTER_FAULTS : this.#rates;
    const random = new Random(this.#run.seed + (node.machine.id << 24), batch);
    const isDue = (rate: number): boolean => random.next() < rate;
    const { isLeader } = node.status;
    // The followers together get about as many requests as the leader.
    const followerShare = clients === "leader" && isLeader === false ? 0 : 1 / nodes;
    const share = isLeader === true ? (isNewLeader ? 2 : 1) : followerShare;

    const hasRival = isNewLeader && this.#rivals().length > 0;
    if ((isDue(share * rates.propose) || hasRival) && replica.propose)
      for (let left = rates.batch > 0 && isDue(rates.batch) ? BATCH_SIZE : 1; left > 0; left--)
        this.#proposeNew(running);
    for (const command of this.#relays.get(running)?.splice(0) ?? [])
      this.#propose(running, command);
    if (isDue(share * rates.read) && replica.read && !node.isByzantine) this.#read(running);
    if (isDue(rates.compact) && replica.compact)
      this.#request(running, "compact", () => replica.compact!());
    if (isDue(share * rates.reconfigure)) this.#reconfigure(running, random);
    if (!this.#run.compatibility.hasFullContract) return;

    const { members, recovery } = this.#ledgers;
    if (isDue(share * rates.transfer))
      this.#transfer(running, random.pick(members.ids.filter((id) => id !== node.id)));
    // A leader must give up a transfer to a node that never answers.
    if (recovery.freshVictims.length > 0 && node.outage === null && isDue(share * VICTIM_TRANSFERS))
      this.#transfer(running, random.pick(recovery.freshVictims));
    if (isDue(Math.max(share, 1 / nodes) * rates.retry) && retries) this.#retry(running, random);
    const final = isDue(share) ? recovery.nextChange(random) : null;
    if (final !== null) this.#requestChange(running, final);
    this.#askForService(running);
  }

  /** Asks a node for what progress needs of it, so that it does not depend on the chance of a request. */
  #askForService(running: RunningNode): void {
    const { node, process, replica } = running;
    const isDue = (service: ClientService): boolean =>
      process.isAlive && this.#ledgers.service.isDue(node, service, areFaultsOver(this.#run));
    if (replica.propose && (isDue("command") || isDue("acknowledgement")))
      this.#proposeNew(running);
    if (replica.read && isDue("read")) this.#read(running);
  }

  #proposeNew(running: RunningNode): void {
    const { log, service } = this.#ledgers;
    const isAfterFaults = areFaultsOver(this.#run);
    const command = log.newCommand(isAfterFaults);
    const give = service.begin(running.node, isAfterFaults);
    log.proposals.get(command)!.onCommit = () => give("command");
    for (const [other, commands] of this.#relays) if (other !== running) commands.push(command);
    this.#propose(running, command, "proposes", () => give("acknowledgement"));
  }

  #retry(running: RunningNode, random: Random): void {
    const unanswered = [...this.#ledgers.log.proposals.values()].filter(
      ({ acknowledged }, at) => acknowledged === undefined || at % LOST_REPLIES === 0,
    );
    // Most retries follow soon, but some come after a snapshot has replaced the first entry.
    const age = Math.floor((unanswered.length + 1) ** random.next());
    const proposal = unanswered.at(-age);
    if (proposal === undefined || !running.replica.propose) return;

    // A commit no longer shows which node has served the command.
    proposal.onCommit = undefined;
    this.#propose(running, proposal.command, "retries");
  }

  #propose(
    running: RunningNode,
    command: string,
    verb = "proposes",
    onReply = (): void => {},
  ): void {
    const { node, process, proposed } = running;
    proposed.add(command);
    process.note(`a client ${verb} ${command}`);

    this.#submit(running, "propose", [command], () => {
      mark(process, "acknowledgement");
      process.note(`acknowledges ${command}`);
      this.#ledgers.log.acknowledge(node, command);
      onReply();
    });
  }

  #read(running: RunningNode): void {
    const { node, process, replica } = running;
    const request = { start: this.#ledgers.log.tick(), isAfterFaults: areFaultsOver(this.#run) };
    const give = this.#ledgers.service.begin(node, request.isAfterFaults);
    process.note("a client begins a read");

    this.#request(
      running,
      "read",
      () => replica.read!(),
      (result) => {
        if (result === null || typeof result === "string" || Array.isArray(result)) {
          this.#ledgers.reads.add(node, request, result);
          give("read");
        } else if (result !== undefined)
          process.report(
            `read: expected the applied commands or the last command, actual ${describeInput(result)}`,
          );
      },
    );
  }

  #transfer(running: RunningNode, to: string | undefined): void {
    const { process, replica } = running;
    if (to === undefined || replica.transferLeadership === undefined) return;

    mark(process, "transfer", `is asked to hand over to ${to}`);
    this.#request(running, "transferLeadership", () => replica.transferLeadership!(to));
  }

  #reconfigure(running: RunningNode, random: Random): void {
    const { process, replica } = running;
    const { addMember, removeMember } = replica;
    const { hasFullContract } = this.#run.compatibility;
    const operations: MemberOperations = hasFullContract
      ? replica
      : { ...(addMember && { addMember }), ...(removeMember && { removeMember }) };
    const change = process.isAlive ? this.#ledgers.members.draw(random, operations) : null;
    if (change === null) return;

    this.#requestChange(running, { change });
    // A command right behind the change is decided while the nodes differ in their configurations.
    if (hasFullContract && replica.propose && process.isAlive && random.next() < 0.5)
      this.#proposeNew(running);
  }

  #requestChange(running: RunningNode, { change, onConfirmed, onRefused }: ChangeRequest): void {
    const { node, process } = running;
    const { members, changeHistory } = this.#ledgers;
    const { operation, added, removed } = change;
    if (!process.isAlive) return;

    members.request(change);
    const recordConfirmation = changeHistory.begin(node, change);
    mark(process, MEMBERSHIP_REQUEST, `is asked to ${changeText(change, "add", "remove")}`);
    const args =
      operation === "changeMembers" ? [[...added], [...removed]] : [...added, ...removed];
    const onCommit = (): void => {
      mark(process, "membership", `has ${changeText(change, "added", "removed")}`);
      tally(this.#run, confirmedTally(operation));
      if (isJointChange(change)) tally(this.#run, JOINT_CHANGE);
      members.confirm(change);
      recordConfirmation();
      onConfirmed?.();
    };
    // A follower's refusal may only mean that it does not lead.
    this.#submit(running, operation, args, onCommit, () => {
      if (node.status.isLeader !== false) onRefused?.();
    });
  }

  /** Requests a change of the log, and calls `onCommit` if its promise resolves to `true`. */
  #submit(
    running: RunningNode,
    name: "propose" | MemberChange["operation"],
    args: readonly unknown[],
    onCommit: () => void,
    onRefusal = (): void => {},
  ): void {
    // A `true` that is returned at once means "accepted" in most libraries, and not "committed".
    const onResult = (result: unknown, isDirect: boolean): void => {
      if (result === false || (!isDirect && result !== true)) onRefusal();
      if (isDirect) return;
      if (result === true) onCommit();
      else if (result || result === 0) tally(this.#run, unreadTally(name));
    };
    const { replica } = running;
    const perform = (): unknown => replica[name] && Reflect.apply(replica[name], replica, args);
    this.#request(running, name, perform, onResult, onRefusal);
  }

  #request(
    { node, process }: RunningNode,
    name: keyof Replica,
    operation: () => unknown,
    onResult: (result: unknown, isDirect: boolean) => void = () => {},
    onRefusal = (): void => {},
  ): void {
    if (!process.isAlive) return;

    const recordAnswer = this.#ledgers.service.awaitAnswer(node, name);
    const succeed = (result: unknown, isDirect: boolean): void => {
      recordAnswer();
      onResult(result, isDirect);
    };
    performRequest(process, name, operation, succeed, (error) => {
      recordAnswer();
      this.#refusals.set(name, error);
      node.refusal = { operation: name, error, at: this.#run.now };
      onRefusal();
    });
  }
}

const changeText = ({ operation, added, removed }: MemberChange, add: string, remove: string) =>
  nonEmptyTexts([
    added.length > 0 &&
      `${add} ${listed(added)}${operation === "addLearner" ? " as a learner" : ""}`,
    removed.length > 0 && `${remove} ${listed(removed)}`,
  ]).join(", and ");
