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

  let settled = low;
  let ordered = low;
  while (settled < state.slot && agreements.get(settled + 1)?.isPrepared === true) settled++;
  while ((agreements.get(ordered + 1)?.digest ?? null) !== null) ordered++;

  return { view, isChanging, low, settled, ordered, wanted };
};

export class Retransmission {
  readonly #self: number;
  readonly #group: Group;
  readonly #replica: Replica;
  /**
   * At each replica's previous status: its `settled`, and this replica's highest sequence number.
   */
  readonly #previous = new Map<number, { readonly settled: number; readonly high: number }>();
  /** The replicas that got a response in this tick. A faulty one gains nothing by more statuses. */
  readonly #answered = new Set<number>();

  constructor(self: number, group: Group, replica: Replica) {
    this.#self = self;
    this.#group = group;
    this.#replica = replica;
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
    // A batch that does not fit uses up the room too, so that no later batch overtakes it.
    const addIfRoom = (content: Content & { readonly batch: Batch }): void => {
      room -= lengthOf(content.batch);
      if (room >= 0) contents.push(content);
    };

    for (const wanted of status.wanted.slice(0, this.#group.window)) {
      const batch = batches.get(wanted);
      if (batch !== undefined) addIfRoom({ kind: "batch", slot: wanted.slot, batch });
    }

    if (status.view !== view || status.isChanging) return contents;
    for (const order of accepted.filter(({ slot }) => slot > status.settled && slot <= high)) {
      const batch = this.#isPrimary && order.slot > status.ordered ? batches.get(order) : undefined;
      if (batch !== undefined) addIfRoom({ kind: "pre-prepare", view, slot: order.slot, batch });
      contents.push(...this.#replica.votesFor(order));
    }
    return contents;
  }
}
