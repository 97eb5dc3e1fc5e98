/**
 * The membership changes that clients request after the faults, as an operator replaces a node: they
 * remove the voters that are lost, or else a follower, and then add a spare node. Each change leaves a
 * quorum, whether or not the earlier ones have taken effect.
 *
 * Half of the runs request all of that in one joint change. If the leader refuses it, and progress does
 * not require it, the single changes follow.
 */
import { range } from "../../base/collections.ts";
import { Random } from "../../base/random.ts";
import { listed } from "../../base/text.ts";
import type { Run } from "../kernel/interfaces.ts";
import { tally } from "../kernel/marks.ts";
import type { ObservedNode } from "../world/consensus-state.ts";
import { isLeading, type Leaders } from "./leaders.ts";
import {
  additionOf,
  isJointChange,
  learnerAdditionOf,
  type MemberChange,
  type MemberChanges,
  removalOf,
} from "./membership.ts";
import {
  CHANGE_IN_OUTAGE,
  confirmedTally,
  JOINT_CHANGE,
  removalTally,
  type ServedRequests,
} from "./served.ts";

interface Cluster {
  readonly nodes: readonly ObservedNode[];
  readonly members: MemberChanges;
  readonly leaders: Leaders;
  readonly served: ServedRequests;
}

/** A change that a client requests, and what to call if it is confirmed, or refused by a leader. */
export interface ChangeRequest {
  readonly change: MemberChange;
  readonly onConfirmed?: () => void;
  readonly onRefused?: () => void;
}

interface Step {
  readonly change: MemberChange;
  readonly since: number;
  /** Whether progress requires the change. Otherwise it is only awaited for a short time. */
  isRequired: boolean;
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

const shrinkageOf = ({ added, removed }: MemberChange): number => removed.length - added.length;

export class FinalChanges {
  readonly #run: Run;
  readonly #cluster: Cluster;
  readonly #lost: ReadonlySet<string>;
  readonly #patience: number;
  readonly #hasOutage: boolean;
  readonly #prefersJoint: boolean;
  /** The voters whose removal clients request. */
  readonly #leaving: readonly string[];
  #planned: MemberChange[];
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
    const singles = [...this.#leaving.map(removalOf), ...this.#additions()].filter((change) =>
      this.#offered(change),
    );
    this.#planned = [...this.#joint(singles), ...singles];
  }

  /** The time at which the current change was first due. */
  get since(): number {
    return this.#step?.since ?? 0;
  }

  /** Describes the current change, as in `the removal of n2`. */
  get text(): string {
    const { change } = this.#step!;
    const parts = listed([
      ...change.added.map((id) => `the addition of ${id}`),
      ...change.removed.map((id) => `the removal of ${id}`),
    ]);
    return isJointChange(change) ? `${parts} in one joint change` : parts;
  }

  /** Goes on to the next change if the current one is over. Returns whether any is left. */
  advance(): boolean {
    if (this.#step !== null && this.#awaits(this.#step)) return true;
    if (this.#step?.isConfirmed && isJointChange(this.#step.change)) this.#planned = [];

    const change = this.#planned.shift();
    if (change !== undefined) this.#step = this.#begin(change);
    return change !== undefined;
  }

  /** The request that a client should make now. */
  next(random: Random): ChangeRequest {
    const step = this.#step!;
    const { members, served } = this.#cluster;
    const joining = step.change.added.find((id) => !members.isCertainMember(id));
    // Some libraries make a node a voter only if it is a learner.
    if (joining !== undefined && members.operations.has("addLearner") && random.next() < 0.5)
      return { change: learnerAdditionOf(joining) };

    const onConfirmed = (): void => {
      step.isConfirmed = true;
      if (shrinkageOf(step.change) > 0) tally(this.#run, removalTally(step.size));
      if (step.isRequired && this.#hasOutage) tally(this.#run, CHANGE_IN_OUTAGE);
    };
    // A library may refuse all joint changes, or any addition while a lost node still votes.
    const onRefused = (): void => {
      if (isJointChange(step.change) && (!served.has(JOINT_CHANGE) || this.#lost.size > 0))
        step.isRequired = false;
    };
    return { change: this.#offered(step.change)!, onConfirmed, onRefused };
  }

  /** The joint change that makes all the single ones at once, if this run requests it. */
  #joint(singles: readonly MemberChange[]): readonly MemberChange[] {
    const isOffered = this.#cluster.members.operations.has("changeMembers");
    const isWanted = this.#run.compatibility.hasStrictProgress && this.#prefersJoint;
    if (!isOffered || !isWanted || singles.length < 2) return [];

    const added = singles.flatMap((change) => change.added);
    const removed = singles.flatMap((change) => change.removed);
    return [{ operation: "changeMembers", added, removed }];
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
    const shrinkage = shrinkageOf(change);
    const remaining = voters.length - shrinkage;
    const mayShrink =
      shrinkage <= 0 ||
      remaining >= Math.min(USUAL_MINIMUM, initial.length) ||
      range(remaining + 2).some((size) => served.has(removalTally(size)));
    // A library may refuse to remove its leader, and without a status any running node may lead.
    const mayLead = change.removed.some((id) => !this.#lost.has(id)) && leaders.latest === null;

    return {
      change,
      since: this.#run.now,
      isRequired:
        this.#isServed(change) &&
        (change.added.length === 0 || !this.#keepsLostVoter) &&
        mayShrink &&
        !mayLead,
      mayBeMade:
        change.added.some((id) => members.mayVote(id)) ||
        change.removed.some((id) => members.wasDismissed(id)),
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
