/**
 * Receiver-based retransmission (Castro's thesis, 5.2): a PBFT replica says in its status how far
 * it is, and the others repeat their own messages from there on.
 */
import { type Group, primaryOf } from "./group.ts";
import { type Batch, type Content, lengthOf, type Status } from "./messages.ts";
import type { Replica } from "./replica.ts";

/** What a replica needs, as the fields of its status. */
export const progressOf = (replica: Replica): Omit<Status, "kind" | "suspects" | "changes"> => {
  const { view, isChanging, agreements, wanted, state } = replica;
  const { low } = replica.checkpoints;
  let [settled, ordered] = [low, low];
  while (settled < state.slot && agreements.get(settled + 1)?.isPrepared === true) settled++;
  while ((agreements.get(ordered + 1)?.digest ?? null) !== null) ordered++;
  return { view, isChanging, low, settled, ordered, wanted };
};

export class Retransmission {
  readonly #self: number;
  readonly #group: Group;
  readonly #replica: Replica;
  /** At each replica's previous status: how far it was, and how far this one was. */
  readonly #previous = new Map<number, { readonly settled: number; readonly high: number }>();
  /**
   * The replicas that were answered in this tick. A faulty one gets no more by asking more often.
   */
  readonly #answered = new Set<number>();

  constructor(self: number, group: Group, replica: Replica) {
    [this.#self, this.#group, this.#replica] = [self, group, replica];
  }

  tick(): void {
    this.#answered.clear();
  }

  /** Returns what the sender of a status has missed. While it advances, the rest is in flight. */
  answer(from: number, status: Status): readonly Content[] {
    if (this.#answered.has(from)) return [];
    this.#answered.add(from);
    const previous = this.#previous.get(from);
    const high = Math.max(0, ...this.#replica.agreements.keys());
    this.#previous.set(from, { settled: status.settled, high });
    const start = this.#viewStart(status);
    if (previous?.settled !== status.settled) return start;
    return [...start, ...this.#checkpoints(status), ...this.#ordering(status, previous.high)];
  }

  get #isPrimary(): boolean {
    return primaryOf(this.#replica.view, this.#group) === this.#self;
  }

  #viewStart(status: Status): readonly Content[] {
    const { view, start } = this.#replica;
    const isBehind = status.view < view || (status.view === view && status.isChanging);
    if (start === null || !isBehind) return [];
    const isNeeded =
      start.kind === "new-view" ? this.#isPrimary : status.changes[this.#self] !== view;
    return isNeeded ? [start] : [];
  }

  #checkpoints(status: Status): readonly Content[] {
    const { stable, low, polls } = this.#replica.checkpoints;
    const proof: Content[] =
      stable !== null && low > status.low ? [{ kind: "stable", stable }] : [];
    const votes = [...polls].flatMap(([slot, poll]): Content[] => {
      const vote = poll.votes.get(this.#self);
      const isNeeded = vote !== undefined && slot > status.low;
      return isNeeded ? [{ kind: "checkpoint", slot, by: this.#self, ...vote }] : [];
    });
    return [...proof, ...votes];
  }

  #ordering(status: Status, high: number): readonly Content[] {
    const { view, accepted, batches } = this.#replica;
    const contents: Content[] = [];
    let room = this.#group.batchLengthMax;
    const fits = (batch: Batch | undefined): batch is Batch =>
      batch !== undefined && (room -= lengthOf(batch)) >= 0;
    for (const wanted of status.wanted.slice(0, this.#group.window)) {
      const batch = batches.get(wanted);
      if (fits(batch)) contents.push({ kind: "batch", slot: wanted.slot, batch });
    }
    if (status.view !== view || status.isChanging) return contents;
    for (const one of accepted.filter(({ slot }) => slot > status.settled && slot <= high)) {
      const batch = this.#isPrimary && one.slot > status.ordered ? batches.get(one) : undefined;
      if (fits(batch)) contents.push({ kind: "pre-prepare", view, slot: one.slot, batch });
      contents.push(...this.#replica.votesFor(one));
    }
    return contents;
  }
}
