/**
 * The membership changes that clients request after the faults, as an operator replaces a node: they
 * remove the voters that are lost, or else a follower, and then add a spare node. Each change leaves a
 * quorum, whether or not the earlier ones have taken effect.
 */
import { range } from "../../base/collections.ts";
import { Random } from "../../base/random.ts";
import type { Run } from "../kernel/interfaces.ts";
import { tally } from "../kernel/marks.ts";
import type { ObservedNode } from "../world/consensus-state.ts";
import { isLeading, type Leaders } from "./leaders.ts";
import {
  additionOf,
  learnerAdditionOf,
  type MemberChange,
  type MemberChanges,
  removalOf,
} from "./membership.ts";
import { CHANGE_IN_OUTAGE, confirmedTally, removalTally, type ServedRequests } from "./served.ts";

interface Cluster {
  readonly nodes: readonly ObservedNode[];
  readonly members: MemberChanges;
  readonly leaders: Leaders;
  readonly served: ServedRequests;
}

interface Step {
  readonly change: MemberChange;
  readonly since: number;
  /** Whether progress requires the change. Otherwise it is only awaited for a short time. */
  readonly isRequired: boolean;
  /** Whether an earlier request may have made the change already. */
  readonly mayBeMade: boolean;
  /** The most voters that the configuration may have before the change. */
  readonly size: number;
  isConfirmed: boolean;
}

/** A change that progress does not require is awaited for this many election timeouts. */
const OPTIONAL_TIMEOUTS = 3;
/** Some libraries refuse to shrink a cluster to fewer voters than this. */
const USUAL_MINIMUM = 3;
/** Keeps the choice of joint changes independent of the seed's other uses. */
const JOINT_STREAM = 11;

export class FinalChanges {
  readonly #run: Run;
  readonly #cluster: Cluster;
  readonly #lost: ReadonlySet<string>;
  readonly #patience: number;
  readonly #hasOutage: boolean;
  readonly #prefersJoint: boolean;
  /** The voters whose removal clients request. */
  readonly #leaving: readonly string[];
  readonly #planned: MemberChange[];
  #step: Step | null = null;

