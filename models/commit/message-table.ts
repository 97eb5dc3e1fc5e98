/**
 * Transactional outbox (message table): a service updates its database and notifies others without
 * an atomic commit protocol. The message is written in the same transaction as the update, and a
 * relay resends it until the broker has stored it. The consumer deduplicates messages by id. Use it
 * if other services cannot reject the update, and the producer has one database and can run a
 * relay. It works with any broker, whereas `transactional-messages` needs one that queries the
 * producer.
 *
 * Source    Pritchett, "BASE: An Acid Alternative" (ACM Queue, 2008): a queue in the sender's
 *           database (figure 5), and a table of applied updates (figures 6 and 7). The relay and
 *           the broker follow Microsoft's guide ".NET Microservices", chapter "Subscribing to
 *           events", cited as "MS".
 * Network   may delay, duplicate and lose messages. A node may crash between two steps or partway
 *           through the sends of a step, and restarts from its database.
 * Left out  The relay as a separate process. Consumer acknowledgements: the broker retains its
 *           messages. Message ordering.
 * Claims    Articles often stop at the relay, as if the outbox gave exactly-once delivery. It gives
 *           at-least-once delivery. Without deduplication in the consumer, an order is shipped
 *           twice: `consumer-without-memory`.
 */
import {
  add,
  always,
  become,
  cite,
  empty,
  int,
  leadsTo,
  type NodeId,
  put,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";

/** An order number, which is also the id of the order's message. */
const Order = int(1, "orders");
const Orders = S.ReadonlySet(Order);
type Orders = typeof Orders.Type;

const Producer = S.Struct({
  /** Whether the transaction that writes the next order and its message is open. */
  open: S.Boolean,
  /** The number of committed orders. */
  orders: int(0, "orders"),
  /** The rows of the outbox table: messages that the broker has not acknowledged yet. */
  outbox: Orders,
});

const Consumer = S.Struct({
  seen: Orders,
  /** The number of parcels shipped for each order; 2 stands for two or more. */
  parcels: S.ReadonlyMap({ key: Order, value: int(1, 2) }),
});

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ orders: int(1, 3) }),
  roles: {
    producer: {
      state: Producer,
      durable: ["orders", "outbox"],
      receives: { Stored: { order: Order } },
      timers: { Relay: {} },
      requests: { Begin: {}, Commit: {}, RollBack: {} },
    },
    broker: {
      state: S.Struct({ stored: Orders }),
      durable: ["stored"],
      receives: { Publish: { order: Order } },
      timers: { Deliver: {} },
    },
    consumer: {
      state: Consumer,
      durable: ["seen", "parcels"],
      receives: { Placed: { order: Order } },
    },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

const without = (orders: Orders, order: number): Orders =>
  new Set([...orders].filter((other) => other !== order));

const publish = (orders: Orders, broker: readonly NodeId[]) =>
  [...orders].map((order) => to(broker, "Publish", { order }));

const producer = rules.producer({
  Begin: cite("figure 5", (node, _, { parameters }) =>
    !node.open && node.orders < parameters.orders ? become({ ...node, open: true }) : null,
  ),
  // The order row and the outbox row are written atomically, in one local transaction.
  Commit: cite("figure 5", ({ open, orders, outbox }) =>
    open ? become({ open: false, orders: orders + 1, outbox: add(outbox, orders + 1) }) : null,
  ),
  RollBack: cite("figure 5", (node) => (node.open ? become({ ...node, open: false }) : null)),
  Relay: cite("MS, figure 6-23", (node, _, { nodes }) =>
    node.outbox.size > 0 ? become(node, ...publish(node.outbox, nodes.broker)) : null,
  ),
  // The outbox row is deleted only after the broker's acknowledgement: it may be the only copy.
  Stored: cite("MS, figure 6-23", (node, { order }) =>
    node.outbox.has(order) ? become({ ...node, outbox: without(node.outbox, order) }) : null,
  ),
});

const broker = rules.broker({
  Publish: cite("MS, figure 6-23", ({ stored }, { from, order }) =>
    become({ stored: add(stored, order) }, to(from, "Stored", { order })),
  ),
  Deliver: cite("MS, figure 6-23", (node, _, { nodes }) =>
    node.stored.size > 0
      ? become(node, ...[...node.stored].map((order) => to(nodes.consumer, "Placed", { order })))
      : null,
  ),
});

const ship = (parcels: (typeof Consumer.Type)["parcels"], order: number) =>
  put(parcels, order, parcels.has(order) ? 2 : 1);

const consumer = rules.consumer({
  // The consumer ships the order and records the message id in one local transaction.
  Placed: cite("figure 7", ({ seen, parcels }, { order }) =>
    seen.has(order) ? null : become({ seen: add(seen, order), parcels: ship(parcels, order) }),
  ),
});

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const world = observe({
  producer: ({ orders }) => orders,
  broker: ({ stored }) => stored,
  consumer: ({ parcels }) => parcels,
});

export default model({
  name: "message-table",
  source: "Pritchett 2008",
  population: () => ({ producer: 1, broker: 1, consumer: 1 }),
  initial: {
    producer: () => [become({ open: false, orders: 0, outbox: empty })],
    broker: () => [become({ stored: empty })],
    consumer: () => [become({ seen: empty, parcels: new Map() })],
  },
  rules: { producer, broker, consumer },
  properties: {
    /** Every committed order is eventually shipped. */
    "nothing-lost": leadsTo(
      world,
      ({ producer: [orders], consumer: [parcels] }) => parcels!.size < orders!,
      ({ producer: [orders], consumer: [parcels] }) => parcels!.size >= orders!,
    ),
    /** The broker never stores a message about an uncommitted order. */
    "no-ghosts": always(world, ({ producer: [orders], broker: [stored] }) =>
      [...stored!].every((order) => order <= orders!),
    ),
    /** No order is shipped twice. */
    "at-most-once": always(world, ({ consumer: [parcels] }) =>
      [...parcels!.values()].every((count) => count === 1),
    ),
    /** At least one order is committed, and all committed orders are shipped. */
    "all-delivered": sometimes(
      world,
      ({ producer: [orders], consumer: [parcels] }) => orders! > 0 && parcels!.size === orders,
    ),
  },
  scenarios: {
    "two-orders": {
      parameters: { orders: 2 },
      network: "set",
      faults: { crashMidStep: 1, restart: 1, drop: 1 },
      unfair: ["Begin"],
      expect: { verdict: "holds-within-bounds", states: 1_993, generated: 13_322, depth: 16 },
    },
  },
  bugs: {
    /** The service commits the order, then publishes the message once, without an outbox. */
    "dual-write": {
      breaks: "nothing-lost",
      in: "two-orders",
      length: 3,
      rules: {
        producer: {
          Commit: (node, _, { nodes }) => {
            const order = node.orders + 1;
            return node.open
              ? become(
                  { ...node, open: false, orders: order },
                  to(nodes.broker, "Publish", { order }),
                )
              : null;
          },
        },
      },
    },
    /** The message is published inside the transaction, which may still be rolled back. */
    "publishes-before-the-commit": {
      breaks: "no-ghosts",
      in: "two-orders",
      length: 2,
      rules: {
        producer: {
          Begin: (node, _, { nodes, parameters }) => {
            const order = node.orders + 1;
            return !node.open && order <= parameters.orders
              ? become({ ...node, open: true }, to(nodes.broker, "Publish", { order }))
              : null;
          },
        },
      },
    },
    /**
     * The relay deletes an outbox row right after sending it, so a lost message is never resent.
     */
    "deletes-before-the-acknowledgement": {
      breaks: "nothing-lost",
      in: "two-orders",
      length: 4,
      rules: {
        producer: {
          Relay: (node, _, { nodes }) =>
            node.outbox.size > 0
              ? become({ ...node, outbox: empty }, ...publish(node.outbox, nodes.broker))
              : null,
        },
      },
    },
    /** The consumer does not deduplicate: it processes a redelivered message again. */
    "consumer-without-memory": {
      breaks: "at-most-once",
      in: "two-orders",
      length: 7,
      rules: {
        consumer: {
          Placed: (node, { order }) => become({ ...node, parcels: ship(node.parcels, order) }),
        },
      },
    },
    /** The consumer stores only the last message id, but an older message can be redelivered. */
    "remembers-the-last-message": {
      breaks: "at-most-once",
      in: "two-orders",
      length: 11,
      rules: {
        consumer: {
          Placed: ({ seen, parcels }, { order }) =>
            seen.has(order)
              ? null
              : become({ seen: new Set([order]), parcels: ship(parcels, order) }),
        },
      },
    },
    /** The consumer keeps the ids of processed messages in a cache, which a restart clears. */
    "memory-ends-with-a-restart": {
      breaks: "at-most-once",
      in: "two-orders",
      length: 8,
      durable: { consumer: ["parcels"] },
    },
  },
});
