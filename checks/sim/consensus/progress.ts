/**
 * The liveness of the contract. Once the faults are over, the cluster gets these goals in turn, and
 * has the time `settle` for each:
 * 1. Its members apply a new command, and it answers a read. With `clients: "any"`, each voter serves
 *    its own clients (`node-service.ts`). The voters show the confirmed changes (`change-history.ts`).
 * 2. It does so again after a minority is lost for good (`outage.ts`).
 * 3. It confirms membership changes (`final-changes.ts`), and then commits again.
 *
 * If the configuration has never changed, the outage comes before the first goal, so that no node
 * gets help from the victims in recovering from the earlier faults.
 */
import { Random } from "../../base/random.ts";
import { counted, grouped, listed, nonEmptyTexts } from "../../base/text.ts";
import { faultsOf } from "../kernel/faults.ts";
import type { Run } from "../kernel/interfaces.ts";
import type { ObservedNode } from "../world/consensus-state.ts";
import type { AgreedLog } from "./agreed-log.ts";
import type { ChangeHistory } from "./change-history.ts";
import type { Exchanges } from "./exchanges.ts";
import { FinalChanges } from "./final-changes.ts";
import { isLeading, type Leaders } from "./leaders.ts";
import type { MemberChanges } from "./membership.ts";
import type { NodeService } from "./node-service.ts";
import { LastingOutage } from "./outage.ts";
import type { LogReads } from "./reads.ts";
import type { ServedRequests } from "./served.ts";
import type { ContractSettings } from "./settings.ts";
import { waitingTexts } from "./waiting.ts";

/** An election has settled once its leader has lasted for this many election timeouts. */
const STABLE_TIMEOUTS = 3;
/**
 * A lease or a failure detector hides an outage for a while, so service counts only some election
 * timeouts after it has begun. Most runs wait briefly, and a share of them long.
 */
const OUTAGE_WAIT = { brief: 3, long: 30, share: 0.15 };
/** Keeps the draw of that wait independent of the seed's other uses. */
const WAIT_STREAM = 13;

/** In `outage` the cluster has no goal yet, and `last` ends with the run. */
type Phase = "recovery" | "outage" | "changes" | "last";

interface Cluster {
  readonly nodes: readonly ObservedNode[];
  readonly log: AgreedLog;
  readonly reads: LogReads;
  readonly leaders: Leaders;
  readonly members: MemberChanges;
  readonly changeHistory: ChangeHistory;
  readonly exchanges: Exchanges;
  readonly served: ServedRequests;
  readonly service: NodeService;
}

export class ClusterRecovery {
  /** The virtual time at which the cluster got its current goal; 0 for the first. */
  waitingSince = 0;
  readonly #run: Run;
  readonly #settings: ContractSettings;
  readonly #cluster: Cluster;
  #phase: Phase;
  /** The outage that the search has chosen, until it begins. */
  #plannedOutage: LastingOutage | null = null;
  #outage: LastingOutage | null = null;
  #changes: FinalChanges | null = null;
  /** The voters that the leader of the recovered cluster reports. */
  #reported: { readonly voters: string; readonly since: number } | null = null;

  constructor(run: Run, settings: ContractSettings, cluster: Cluster) {
    this.#run = run;
    this.#settings = settings;
    this.#cluster = cluster;

    const { ids } = cluster.members;
    const hasGoals = run.compatibility.hasFullContract && settings.progress !== "none";
    this.#phase = hasGoals ? "recovery" : "last";
    if (hasGoals && cluster.members.toleranceOf(ids.length) > 0)
      this.#plannedOutage = LastingOutage.choose(run, settings.lastingFaults, ids);
  }

