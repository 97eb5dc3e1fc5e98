/**
 * Tracks the highest view-change of each other replica (PBFT paper, 4.5.2). A replica joins a view
 * change that f + 1 others have started, and does not advance further until a quorum has joined.
 */
import { type Group, isQuorum } from "./messages.ts";

export class ViewChangeTracker {
  readonly #group: Group;
  readonly #views = new Map<number, number>();

  constructor(group: Group) {
    this.#group = group;
  }

  note(site: number, view: number): void {
    if (Number.isInteger(view) && view > (this.#views.get(site) ?? 0)) this.#views.set(site, view);
  }

  /** Returns the smallest later view if f + 1 replicas request later views; otherwise `view`. */
  nextAfter(view: number): number {
    const later = [...this.#views.values()].filter((one) => one > view);
    return later.length > this.#group.faulty ? Math.min(...later) : view;
  }

  /** Whether a quorum, including this replica, has requested this view or a later one. */
  hasQuorumFor(view: number): boolean {
    const others = [...this.#views.values()].filter((one) => one >= view);
    return isQuorum(others.length + 1, this.#group);
  }
}
