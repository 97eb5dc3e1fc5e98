/** PBFT's rules for stable checkpoints and view changes. */
import { add, become, cite, empty, type Send } from "../../language/protocol.ts";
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
  type Vote,
} from "./replica.ts";

const votesAfter = <T extends Vote>(slot: number, votes: ReadonlySet<T>): ReadonlySet<T> =>
  new Set([...votes].filter((vote) => vote.slot > slot));

const after = <T>(slot: number, all: ReadonlyMap<number, T>): ReadonlyMap<number, T> =>
  new Map([...all].filter(([one]) => one > slot));

/** Garbage collection: discards a replica's votes and certificates for slots up to `slot`. */
export const forgetting = (node: Replica, slot: number): Replica => ({
  ...node,
  accepted: after(slot, node.accepted),
  committed: new Set([...node.committed].filter((one) => one > slot)),
  prepared: after(slot, node.prepared),
  prepares: votesAfter(slot, node.prepares),
  commits: votesAfter(slot, node.commits),
  checkpoints: votesAfter(slot, node.checkpoints),
});

const unsigned = ({ view, stable, prepared }: Change): Change => ({ view, stable, prepared });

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
const latestOf = (changes: readonly Change[]): Stable =>
  changes
    .map(({ stable }) => stable)
    .reduce((best, one) => ((one?.slot ?? 0) > (best?.slot ?? 0) ? one : best), null);

/** Chooses between two prepared certificates for the same slot. */
export type Choose = (one: Order, other: Order) => Order;

/** The pre-prepares of a new view: one per slot from the stable checkpoint to the last prepared. */
const ordersOf = (view: number, changes: readonly Change[], choose: Choose): readonly Order[] => {
  const low = latestOf(changes)?.slot ?? 0;
  const prepared = changes.flatMap((change) => [...change.prepared.values()]);
  const high = Math.max(low, ...prepared.map(({ slot }) => slot));
  return Array.from({ length: high - low }, (_, at) => {
    const slot = low + 1 + at;
    const known = prepared.filter((one) => one.slot === slot);
    return { view, slot, request: known.length === 0 ? "null" : known.reduce(choose).request };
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
  readonly choose?: Choose;
  readonly restore?: Restore;
}
const latest: Choose = (one, other) => (one.view > other.view ? one : other);

export const viewChange = (
  policy: Policy = {},
): Pick<Rules, "Timeout" | "ViewChange" | "NewView"> => {
  const { shows = ({ prepared }) => prepared, choose = latest, restore = restored } = policy;
  /** Enters a new view, given a quorum of view-change messages. */
  const enter = (
    node: Replica,
    view: number,
    changes: readonly Change[],
    context: Place,
    ...sends: Send[]
  ) => {
    const entered = settle(inView(node, view, "normal"), latestOf(changes), context, restore);
    const all = ordersOf(view, changes, choose);
    const orders = all.filter(({ slot }) => !isStable(entered.state, slot));
    return accept(entered.state, orders, context, ...sends, ...entered.sends);
  };
  const lead = (node: Replica, context: Place) => {
    const { view } = node;
    if (node.changes.size < context.parameters.change) return become(node);
    const changes = [...node.changes].map(unsigned);
    const newView = to(context.peers, "NewView", { view, changes: new Set(changes) });
    return enter(node, view, changes, context, newView);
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
      if ([...node.changes].some((change) => change.by === by)) return null;
      return lead({ ...node, changes: add(node.changes, vote) }, context);
    }),
    NewView: cite("4.4", (node, { from, view, changes }, context) => {
      const isNew = view > node.view || (view === node.view && node.phase === "changing");
      if (!isNew || from !== primaryOf(view, context)) return null;
      const areValid = [...changes].every((one) => one.view === view && isValid(one, context));
      if (!areValid) return null;
      return enter(node, view, [...changes], context);
    }),
  };
};