  get isComplete(): boolean {
    if (this.#hasLostQuorum()) return true;
    return this.#phase === "last" && !this.#cluster.exchanges.isCycling && this.#stall() === null;
  }

  /** The nodes that an outage has hit, until the cluster gets its goal without them. */
  get freshVictims(): readonly string[] {
    return this.#phase === "outage" ? this.#outage!.victims : [];
  }

  /** The sentence for a run whose time to recover is up. */
  get reason(): string {
    const { exchanges, nodes, members } = this.#cluster;
    if (exchanges.livelock !== null) return exchanges.livelock;

    const { now } = this.#run;
    const stall =
      this.#phase === "changes"
        ? `no membership change is confirmed, such as ${this.#changes!.text}`
        : (this.#stall() ?? "the nodes do not come to rest");
    const state = this.#outage === null ? "the faults are over" : "a minority is lost for good";
    return nonEmptyTexts([
      `${state}, but at ${grouped(Math.floor(now))} ms ${stall}`,
      ...waitingTexts(nodes, members, now, this.#settings.electionTimeout),
      exchanges.current,
      this.#advice,
    ]).join("; ");
  }

  get #advice(): string {
    if (this.#cluster.nodes.some(({ phase }) => phase === "exited") && !this.#settings.supervised)
      return "if a supervisor restarts a node that exits, set `supervised`";
    return this.#outage !== null && this.#phase === "recovery"
      ? "if the code promises to survive fewer failures, set `tolerance`"
      : "if recovery is only slow, raise `settle`";
  }

  /** Gives the cluster its next goal, if it has reached the current one. Call it after each step. */
  advance(): void {
    const { choices, now, quietAt } = this.#run;
    if (this.#phase === "last" || choices.isOpen || now <= quietAt) return;

    if (this.#phase === "outage") {
      if (now < this.waitingSince) return;
      this.#cluster.reads.awaitNewRead();
      this.#awaitCommand("recovery");
    } else if (this.#phase === "changes") {
      if (this.#changes!.advance()) this.waitingSince = this.#changes!.since;
      else this.#awaitCommand("last");
    } else if (this.#plannedOutage !== null) {
      const isEarly = this.#mayLoseNodesAtOnce;
      if (isEarly || this.#hasRecovered()) this.#beginOutage(this.#plannedOutage, isEarly);
    } else if (this.#hasRecovered()) this.#beginChanges();
  }

  /** The change that a client should request now; null if none is due. */
  nextChange(random: Random): ReturnType<FinalChanges["next"]> | null {
    return this.#phase === "changes" ? this.#changes!.next(random) : null;
  }

  /** Counts the run's outage for the report. Call it if progress was checked, and holds. */
  recordSuccess(): void {
    if (this.isComplete) this.#outage?.recordSurvival();
  }

  /** A joint change may be half done, so new voters count only once they have lasted for a timeout. */
  #hasRecovered(): boolean {
    if (this.#stall() !== null) return false;
    const voters = this.#leader?.status.voters?.toSorted().join();
    if (voters === undefined || !this.#cluster.members.hasChanged) return true;

    const { now } = this.#run;
    if (voters !== this.#reported?.voters) this.#reported = { voters, since: now };
    return now >= this.#reported.since + this.#settings.electionTimeout;
  }

  #awaitCommand(phase: Phase): void {
    this.#phase = phase;
    this.waitingSince = this.#run.now;
    this.#cluster.log.awaitNewCommand();
    this.#cluster.service.awaitAgain();
  }

  /**
   * Whether the outage may begin before the cluster has recovered. A diskless protocol counts a
   * restarted node as faulty until it has caught up, and its test therefore limits the crashes. So the
   * outage waits if the run has used up that limit.
   */
  get #mayLoseNodesAtOnce(): boolean {
    const { progress, storage } = this.#settings;
    const { members } = this.#cluster;
    const { budgets } = faultsOf(this.#run);
    const limitsCrashes =
      budgets.used.has("crash") && !members.ids.some((id) => budgets.allows("crash", id));
    return progress === "all" && storage !== "none" && !members.hasChanged && !limitsCrashes;
  }

  #beginOutage(outage: LastingOutage, isEarly: boolean): void {
    const { nodes, members, leaders } = this.#cluster;
    this.#plannedOutage = null;
    if (!isEarly) this.#adoptVoters();
    if (!outage.begin(nodes, members, this.#lostIds(!isEarly), leaders.latest)) return;

    const { brief, long, share } = OUTAGE_WAIT;
    const wait = new Random(this.#run.seed, WAIT_STREAM).next() < share ? long : brief;
    this.#outage = outage;
    this.#phase = "outage";
    this.waitingSince = this.#run.now + wait * this.#settings.electionTimeout;
  }

  #beginChanges(): void {
    const { contract, progress, electionTimeout } = this.#settings;
    this.#phase = "last";
    // A new member must catch up, and under a partial partition it may not reach the leader.
    if (contract !== "log" || progress !== "all" || this.#outage?.fault === "partial") return;

    this.#adoptVoters();
    this.#changes = new FinalChanges(
      this.#run,
      this.#cluster,
      this.#lostIds(true),
      electionTimeout,
    );
    if (!this.#changes.advance()) return;
    this.#phase = "changes";
    this.waitingSince = this.#run.now;
  }

  /** The leader that was elected last, if it still leads and is neither lost nor Byzantine. */
  get #leader(): ObservedNode | undefined {
    const { nodes, leaders } = this.#cluster;
    return nodes.find(
      (node) => node.id === leaders.latest && isLeading(node) && !node.outage && !node.isByzantine,
    );
  }

  #adoptVoters(): void {
    const voters = this.#leader?.status.voters;
    if (voters !== undefined) this.#cluster.members.adopt(voters);
  }

  /**
   * The identities that count against the tolerance. Once the cluster has recovered, they include the
   * nodes that still lag and that no promise makes catch up.
   */
  #lostIds(hasRecovered: boolean): ReadonlySet<string> {
    const { nodes, log, members } = this.#cluster;
    const { contract, progress } = this.#settings;
    const isLeftBehind = ({ id, applied }: ObservedNode): boolean =>
      hasRecovered &&
      contract === "log" &&
      applied.length < log.recoveryIndex &&
      (progress === "some" || members.mayHaveRejoined(id));
    const isLost = (node: ObservedNode): boolean =>
      node.isByzantine || node.outage !== null || !node.machine.incarnation || isLeftBehind(node);
    return new Set(nodes.filter(isLost).map(({ id }) => id));
  }

  /** The nodes that no budget lets restart. An exit is the code's own doing, and excuses no stall. */
  get #crashed(): readonly ObservedNode[] {
    return this.#cluster.nodes.filter(
      ({ machine, phase, outage }) =>
        machine.incarnation === null && phase !== "exited" && outage === null,
    );
  }

  #hasLostQuorum(): boolean {
    const crashed = this.#crashed;
    if (crashed.length === 0 || this.#outage !== null) return false;

    const { nodes, members } = this.#cluster;
    const lost = new Set(
      [...crashed, ...nodes.filter((node) => node.isByzantine)].map(({ id }) => id),
    );
    const isSimple = this.#settings.byzantine === 0 && !members.hasChanged;
    const isChecked = isSimple || this.#run.compatibility.hasFullContract;
    // In the worst case, no added member had joined before the crashes.
    if (isChecked && members.tolerates(lost, members.permanent)) return false;

    this.#run.assume({ kind: "lost-quorum" }, "pass");
    return true;
  }

  /** Says why the cluster does not serve commands and reads yet; null if it does. */
  #stall(): string | null {
    const { contract, progress, electionTimeout, supervised } = this.#settings;
    const { nodes, log, reads, leaders, members } = this.#cluster;
    const reportsMembers = ({ status }: ObservedNode) =>
      status.voters && (status.learners || !members.operations.has("addLearner"));
    const crashed = this.#crashed;
    const leader = this.#leader;
    const reported = new Set([
      ...(leader?.status.voters ?? []),
      ...(leader?.status.learners ?? []),
    ]);
    const required = nodes.filter(
      (node) =>
        progress === "all" &&
        !node.isByzantine &&
        node.outage === null &&
        !crashed.includes(node) &&
        (members.isCertainMember(node.id) || reported.has(node.id)),
    );
    if (progress === "all" && members.hasChanged && !nodes.some(reportsMembers))
      this.#run.assume({ kind: "uncertain-members" }, "pass");

    const exited = required.find(({ phase }) => phase === "exited");
    if (exited !== undefined)
      return `${exited.name} ${supervised ? "keeps exiting" : "has exited"}`;
    const starting = required.find(({ phase }) => phase === "starting");
    if (starting !== undefined) return `the \`start\` of ${starting.name} has not returned`;

    if (contract === "election") {
      const lasted = this.#run.now - (leaders.electedAt ?? 0);
      return electionStall(nodes, required, lasted >= STABLE_TIMEOUTS * electionTimeout);
    }
    const needsRead = this.#run.compatibility.hasFullContract && this.#cluster.served.has("read");
    const voters = leader?.status.voters ?? members.voters;
    return (
      logStall(log, required) ??
      votersStall(leader, required) ??
      this.#missingChange(leaders.latest === null ? required : leader ? [leader] : []) ??
      (needsRead && !reads.hasNewRead ? "no read is answered" : null) ??
      this.#cluster.service.stall(required.filter(({ id }) => voters.includes(id)))
    );
  }

  /**
   * Names a confirmed change that one of these nodes does not show; null if there is none. This is a
   * goal and no invariant, since a node may report a joint or an older configuration for a while.
   */
  #missingChange(nodes: readonly ObservedNode[]): string | null {
    // A liar may forge a request for any change.
    if (!this.#run.compatibility.hasStrictProgress || this.#settings.liars > 0) return null;
    const { changeHistory } = this.#cluster;
    return nodes.map((node) => changeHistory.contradictionAt(node)).find(Boolean) ?? null;
  }
}

const namesOf = (nodes: readonly ObservedNode[]): string => listed(nodes.map(({ name }) => name));

/**
 * Says why a log has not recovered yet; null if it has.
 * @param required the nodes that must apply a command that was proposed after the faults.
 */
const logStall = (log: AgreedLog, required: readonly ObservedNode[]): string | null => {
  if (log.recoveryIndex === Infinity) return "no new command is committed";

  const lagging = required.find(({ applied }) => applied.length < log.recoveryIndex);
  if (lagging === undefined) return null;
  return `${lagging.name} has applied only ${lagging.applied.length} of ${counted(log.entries.length, "command")}`;
};

/** Names a member whose voters differ from the leader's; null if there is none. */
const votersStall = (
  leader: ObservedNode | undefined,
  required: readonly ObservedNode[],
): string | null => {
  const textOf = (node?: ObservedNode) =>
    node?.status.voters && listed(node.status.voters.toSorted());
  const expected = textOf(leader);
  const other = expected && required.find((node) => (textOf(node) ?? expected) !== expected);
  if (!other) return null;
  return `the voters are ${expected} at the leader ${leader!.name}, but ${textOf(other)} at ${other.name}`;
};

/**
 * Says why an election has not settled yet; null if it has.
 * @param required the nodes that must follow the leader, if they report whom they follow.
 * @param isStable whether the latest election is long enough ago.
 */
const electionStall = (
  nodes: readonly ObservedNode[],
  required: readonly ObservedNode[],
  isStable: boolean,
): string | null => {
  const leading = nodes.filter(isLeading);
  // A leader that a partition has cut off may never learn of its successor.
  const connected = leading.filter(({ outage }) => outage === null);
  const claimants =
    connected.length > 0
      ? connected
      : leading.filter(({ outage }) => outage === "partial").slice(0, 1);
  const correct = claimants.filter(({ isByzantine }) => !isByzantine);
  const elected = correct[0] ?? claimants[0];
  if (elected === undefined) return "no node leads";
  if (correct.length > 1) return `${namesOf(correct)} lead at the same time`;

  const stray = required.find(
    ({ id, status: { leader } }) =>
      id !== elected.id && leader !== undefined && leader !== elected.id,
  );
  if (stray !== undefined)
    return `${elected.name} leads, but ${stray.name} follows ${stray.status.leader ?? "nobody"}`;
  return isStable ? null : "elections go on";
};
