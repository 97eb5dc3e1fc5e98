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
  type Outcome,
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
  committed: new Set([...node.committed].filter((other) => other > slot)),
  prepared: after(slot, node.prepared),
  prepares: dropVotes(node.prepares, (vote) => vote.slot <= slot),
  commits: dropVotes(node.commits, (vote) => vote.slot <= slot),
  checkpoints: dropVotes(node.checkpoints, (vote) => vote.slot <= slot),
});

/**
 * Adopts a stable checkpoint: garbage-collects the slots up to it, transfers the state if the
 * replica is behind, and broadcasts the checkpoint's proof.
 */
export const adoptCheckpoint = (node: Replica, stable: Stable, { peers }: Place) => {
  if (stable === null || isStable(node, stable.slot)) return become(node);
  const isBehind = node.executed.length < stable.slot;
  const executed = isBehind ? stable.state : node.executed;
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

const lastSlotOf = ({ prepared }: Change): number => Math.max(0, ...prepared.keys());

/** The pre-prepares of a new view: one for each slot after `low`, up to the last prepared slot. */
const ordersOf = (view: number, low: number, changes: ReadonlySet<Change>) => {
  const high = Math.max(low, highest(changes, lastSlotOf, (slot) => slot) ?? 0);
  return Array.from({ length: high - low }, (_, at): Order => {
    const slot = low + 1 + at;
    // A replica may have executed a request in this slot. If so, every quorum has a certificate
    // for it, and no later view has prepared another. So the latest certificate must be adopted.
    const latest = highest(
      changes,
      ({ prepared }) => prepared.get(slot),
      (order) => order.view,
      "last",
    );
    return { view, slot, request: latest?.request ?? "null" };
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

type ViewChangeRules = Pick<Rules, "Timeout" | "ViewChange" | "NewView">;

/** Enters a new view, given a quorum of view-change messages. */
const enter = (
  node: Replica,
  view: number,
  changes: ReadonlySet<Change>,
  context: Place,
  ...sends: Send[]
) => {
  const stable = latestOf(changes);
  const entered = adoptCheckpoint(inView(node, view, "normal"), stable, context);
  const all = ordersOf(view, stable?.slot ?? 0, changes);
  const orders = all.filter(({ slot }) => !isStable(entered.state, slot));
  return accept(entered.state, orders, context, ...sends, ...entered.sends);
};

/** The new primary announces its view, once a quorum has asked for it. */
const lead = (node: Replica, context: Place) => {
  const { view } = node;
  if (!atLeast(context.parameters.change, node.changes)) return become(node);
  const changes = contentsOf(node.changes);
  const newView = to(context.peers, "NewView", { view, changes });
  return enter(node, view, node.changes, context, newView);
};

export const viewChangeRules: ViewChangeRules = {
  Timeout: cite("4.4", (node, _, context) => {
    const view = node.view + 1;
    if (view === context.parameters.views) return null;
    // The vote shows every certificate, since another replica may have executed its request.
    const vote = { view, stable: node.stable, prepared: node.prepared, by: context.self };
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
    // The new primary may be faulty too, so each replica derives the orders from the signed votes.
    const isInvalid = (change: Change) => change.view !== view || !isValid(change, context);
    return atLeast(1, changes, isInvalid) ? null : enter(node, view, changes, context);
  }),
};

// ── Variants for bugs and derived models: a first reader may skip the rest ──────────────────────

/** State transfer: returns the state of a checkpoint that the replica has not reached yet. */
export type Restore = (node: Replica, stable: NonNullable<Stable>) => Replica["executed"];
export const restored: Restore = (_, { state }) => state;

/** Ranks the prepared certificates for a slot. A new view adopts the highest. */
type Rank = (order: Order) => number;

/** Chooses between two prepared certificates for the same slot. */
export type Choose = (one: Order, other: Order) => Order;

/** The parts of the view change that a variant overrides. */
interface Policy {
  /** The prepared certificates that a replica includes in its view-change message. */
  readonly shows?: (node: Replica) => Replica["prepared"];
  readonly rank?: Rank;
  /** Replaces `rank` by any choice, which no proof can follow. */
  readonly choose?: Choose;
  readonly restore?: Restore;
}

/** Replaces the state that a step from `node` has taken from a checkpoint, if it has taken any. */
const withRestored = (
  node: Replica,
  outcome: Outcome<Replica>,
  restore: Restore,
): Outcome<Replica> => {
  const { state, sends } = outcome;
  if (state.stable === null || isStable(node, state.stable.slot)) return outcome;
  if (node.executed.length >= state.stable.slot) return outcome;
  return become({ ...state, executed: restore(node, state.stable) }, ...sends);
};

/** `adoptCheckpoint` with another state transfer. */
export const settle = (node: Replica, stable: Stable, context: Place, restore: Restore) =>
  withRestored(node, adoptCheckpoint(node, stable, context), restore);

/** Wraps the rules of the view change, so that they follow a policy. */
export const viewChange = ({ shows, rank, choose, restore }: Policy = {}): ViewChangeRules => {
  const adoptedFor = (slot: number, changes: ReadonlySet<Change>): Order | null => {
    if (choose === undefined)
      return highest(changes, ({ prepared }) => prepared.get(slot), rank!, "last");
    const known = [...changes].flatMap(({ prepared }) => prepared.get(slot) ?? []);
    return known.length === 0 ? null : known.reduce(choose);
  };

  /** If a step has entered a view, replaces the state and the requests that it has adopted. */
  const revise = (
    node: Replica,
    outcome: Outcome<Replica>,
    changes: ReadonlySet<Change>,
    context: Place,
  ): Outcome<Replica> => {
    if (outcome.state.phase !== "normal") return outcome;
    const { state, sends } = restore === undefined ? outcome : withRestored(node, outcome, restore);
    if (rank === undefined && choose === undefined) return become(state, ...sends);

    const { view, accepted } = state;
    const orders = [...accepted.keys()].map((slot): Order => ({
      view,
      slot,
      request: adoptedFor(slot, changes)?.request ?? "null",
    }));
    const others = sends.filter(({ tag }) => tag !== "Prepare");
    return accept(inView(state, view, "normal"), orders, context, ...others);
  };

  return {
    Timeout: cite("4.4", (node, event, context) => {
      const prepared = shows === undefined ? node.prepared : shows(node);
      const outcome = viewChangeRules.Timeout({ ...node, prepared }, event, context);
      return outcome && become({ ...outcome.state, prepared: node.prepared }, ...outcome.sends);
    }),
    ViewChange: cite("4.4", (node, event, context) => {
      const outcome = viewChangeRules.ViewChange(node, event, context);
      return outcome && revise(node, outcome, add(node.changes, event.vote), context);
    }),
    NewView: cite("4.4", (node, event, context) => {
      const outcome = viewChangeRules.NewView(node, event, context);
      return outcome && revise(node, outcome, event.changes, context);
    }),
  };
};
