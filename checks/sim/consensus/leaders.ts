/** Follows the terms, votes and leaders that the nodes report, and checks election safety. */
import { mark } from "../kernel/marks.ts";
import type { ObservedNode, NodeStatus } from "../world/consensus-state.ts";
import type { ReplicaStatus } from "./options.ts";
import { ELECTION_SAFETY, EXCLUSIVE_LEADER, type Violations } from "./violations.ts";

const isPresent = <T>(value: T): value is NonNullable<T> => value !== undefined && value !== null;

export const isLeading = ({ machine, status }: ObservedNode): boolean =>
  machine.incarnation !== null && status.isLeader === true;

export class Leaders {
  /**
   * The virtual time at which a node last became the leader, and its identity; null if none has. A node
   * that a lasting outage has cut off does not count.
   */
  electedAt: number | null = null;
  latest: string | null = null;
  readonly #leaderOfTerm = new Map<string, string>();
  readonly #violations: Violations;

  constructor(violations: Violations) {
    this.#violations = violations;
  }

  /** Takes the current status of a running node. Returns whether the node has just been elected. */
  update(node: ObservedNode, reported: ReplicaStatus): boolean {
    const { leader, votedFor } = reported;
    const term = typeof reported.term === "bigint" ? String(reported.term) : reported.term;
    const isLeader = reported.isLeader ?? ("leader" in reported ? leader === node.id : undefined);
    const before = node.status;
    node.status = {
      term,
      isLeader,
      leader: "leader" in reported ? (leader ?? null) : undefined,
      votedFor,
      voters: reported.voters ?? undefined,
      learners: reported.learners ?? undefined,
    };

    if (isPresent(term) && isLeader !== undefined) this.#violations.declare(ELECTION_SAFETY);
    markChanges(node, before);
    const isElected = isLeader === true && (before.isLeader !== true || before.term !== term);
    if (isElected) this.#elect(node);
    return isElected;
  }

  /** Checks that no two nodes lead now. Call it once all nodes are updated. */
  checkExclusion(nodes: readonly ObservedNode[]): void {
    const [first, second] = nodes.filter((node) => !node.isByzantine && isLeading(node));
    if (second !== undefined)
      this.#violations.add(
        EXCLUSIVE_LEADER,
        `${first!.name} and ${second.name} lead at the same time`,
      );
  }

  #elect({ id, name, machine, isByzantine, outage, status: { term } }: ObservedNode): void {
    if (outage === null || outage === "partial") {
      this.electedAt = machine.run.now;
      this.latest = id;
    }
    mark(machine.incarnation!, "election", isPresent(term) ? `leads term ${term}` : "leads");
    if (isByzantine) return;
    if (!isPresent(term)) {
      if (!this.#violations.isChecked(EXCLUSIVE_LEADER))
        machine.run.assume({ kind: "leaders-without-terms" }, "pass");
      return;
    }

    const first = this.#leaderOfTerm.get(String(term)) ?? name;
    this.#leaderOfTerm.set(String(term), first);
    if (first !== name)
      this.#violations.add(
        ELECTION_SAFETY,
        `${first} and ${name} were both elected in term ${term}`,
      );
  }
}

const markChanges = (node: ObservedNode, before: NodeStatus): void => {
  const { id, machine, status } = node;
  // The first status after a start shows what the node has recovered, which is no change.
  if (!("term" in before)) return;

  const { term, votedFor } = status;
  const isNewTerm = isPresent(term) && term !== before.term;
  if (isNewTerm) {
    node.termChangedAt = machine.run.now;
    mark(machine.incarnation!, "term", `enters term ${term}`);
  }
  if (isPresent(votedFor) && votedFor !== id && (isNewTerm || votedFor !== before.votedFor))
    mark(machine.incarnation!, "vote", `votes for ${votedFor}`);
};
