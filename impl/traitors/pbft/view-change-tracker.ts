/**
 * Decides when a PBFT replica changes its view (paper, 4.5.2). It joins a view change that f + 1
 * others have started, and does not advance further until a quorum has joined. A replica cannot
 * return to a view, so an expired timer alone is only a suspicion: it takes f + 1 to act on it.
 */
import { type Group, isQuorum, primaryOf, sitesOf } from "./group.ts";
import type { Status, ViewChange } from "./messages.ts";
import type { Replica } from "./replica.ts";

/** The timeout doubles with each view change, up to this factor. */
const BACKOFF_MAX = 64;

export class ViewChangeTracker {
  readonly #self: number;
  readonly #group: Group;
  readonly #replica: Pick<Replica, "view" | "isChanging">;
  readonly #timeout: number;
  /** The latest verified view-change, and the latest status, of each other replica. */
  readonly #changes = new Map<number, ViewChange>();
  readonly #statuses = new Map<number, Pick<Status, "view" | "suspects">>();
  /** The replica's state at the last tick. */
  #last = { view: 0, isChanging: false };
  /** The ticks since the view or its change began, and since the primary's last heartbeat. */
  #age = 0;
  #silence = 0;
  /** The consecutive ticks in which no wait has exceeded a quarter of the timeout. */
  #timelyTicks = 0;
  #backoff = 1;
  #suspected: number | null = null;

  /** @param timeout in ticks */
  constructor(self: number, group: Group, replica: Replica, timeout: number) {
    this.#self = self;
    this.#group = group;
    this.#replica = replica;
    this.#timeout = timeout;
  }

  get changes(): readonly ViewChange[] {
    return [...this.#changes.values()];
  }

  /** The view of each replica's latest view-change. */
  get views(): readonly number[] {
    return sitesOf(this.#group).map((site) => this.#changes.get(site)?.view ?? 0);
  }

  get suspects(): boolean {
    return this.#suspected === this.#replica.view;
  }

  /** The view to change into; the current one if there is no reason. */
  get next(): number {
    const { view } = this.#replica;
    const { faulty } = this.#group;
    // Of the f + 1 replicas that have reached this view, at least one is correct.
    const joined = this.views.toSorted((left, right) => right - left)[faulty]!;
    if (joined > view) return joined;

    const others = [...this.#statuses.values()].filter(
      (status) => status.view > view || (status.view === view && status.suspects),
    );
    return this.suspects && others.length >= faulty ? view + 1 : view;
  }

  /** Notes a view-change, which must have been verified. */
  noteChange(change: ViewChange): void {
    this.#changes.set(change.by, change);
  }

  noteStatus(from: number, { view, isChanging, suspects }: Status): void {
    this.#statuses.set(from, { view, suspects });
    const isLeading = !isChanging && from === primaryOf(view, this.#group);
    if (isLeading && view === this.#replica.view) this.#silence = 0;
  }

  /** Forgets a replica's status when its link goes down, so that no old suspicion counts. */
  forget(site: number): void {
    this.#statuses.delete(site);
  }

  /** @param waited the ticks that the oldest request has waited */
  tick(waited: number): void {
    const { view, isChanging } = this.#replica;
    const last = this.#last;
    this.#last = { view, isChanging };

    // A primary whose link is down says nothing about the speed of the network.
    if (view !== last.view && this.#isConnected(primaryOf(last.view, this.#group)))
      this.#backoff = Math.min(2 * this.#backoff, BACKOFF_MAX);

    const isNew = view !== last.view || isChanging !== last.isChanging;
    this.#age = isNew || (isChanging && !this.#hasQuorumFor(view)) ? 0 : this.#age + 1;
    this.#silence = primaryOf(view, this.#group) === this.#self ? 0 : this.#silence + 1;

    const stalled = Math.min(this.#age, isChanging ? Infinity : Math.max(waited, this.#silence));
    const limit = this.#timeout * this.#backoff;
    this.#suspected = stalled >= limit ? view : null;

    // Progress alone does not shorten the timeout, or a slow network would change views for ever.
    this.#timelyTicks = isChanging || 4 * stalled > limit ? 0 : this.#timelyTicks + 1;
    if (this.#timelyTicks >= 4 * limit) {
      this.#timelyTicks = 0;
      this.#backoff = Math.ceil(this.#backoff / 2);
    }
  }

  #isConnected(site: number): boolean {
    return site === this.#self || this.#statuses.has(site);
  }

  /** Whether a quorum, including this replica, is in this view or a later one. */
  #hasQuorumFor(view: number): boolean {
    const others = [...this.#statuses.values()].filter((status) => status.view >= view);
    return isQuorum(others.length + 1, this.#group);
  }
}
