/**
 * Chooses membership changes, and knows what is certain about the configuration. A request that is
 * not confirmed may still take effect, even after a later one, until a recovered cluster has reported
 * its voters.
 */
import type { Random } from "../../base/random.ts";
import type { Replica } from "./options.ts";
import type { ContractSettings } from "./settings.ts";

const MEMBER_OPERATIONS = ["addMember", "removeMember", "addLearner", "changeMembers"] as const;
type MemberOperation = (typeof MEMBER_OPERATIONS)[number];
export type MemberOperations = Pick<Replica, MemberOperation>;

export interface MemberChange {
  readonly operation: MemberOperation;
  readonly added: readonly string[];
  readonly removed: readonly string[];
}

export const additionOf = (id: string): MemberChange => ({
  operation: "addMember",
  added: [id],
  removed: [],
});
export const learnerAdditionOf = (id: string): MemberChange => ({
  ...additionOf(id),
  operation: "addLearner",
});
export const removalOf = (id: string): MemberChange => ({
  operation: "removeMember",
  added: [],
  removed: [id],
});

/** A change of one member needs no joint configuration, whichever operation requests it. */
export const isJointChange = ({ added, removed }: MemberChange): boolean =>
  added.length + removed.length > 1;

export class MemberChanges {
  /** All identities, those of spare nodes included. */
  readonly ids: readonly string[];
  readonly initial: readonly string[];
  /** Removals leave this many voters. During the faults, those must be initial members. */
  readonly minVoters: number;
  hasChanged = false;
  /** The membership operations that some node has offered. */
  readonly operations = new Set<MemberOperation>();
  readonly #settings: ContractSettings;
  /** The voters and the learners, according to the confirmed changes. */
  readonly #confirmed: Map<string, "voter" | "learner">;
  /** The nodes for which a client has ever requested an addition, a removal, or a learner's role. */
  readonly #invited = new Set<string>();
  readonly #dismissed = new Set<string>();
  readonly #learners = new Set<string>();

  /** @param minVoters applies if the settings have no `minVoters`. */
  constructor(ids: readonly string[], settings: ContractSettings, minVoters: number) {
    // A smaller configuration could not tolerate its Byzantine nodes.
    this.minVoters = Math.max(settings.minVoters ?? minVoters, 3 * settings.byzantine + 1);
    this.#settings = settings;
    this.ids = ids;
    this.initial = ids.slice(0, settings.nodes);
    this.#confirmed = new Map(this.initial.map((id) => [id, "voter"]));
  }

  /** The nodes that are certainly voters. */
  get voters(): readonly string[] {
    return this.ids.filter((id) => this.isCertainMember(id) && !this.#learners.has(id));
  }

  /** The initial members that have been voters in every configuration. */
  get permanent(): readonly string[] {
    return this.initial.filter((id) => !this.#dismissed.has(id));
  }

  /** Whether a node is certainly a voter or a learner. */
  isCertainMember(id: string): boolean {
    return this.#confirmed.has(id) && !this.#dismissed.has(id);
  }

  mayVote(id: string): boolean {
    return this.initial.includes(id) || this.#invited.has(id);
  }

  wasDismissed(id: string): boolean {
    return this.#dismissed.has(id);
  }

  /** Whether a node's removal is confirmed, and no client has asked to add it. */
  isRemoved(id: string): boolean {
    return this.#dismissed.has(id) && !this.#confirmed.has(id) && !this.#invited.has(id);
  }

  /** Whether a removed node may have been added again. Some libraries have shut it down by then. */
  mayHaveRejoined(id: string): boolean {
    return this.#dismissed.has(id) && this.#invited.has(id);
  }

  /**
   * Whether the cluster must serve without the nodes `lost`, in any configuration that includes
   * `voters`. The worst of those adds only the lost nodes, since each further node helps a quorum.
   */
  tolerates(lost: ReadonlySet<string>, voters = this.voters): boolean {
    const faulty = [...lost].filter((id) => this.mayVote(id));
    return faulty.length <= this.toleranceOf(new Set([...voters, ...faulty]).size);
  }

  /** How many nodes a configuration of a given size may lose. */
  toleranceOf(size: number): number {
    const { tolerance, nodes, byzantine } = this.#settings;
    if (tolerance === undefined) return Math.floor((size - 1) / (byzantine > 0 ? 3 : 2));
    return size >= nodes ? tolerance : Math.floor((tolerance * (size - 1)) / (nodes - 1));
  }

  /** Records the membership operations of a node that has started. */
  offer(replica: MemberOperations): void {
    for (const name of MEMBER_OPERATIONS) if (replica[name]) this.operations.add(name);
  }

  /** Draws a change that the replica supports; null if there is none. */
  draw(random: Random, replica: MemberOperations): MemberChange | null {
    const singles = this.ids
      .filter((id) => this.#mayRemove([id]))
      .flatMap((id) => this.#changesOf(id))
      .filter(({ operation }) => replica[operation] !== undefined);
    const promotion = singles.find(({ added }) => this.#confirmed.get(added[0]!) === "learner");
    if (promotion !== undefined && random.next() < 0.3) return promotion;

    const isJoint = replica.changeMembers && (singles.length === 0 || random.next() < 0.5);
    return isJoint ? this.#drawJoint(random) : (singles[random.below(singles.length)] ?? null);
  }

  /** Records that a client requests a change. */
  request({ operation, added, removed }: MemberChange): void {
    this.hasChanged = true;
    for (const id of added) (operation === "addLearner" ? this.#learners : this.#invited).add(id);
    for (const id of removed) this.#dismissed.add(id);
  }

  confirm({ operation, added, removed }: MemberChange): void {
    for (const id of added)
      this.#confirmed.set(id, operation === "addLearner" ? "learner" : "voter");
    for (const id of removed) this.#confirmed.delete(id);
  }

  /** Replaces what the requests have shown by the voters on which a recovered cluster agrees. */
  adopt(voters: readonly string[]): void {
    for (const id of this.ids) {
      if (voters.includes(id)) {
        this.#confirmed.set(id, "voter");
        this.#invited.add(id);
        this.#dismissed.delete(id);
        this.#learners.delete(id);
      } else {
        if (this.#confirmed.get(id) === "voter") this.#dismissed.add(id);
        if (this.#dismissed.has(id)) this.#confirmed.delete(id);
        this.#invited.delete(id);
      }
    }
  }

  #mayRemove(ids: readonly string[]): boolean {
    const { permanent } = this;
    const left = permanent.filter((id) => !ids.includes(id));
    return left.length === permanent.length || left.length >= this.minVoters;
  }

  #changesOf(id: string): readonly MemberChange[] {
    const role = this.#confirmed.get(id);
    if (role === "voter") return [removalOf(id)];
    return [additionOf(id), role === "learner" ? removalOf(id) : learnerAdditionOf(id)];
  }

  /** Each node changes sides with the probability of a half, as far as enough voters are left. */
  #drawJoint(random: Random): MemberChange | null {
    const added: string[] = [];
    const removed: string[] = [];
    const offset = random.below(this.ids.length);
    for (const id of [...this.ids.slice(offset), ...this.ids.slice(0, offset)]) {
      if (random.next() < 0.5) continue;
      if (this.#confirmed.get(id) !== "voter") added.push(id);
      else if (this.#mayRemove([...removed, id])) removed.push(id);
    }
    return added.length + removed.length > 0
      ? { operation: "changeMembers", added, removed }
      : null;
  }
}
