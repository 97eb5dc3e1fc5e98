/**
 * Buffers PBFT messages for a future view or beyond the high water mark. To bound memory, it keeps
 * one per sender, type, view and sequence number, and none further ahead than correct replicas
 * usually are.
 */
import { type Group, primaryOf } from "./group.ts";
import type { Content, Ordering } from "./messages.ts";
import type { Replica } from "./replica.ts";
import type { Verification } from "./verification.ts";

const VIEWS_AHEAD = 2;

interface Early {
  readonly from: number;
  readonly content: Ordering;
}
type Now = Pick<Replica, "view" | "isChanging" | "checkpoints">;

const isOrdering = (content: Content): content is Ordering =>
  content.kind === "pre-prepare" || content.kind === "prepare" || content.kind === "commit";

export class EarlyMessages {
  readonly #group: Group;
  readonly #verification: Verification;
  readonly #kept = new Map<string, Early>();
  /** The replica's view, phase and low water mark when the buffer was last searched. */
  #searchedAt = "";

  constructor(group: Group, verification: Verification) {
    this.#group = group;
    this.#verification = verification;
  }

  get size(): number {
    return this.#kept.size;
  }

  /** Buffers a PBFT message if it is valid and for a future view or beyond the high water mark. */
  keep(from: number, content: Content, now: Now): void {
    if (!isOrdering(content) || !this.#isEarly(content, now)) return;

    const name = [from, content.kind, content.view, content.slot].join(" ");
    if (!this.#kept.has(name) && this.#isValid(from, content))
      this.#kept.set(name, { from, content });
  }

  /**
   * Removes and returns the buffered messages that the replica has now caught up with or passed.
   */
  takeReady(now: Now): readonly Early[] {
    const position = `${now.view} ${now.isChanging} ${now.checkpoints.low}`;
    if (position === this.#searchedAt) return [];
    this.#searchedAt = position;

    const ready = [...this.#kept].filter(([, { content }]) => !this.#isEarly(content, now));
    for (const [name] of ready) this.#kept.delete(name);
    return ready.map(([, early]) => early);
  }

  /**
   * Whether a message is ahead of the replica, but near enough to buffer. A pre-prepare is large,
   * and follows its new-view on one link, so it is buffered only in its own view.
   */
  #isEarly({ kind, view, slot }: Ordering, now: Now): boolean {
    const { low } = now.checkpoints;
    const { window } = this.#group;
    if (slot <= low || slot > low + 2 * window || view > now.view + VIEWS_AHEAD) return false;

    const isCurrent = view === now.view && !now.isChanging;
    return kind === "pre-prepare"
      ? isCurrent && slot > low + window
      : view >= now.view && !isCurrent;
  }

  /**
   * Whether a message is safe to buffer: authentic, from its stated sender, and of bounded size.
   */
  #isValid(from: number, content: Ordering): boolean {
    if (content.kind === "prepare")
      return content.by === from && this.#verification.isPrepare(content);
    if (content.kind === "commit") return true;
    return (
      from === primaryOf(content.view, this.#group) && this.#verification.isAllowed(content.batch)
    );
  }
}
