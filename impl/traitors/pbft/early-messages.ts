/**
 * Buffers PBFT messages for a future view or beyond the high water mark. To bound memory, it keeps
 * one per sender, type, view and sequence number, and none further ahead than correct replicas
 * usually are.
 */
import { type Content, type Group, primaryOf } from "./messages.ts";
import type { Replica } from "./replica.ts";
import { isDigest } from "./signing.ts";
import type { Verification } from "./verification.ts";

const VIEWS_AHEAD = 2;

interface Early {
  readonly from: number;
  readonly content: Content;
}
/** The view and sequence number that a PBFT message refers to. A view-change has only a view. */
interface Position {
  readonly view: number;
  readonly slot: number | null;
}
type Now = Pick<Replica, "view" | "isChanging" | "checkpoints">;

const positionOf = (content: Content): Position | null => {
  if (content.kind === "view-change") return { view: content.change.view, slot: null };
  const { kind } = content;
  return kind === "pre-prepare" || kind === "prepare" || kind === "commit" ? content : null;
};

export class EarlyMessages {
  readonly #group: Group;
  readonly #verification: Verification;
  readonly #kept = new Map<string, Early>();

  constructor(group: Group, verification: Verification) {
    [this.#group, this.#verification] = [group, verification];
  }

  get size(): number {
    return this.#kept.size;
  }

  /** Buffers a PBFT message if it is valid and for a future view or beyond the high water mark. */
  keep(from: number, content: Content, now: Now): void {
    const position = positionOf(content);
    if (position === null || !this.#isEarly(content, position, now)) return;
    const name = [from, content.kind, position.view, position.slot].join(" ");
    if (!this.#kept.has(name) && this.#isValid(from, content))
      this.#kept.set(name, { from, content });
  }

  /**
   * Removes and returns the buffered messages that the replica has now caught up with or passed.
   */
  takeReady(now: Now): readonly Early[] {
    const ready = [...this.#kept].filter(
      ([, { content }]) => !this.#isEarly(content, positionOf(content)!, now),
    );
    for (const [name] of ready) this.#kept.delete(name);
    return ready.map(([, early]) => early);
  }

  #isEarly({ kind }: Content, { view, slot }: Position, now: Now): boolean {
    const { low } = now.checkpoints;
    const { window } = this.#group;
    const isNear =
      slot === null || (Number.isInteger(slot) && slot > low && slot <= low + 2 * window);
    if (!isNear || !Number.isInteger(view) || view > now.view + VIEWS_AHEAD) return false;
    if (view !== now.view) return view > now.view;
    if (now.isChanging) return slot !== null;
    return kind === "pre-prepare" && slot !== null && slot > low + window;
  }

  /**
   * Whether a message is safe to buffer: authentic, from its stated sender, and of bounded size.
   */
  #isValid(from: number, content: Content): boolean {
    if (content.kind === "view-change")
      return content.change.by === from && this.#verification.isViewChange(content.change);
    if (content.kind === "prepare")
      return content.by === from && this.#verification.isPrepare(content);
    if (content.kind === "commit") return isDigest(content.digest);
    if (content.kind !== "pre-prepare") return false;
    return (
      from === primaryOf(content.view, this.#group) && this.#verification.isAllowed(content.batch)
    );
  }
}