  /** @param lost the identities that count against the tolerance. */
  constructor(run: Run, cluster: Cluster, lost: ReadonlySet<string>, electionTimeout: number) {
    this.#run = run;
    this.#cluster = cluster;
    this.#lost = lost;
    this.#patience = OPTIONAL_TIMEOUTS * electionTimeout;
    this.#hasOutage = cluster.nodes.some(({ outage }) => outage !== null);
    // The calibration run must show which single changes the implementation serves.
    this.#prefersJoint =
      !cluster.served.isCalibration && new Random(run.seed, JOINT_STREAM).next() < 0.5;
    this.#leaving = this.#chooseLeaving();
    this.#planned = [...this.#leaving.map(removalOf), ...this.#additions()].filter((change) =>
      this.#offered(change),
    );
  }

  /** The time at which the current change was first due. */
  get since(): number {
    return this.#step?.since ?? 0;
  }

  /** Describes the current change, as in `the removal of n2`. */
  get text(): string {
    const { added, removed } = this.#step!.change;
    return added.length > 0 ? `the addition of ${added[0]}` : `the removal of ${removed[0]}`;
  }

  /** Goes on to the next change if the current one is over. Returns whether any is left. */
  advance(): boolean {
    if (this.#step !== null && this.#awaits(this.#step)) return true;

    const change = this.#planned.shift();
    if (change !== undefined) this.#step = this.#begin(change);
    return change !== undefined;
  }

  /** The request that a client should make now, and what to call if it is confirmed. */
  next(random: Random): { readonly change: MemberChange; readonly onConfirmed: () => void } {
    const step = this.#step!;
    const { members } = this.#cluster;
    const joining = step.change.added.find((id) => !members.isCertainMember(id));
    // Some libraries make a node a voter only if it is a learner.
    if (joining !== undefined && members.operations.has("addLearner") && random.next() < 0.5)
      return { change: learnerAdditionOf(joining), onConfirmed: () => {} };

    const onConfirmed = (): void => {
      step.isConfirmed = true;
      if (step.change.removed.length > 0) tally(this.#run, removalTally(step.size));
      if (step.isRequired && this.#hasOutage) tally(this.#run, CHANGE_IN_OUTAGE);
    };
    return { change: this.#offered(step.change)!, onConfirmed };
  }

  #chooseLeaving(): readonly string[] {
    const { nodes, members } = this.#cluster;
    const { voters, minVoters } = members;
    const gone = voters.filter(
      (id) =>
        this.#lost.has(id) &&
        !nodes.some((node) => node.id === id && node.isByzantine && !node.outage),
    );
    const follower = voters.findLast(
      (id) =>
        !nodes.some((node) => node.id === id && isLeading(node)) &&
        members.tolerates(
          this.#lost,
          voters.filter((other) => other !== id),
        ),
    );
    const leaving = gone.length > 0 || follower === undefined ? gone : [follower];
    return leaving.slice(0, Math.max(0, voters.length - minVoters));
  }

  /** A node that was ever removed is no spare, since a library may refuse to add it again. */
  #additions(): readonly MemberChange[] {
    const { nodes, members } = this.#cluster;
    const spare = nodes.find(
      ({ id, phase }) =>
        phase === "running" &&
        !this.#lost.has(id) &&
        !members.voters.includes(id) &&
        !members.wasDismissed(id),
    );
    return spare === undefined ? [] : [additionOf(spare.id)];
  }

  /** Expresses a membership change as an operation that the nodes implement; null if none fits. */
  #offered(change: MemberChange): MemberChange | null {
    const { operations } = this.#cluster.members;
    const isSingle = operations.has(change.operation);
    if (operations.has("changeMembers") && (this.#prefersJoint || !isSingle))
      return { ...change, operation: "changeMembers" };
    return isSingle ? change : null;
  }

  /** Joint changes are expected of any implementation that offers them and confirms some change. */
  #isServed(change: MemberChange): boolean {
    const operation = this.#offered(change)?.operation;
    if (operation === undefined) return false;
    return this.#cluster.served.has(
      operation === "changeMembers" ? "membership" : confirmedTally(operation),
    );
  }

  #begin(change: MemberChange): Step {
    const { members, served, leaders } = this.#cluster;
    const { ids, voters, initial } = members;
    const [leaving] = change.removed;
    const mayShrink =
      voters.length > Math.min(USUAL_MINIMUM, initial.length) ||
      range(voters.length + 1).some((size) => served.has(removalTally(size)));
    // A library may refuse to remove its leader, and without a status any running node may lead.
    const mayLead = leaving !== undefined && !this.#lost.has(leaving) && leaders.latest === null;

    return {
      change,
      since: this.#run.now,
      isRequired:
        this.#isServed(change) &&
        (leaving === undefined ? !this.#keepsLostVoter : mayShrink && !mayLead),
      mayBeMade: change.added.some((id) => members.mayVote(id)),
      size: ids.filter((id) => members.mayVote(id) && !members.isRemoved(id)).length,
      isConfirmed: false,
    };
  }

  /**
   * Whether a lost node may still vote although clients could have asked to remove it. A library may
   * then refuse additions, as etcd does, since they would raise the quorum.
   */
  get #keepsLostVoter(): boolean {
    const { members } = this.#cluster;
    return [...this.#lost].some(
      (id) =>
        members.mayVote(id) &&
        !members.isRemoved(id) &&
        !this.#leaving.includes(id) &&
        this.#offered(removalOf(id)) !== null,
    );
  }

  #awaits({ change: { added, removed }, ...step }: Step): boolean {
    if (step.isConfirmed) return false;
    if (this.#run.now < step.since + this.#patience) return true;
    if (!step.isRequired) return false;

    const { nodes, leaders } = this.#cluster;
    const { voters } = nodes.find(({ id }) => id === leaders.latest)?.status ?? {};
    // An earlier request or a new leader may have made the change without confirming it to this client.
    if (voters === undefined) return !step.mayBeMade && (leaders.electedAt ?? 0) <= step.since;
    if (removed.includes(leaders.latest!)) return false;
    return added.some((id) => !voters.includes(id)) || removed.some((id) => voters.includes(id));
  }
}
