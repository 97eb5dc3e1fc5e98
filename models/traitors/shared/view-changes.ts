/** PBFT's rules for stable checkpoints and view changes. */
import {
  add,
  atLeast,
  become,
  cite,
  contentsOf,
  dropVotes,
  empty,
  hasVoted,
  highest,
  type Send,
} from "../../language/protocol.ts";
import {
  accept,
  type Change,
  inView,
  isInWindow,
  isStable,
  type Order,
  type Place,
  primaryOf,
  type Replica,
  type Rules,
  type Stable,
  to,
} from "./replica.ts";

const after = <T>(slot: number, all: ReadonlyMap<number, T>): ReadonlyMap<number, T> =>
  new Map([...all].filter(([one]) => one > slot));

/** Garbage collection: discards a replica's votes and certificates for slots up to `slot`. */
export const forgetting = (node: Replica, slot: number): Replica => ({
  ...node,
  accepted: after(slot, node.accepted),
  committed: new Set([...node.committed].filter((one) => one > slot)),
  prepared: after(slot, node.prepared),
  prepares: dropVotes(node.prepares, (vote) => vote.slot <= slot),
  commits: dropVotes(node.commits, (vote) => vote.slot <= slot),
  checkpoints: dropVotes(node.checkpoints, (vote) => vote.slot <= slot),
});

/** State transfer: returns the state of a checkpoint that the replica has not reached yet. */
export type Restore = (node: Replica, stable: NonNullable<Stable>) => Replica["executed"];
export const restored: Restore = (_, { state }) => state;

/**
 * Adopts a stable checkpoint: garbage-collects the slots up to it, transfers the state if the
 * replica is behind, and broadcasts the checkpoint's proof.
 */
export const settle = (node: Replica, stable: Stable, { peers }: Place, restore: Restore) => {
  if (stable === null || isStable(node, stable.slot)) return become(node);
  const isBehind = node.executed.length < stable.slot;
  const executed = isBehind ? restore(node, stable) : node.executed;
  const settled = { ...forgetting(node, stable.slot), stable, executed };
  return become(settled, to(peers, "Stable", { stable }));
};

/** The latest stable checkpoint among the given view-change messages. */
const latestOf = (changes: ReadonlySet<Change>): Stable =>
  highest(
    changes,
    ({ stable }) => stable,
    ({ slot }) => slot,
  );

/** Ranks the prepared certificates for a slot. A new view adopts the highest. */
type Rank = (order: Order) => number;

/** Chooses between two prepared certificates for the same slot. */
export type Choose = (one: Order, other: Order) => Order;

/** The prepared certificate that a new view adopts for a slot; null if no view change has any. */
const adoptedFor = (slot: number, changes: ReadonlySet<Change>, policy: Policy): Order | null => {
  const { choose, rank = ({ view }) => view } = policy;
  if (choose === undefined)
    return highest(changes, ({ prepared }) => prepared.get(slot), rank, "last");

  const known = [...changes].flatMap(({ prepared }) => prepared.get(slot) ?? []);
  return known.length === 0 ? null : known.reduce(choose);
};

const lastSlotOf = ({ prepared }: Change): number => Math.max(0, ...prepared.keys());

/** The pre-prepares of a new view: one for each slot after `low`, up to the last prepared slot. */
const ordersOf = (view: number, low: number, changes: ReadonlySet<Change>, policy: Policy) => {
  const high = Math.max(low, highest(changes, lastSlotOf, (slot) => slot) ?? 0);
  return Array.from({ length: high - low }, (_, at): Order => {
    const slot = low + 1 + at;
    return { view, slot, request: adoptedFor(slot, changes, policy)?.request ?? "null" };
  });
};

/**
 * Whether a view-change message is valid: its certificates are of earlier views and in its window.
 */
const isValid = (change: Change, context: Place): boolean =>
  [...change.prepared].every(
    ([at, { slot, view }]) =>
      at === slot && view < change.view && isInWindow(change, slot, context),
  );

/** The parts of the view change that seeded bugs override. */
interface Policy {
  /** The prepared certificates that a replica includes in its view-change message. */
  readonly shows?: (node: Replica) => Replica["prepared"];
  readonly rank?: Rank;
  /** Replaces `rank` by any choice, which a search can follow, but a proof cannot. */
  readonly choose?: Choose;
  readonly restore?: Restore;
}

export const viewChange = (
  policy: Policy = {},
): Pick<Rules, "Timeout" | "ViewChange" | "NewView"> => {
  const { shows = ({ prepared }) => prepared, restore = restored } = policy;
  /** Enters a new view, given a quorum of view-change messages. */
  const enter = (
    node: Replica,
    view: number,
    changes: ReadonlySet<Change>,
    context: Place,
    ...sends: Send[]
  ) => {
    const stable = latestOf(changes);
    const entered = settle(inView(node, view, "normal"), stable, context, restore);
    const all = ordersOf(view, stable?.slot ?? 0, changes, policy);
    const orders = all.filter(({ slot }) => !isStable(entered.state, slot));
    return accept(entered.state, orders, context, ...sends, ...entered.sends);
  };
  const lead = (node: Replica, context: Place) => {
    const { view } = node;
    if (!atLeast(context.parameters.change, node.changes)) return become(node);
    const changes = contentsOf(node.changes);
    const newView = to(context.peers, "NewView", { view, changes });
    return enter(node, view, node.changes, context, newView);
  };
  return {
    Timeout: cite("4.4", (node, _, context) => {
      const view = node.view + 1;
      if (view === context.parameters.views) return null;
      const vote = { view, stable: node.stable, prepared: shows(node), by: context.self };
      const next = inView(node, view, "changing");
      const primary = primaryOf(view, context);
      return primary === context.self
        ? lead({ ...next, changes: add(empty, vote) }, context)
        : become(next, to(primary, "ViewChange", { vote }));
    }),
    ViewChange: cite("4.4", (node, { vote }, context) => {
      const { view, by } = vote;
      if (view !== node.view || node.phase !== "changing" || !isValid(vote, context)) return null;
      if (primaryOf(view, context) !== context.self) return null;
      if (hasVoted(node.changes, by)) return null;
      return lead({ ...node, changes: add(node.changes, vote) }, context);
    }),
    NewView: cite("4.4", (node, { from, view, changes }, context) => {
      const isNew = view > node.view || (view === node.view && node.phase === "changing");
      if (!isNew || from !== primaryOf(view, context)) return null;
      const isInvalid = (change: Change) => change.view !== view || !isValid(change, context);
      return atLeast(1, changes, isInvalid) ? null : enter(node, view, changes, context);
    }),
  };
};
