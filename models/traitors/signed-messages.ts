/**
 * The signed messages algorithm SM(m): with signatures, all loyal lieutenants obey the same order,
 * for any number of traitors. A relayed order cannot be forged, so a commander that issues two
 * orders is exposed. This requires enough rounds: in the last round, traitors can reveal an order
 * to a lieutenant that has no time left to relay it.
 *
 * Source    Lamport, Shostak & Pease, "The Byzantine Generals Problem" (1982), section 4.
 * Network   synchronous rounds: a message arrives in the next round, its sender is authenticated,
 *           and a missing message is detected. A traitor may send anything to any node, or nothing,
 *           but cannot forge a loyal general's signature.
 * Left out  The nesting of signatures. In the paper each signature covers the previous ones; here
 *           it covers only the order, which lets traitors assemble more messages. The algorithm
 *           tolerates that. Signers form a set, so no general signs twice.
 */
import {
  add,
  always,
  atQuiescence,
  become,
  certificate,
  cite,
  empty,
  int,
  Schema as S,
  signed,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";
import { agree, allDecide, obey, Order } from "./shared/generals.ts";

const SignedOrder = signed({ order: Order });

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({
    /** The number of generals, with the commander. From six on, use `--method abstraction`. */
    nodes: int(3, 10),
    traitors: int(0, "nodes"),
    /** The m of SM(m): the number of rounds in which lieutenants relay orders. */
    m: int(0, 10),
  }),
  synchronous: true,
  roles: {
    commander: { state: S.Struct({ order: Order }) },
    lieutenant: {
      state: S.Struct({ orders: S.ReadonlySet(Order), decision: S.NullOr(Order) }),
      receives: { Order: { signed: certificate(SignedOrder) } },
    },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

const commander = rules.commander({
  Round: cite("4, SM(m), step 1", (node, { round }, { self, nodes }) => {
    if (round > 0) return null;
    const signed = { order: node.order, by: new Set([self]) };
    return become(node, to(nodes.lieutenant, "Order", { signed }));
  }),
});

type Rules = ReturnType<typeof rules.lieutenant>;
type Message = Parameters<Rules["Order"]>[1];
type Context = Parameters<Rules["Order"]>[2];
type Accepts = (message: Message, context: Context, known: number) => boolean;

/** Records an order not seen before, and relays it with this lieutenant's signature added. */
const onOrder = (accepts: Accepts): Rules["Order"] =>
  cite("4, SM(m), step 2", (node, message, context) => {
    const { self, peers, parameters } = context;
    const { order, by } = message.signed;
    if (node.orders.has(order) || node.decision !== null) return null;
    if (!accepts(message, context, node.orders.size)) return null;
    const after = { ...node, orders: add(node.orders, order) };
    if (message.round > parameters.m) return become(after);
    const others = peers.filter((id) => !by.has(id));
    return become(after, to(others, "Order", { signed: { order, by: add(by, self) } }));
  });

const isFromCommander: Accepts = ({ signed }, { nodes }) => signed.by.has(nodes.commander[0]!);
/** An order received in round r needs r signatures, so that there is time left to relay it. */
const isOnTime: Accepts = ({ signed, round }) => signed.by.size === round;

/**
 * The paper's choice(V): the single order received, or retreat if there are none or several. All
 * loyal lieutenants have the same set; several orders prove that the commander is a traitor.
 */
const choice = (orders: ReadonlySet<Order>): Order => {
  const [order = "retreat", another] = orders;
  return another === undefined ? order : "retreat";
};

const lieutenant = rules.lieutenant({
  Order: onOrder((...args) => isFromCommander(...args) && isOnTime(...args)),
  Round: cite("4, SM(m), step 3", (node, { round }, { parameters: { m } }) => {
    if (round > m + 1) return null;
    return become(round > m ? { ...node, decision: choice(node.orders) } : node);
  }),
});

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const orders = observe({
  commander: ({ order }) => order,
  lieutenant: ({ decision }) => decision,
});

export default model({
  name: "signed-messages",
  source: "Lamport, Shostak & Pease 1982",
  defaults: { m: ({ traitors }) => traitors },
  population: ({ nodes }) => ({ commander: 1, lieutenant: nodes - 1 }),
  traitors: "traitors",
  predicts: ({ nodes, traitors, m }) => {
    if (nodes <= traitors + 1) return "n/a";
    return m >= traitors ? "holds" : "violated";
  },
  initial: {
    commander: () => [become({ order: "attack" }), become({ order: "retreat" })],
    lieutenant: () => [become({ orders: empty, decision: null })],
  },
  rules: { commander, lieutenant },
  properties: {
    /** IC1: all loyal lieutenants obey the same order. */
    ic1: always(orders, agree),
    /** IC2: if the commander is loyal, every loyal lieutenant obeys the order it sends. */
    ic2: always(orders, obey),
    /** The algorithm terminates with every loyal lieutenant having decided. */
    "all-decide": atQuiescence(orders, ({ lieutenant }) => !lieutenant.includes(null)),
    "all-attack": sometimes(orders, allDecide("attack")),
    "all-retreat": sometimes(orders, allDecide("retreat")),
  },
  grid: { nodes: "3..6" },
  scenes: {
    order: observe({ commander: ({ order }) => order }),
    views: observe({ lieutenant: ({ orders }) => [...orders] }),
    viewsAreSummaries: true,
    vote: {
      counts: observe({
        lieutenant: ({ orders }, { nodes }) =>
          Object.fromEntries(
            nodes.commander.map((id) => [id, [...orders].join(" and ") || "none"]),
          ),
      }),
      decides: observe({ lieutenant: ({ decision }) => decision }),
    },
  },
  scenarios: {
    /**
     * The often-quoted requirement of two thirds loyal generals applies to oral messages only: with
     * signatures, two loyal generals tolerate one traitor.
     */
    "three-generals-one-traitor": {
      parameters: { nodes: 3, traitors: 1 },
      // At larger sizes, as in the grid of `bounds`, only some other orders of reading are tried.
      accepts: ["inbox-order"],
      expect: { verdict: "holds-within-bounds", states: 87, generated: 99, depth: 9 },
    },
    "four-generals-two-traitors": {
      parameters: { nodes: 4, traitors: 2 },
      expect: { verdict: "holds-within-bounds", states: 954, generated: 1_122, depth: 11 },
    },
    /** In the last round, two traitors reveal an order to one lieutenant, too late to relay it. */
    "fewer-rounds-than-traitors": {
      parameters: { nodes: 4, traitors: 2, m: 1 },
      expect: { verdict: "violated", property: "ic1", length: 6 },
    },
  },
  bugs: {
    "obeys-the-first-order": {
      breaks: "ic1",
      in: "three-generals-one-traitor",
      length: 4,
      rules: {
        lieutenant: {
          Order: onOrder((...args) => {
            const [, , known] = args;
            return known === 0 && isFromCommander(...args) && isOnTime(...args);
          }),
        },
      },
    },
    "believes-late-orders": {
      breaks: "ic1",
      in: "three-generals-one-traitor",
      length: 5,
      rules: { lieutenant: { Order: onOrder(isFromCommander) } },
    },
    "believes-whoever-signs": {
      breaks: "ic2",
      in: "three-generals-one-traitor",
      length: 3,
      rules: { lieutenant: { Order: onOrder(isOnTime) } },
    },
  },
});
