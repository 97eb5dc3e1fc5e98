/**
 * Replicas of a shopping cart hold an observed-remove set without tombstones, and gossip their whole state.
 * Each addition gets a unique dot, and a version vector tells a removed dot from one that has not arrived yet.
 * Replicas that have seen the same operations must show the same cart.
 */
import {
  always,
  become,
  each,
  equal,
  int,
  NodeId,
  Peer,
  put,
  Schema as S,
  sometimes,
  vocabulary,
} from "../../../models/language/protocol.ts";

const Item = S.Literal("milk", "eggs");
const Entry = S.Struct({ item: Item, replica: NodeId, counter: int(1, "edits") });
const Clock = S.ReadonlyMap({ key: NodeId, value: int(0, "edits") });
const Cart = S.Struct({ entries: S.ReadonlySet(Entry), clock: Clock });
type Entry = typeof Entry.Type;
type Clock = typeof Clock.Type;
type Cart = typeof Cart.Type;

const covers = (clock: Clock, { replica, counter }: Entry) => counter <= (clock.get(replica) ?? 0);
const where = <T>(set: ReadonlySet<T>, test: (member: T) => boolean) =>
  new Set(set.values().filter(test));
const items = ({ entries }: Cart) => new Set(entries.values().map(({ item }) => item));

// Removals advance the clock too, so that equal clocks mean equal histories.
const tick = (clock: Clock, replica: NodeId) => put(clock, replica, (clock.get(replica) ?? 0) + 1);

const without = (cart: Cart, replica: NodeId, item: Entry["item"]): Cart => ({
  entries: where(cart.entries, (entry) => entry.item !== item),
  clock: tick(cart.clock, replica),
});

const including = (cart: Cart, replica: NodeId, item: Entry["item"]): Cart => {
  const { entries, clock } = without(cart, replica, item);
  return {
    entries: entries.union(new Set([{ item, replica, counter: clock.get(replica)! }])),
    clock,
  };
};

// An entry that only one side holds survives unless the other side has seen it, and so must have removed it.
const merge = (ours: Cart, theirs: Cart): Cart => ({
  entries: ours.entries
    .intersection(theirs.entries)
    .union(where(ours.entries, (entry) => !covers(theirs.clock, entry)))
    .union(where(theirs.entries, (entry) => !covers(ours.clock, entry))),
  clock: new Map(
    ours.clock.entries().map(([id, count]) => [id, Math.max(count, theirs.clock.get(id) ?? 0)]),
  ),
});

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({
    replicas: int(2, 4),
    writers: int(1, 4),
    edits: int(1, 4),
    rounds: int(1, 4),
  }),
  roles: {
    replica: {
      state: S.Struct({ cart: Cart, round: int(0, "rounds") }),
      requests: { Add: { item: Item }, Remove: { item: Item } },
      timers: { Gossip: { peer: Peer } },
      receives: { State: { cart: Cart } },
      ordered: "only the first replicas serve shoppers; the others are standbys",
    },
  },
});

const mayEdit = (
  { clock }: Cart,
  {
    self,
    nodes,
    parameters,
  }: {
    self: NodeId;
    nodes: { replica: readonly NodeId[] };
    parameters: { writers: number; edits: number };
  },
) => nodes.replica.indexOf(self) < parameters.writers && clock.get(self)! < parameters.edits;

const replica = rules.replica({
  Add: (node, { item }, context) =>
    mayEdit(node.cart, context)
      ? become({ ...node, cart: including(node.cart, context.self, item) })
      : null,
  Remove: (node, { item }, context) =>
    mayEdit(node.cart, context) && items(node.cart).has(item)
      ? become({ ...node, cart: without(node.cart, context.self, item) })
      : null,
  Gossip: ({ cart, round }, { peer }, { parameters }) =>
    round < parameters.rounds
      ? become({ cart, round: round + 1 }, to(peer, "State", { cart }))
      : null,
  State: (node, { cart }) => become({ ...node, cart: merge(node.cart, cart) }),
});

const carts = observe({ replica: ({ cart }) => cart });
const pairs = <T>(all: readonly T[]) =>
  all.flatMap((one, index) => all.slice(index + 1).map((other) => [one, other] as const));

export default model({
  name: "cart-gossip",
  source: "Bieniusa and others, An Optimized Conflict-free Replicated Set",
  population: ({ replicas }) => ({ replica: replicas }),
  initial: {
    replica: ({ nodes }) => [
      become({ cart: { entries: new Set<Entry>(), clock: each(nodes.replica, 0) }, round: 0 }),
    ],
  },
  rules: { replica },
  properties: {
    converges: always(carts, ({ replica }) =>
      pairs(replica).every(
        ([one, other]) => !equal(one.clock, other.clock) || equal(items(one), items(other)),
      ),
    ),
    "merge-commutes": always(carts, ({ replica }) =>
      pairs(replica).every(([one, other]) => equal(merge(one, other), merge(other, one))),
    ),
    "clock-covers-entries": always(carts, ({ replica }) =>
      replica.every(({ entries, clock }) =>
        entries.values().every((entry) => covers(clock, entry)),
      ),
    ),
    "shares-both-items": sometimes(carts, ({ replica }) =>
      replica.every((cart) => items(cart).size === 2),
    ),
    "keeps-concurrent-additions": sometimes(carts, ({ replica }) =>
      replica.some((cart) => cart.entries.size > items(cart).size),
    ),
  },
  scenarios: {
    tiny: { parameters: { replicas: 2, writers: 2, edits: 2, rounds: 1 } },
    small: { parameters: { replicas: 3, writers: 2, edits: 2, rounds: 1 } },
    full: { parameters: { replicas: 3, writers: 2, edits: 3, rounds: 1 } },
  },
});
