/**
 * Compares the confirmed membership changes with the voters that a node reports. A confirmed change
 * must be in force, unless an opposite request may have taken effect after it.
 */
import type { ObservedNode } from "../world/consensus-state.ts";
import type { MemberChange } from "./membership.ts";

interface RequestedChange {
  readonly change: MemberChange;
  isConfirmed: boolean;
  /** The index of the first request that certainly takes effect after this one. */
  precedes: number;
}

/** A learner's addition may demote a voter, and some libraries promote a learner by themselves. */
const mayUndo = ({ operation, added, removed }: MemberChange, id: string, isVoter: boolean) =>
  isVoter
    ? removed.includes(id) || (operation === "addLearner" && added.includes(id))
    : added.includes(id);

export class ChangeHistory {
  readonly #requests: RequestedChange[] = [];

  /** Notes a request to a node. Returns the function to call if the node confirms it. */
  begin(node: ObservedNode, change: MemberChange): () => void {
    const request = { change, isConfirmed: false, precedes: Infinity };
    const { isLeader, term } = node.status;
    this.#requests.push(request);
    return () => {
      if (node.isByzantine) return;
      request.isConfirmed = true;
      // The network may repeat a request that a follower has forwarded, at any later time.
      if (isLeader === true && node.status.term === term) request.precedes = this.#requests.length;
    };
  }

  /** Names a confirmed change that the voters of a node contradict; null if there is none. */
  contradictionAt({ name, status: { voters } }: ObservedNode): string | null {
    if (voters === undefined) return null;

    for (const [at, { change, isConfirmed }] of this.#requests.entries()) {
      if (!isConfirmed || change.operation === "addLearner") continue;
      const lasts = (id: string, isVoter: boolean): boolean =>
        !this.#requests.some((other) => other.precedes > at && mayUndo(other.change, id, isVoter));

      const absent = change.added.find((id) => !voters.includes(id) && lasts(id, true));
      if (absent !== undefined)
        return `the addition of ${absent} is confirmed, yet the voters at ${name} lack it`;
      const kept = change.removed.find((id) => voters.includes(id) && lasts(id, false));
      if (kept !== undefined)
        return `the removal of ${kept} is confirmed, yet the voters at ${name} include it`;
    }
    return null;
  }
}
