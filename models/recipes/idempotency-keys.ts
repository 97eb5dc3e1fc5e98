/**
 * Idempotency keys: a client retries a payment, and is charged once. Every attempt carries the same
 * key. The server stores the key and the charge in one transaction, on condition that the key is
 * new, and answers every attempt with the stored result.
 *
 * Source    Stripe's API reference, "Idempotent requests": the "key" that a client generates and
 *           sends with each "retry", and the "saved result". The transaction is this recipe's way
 *           to keep that contract.
 * Network   delays and reorders messages. A transaction may time out, and still take effect.
 * Left out  The expiry of keys, after which a retry is charged again. A key that is reused with
 *           other parameters. Effects outside the database, which need a key of their own.
 */
import {
  always,
  become,
  cite,
  eventually,
  int,
  type NodeId,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";

/** Small numbers stand for the random ids of keys and charges. */
const Id = int(1, 9);
/** A row of `keys` holds the id of its charge, and a row of `charges` holds its key. */
const Row = S.Struct({ table: S.Literal("keys", "charges"), id: Id });

const { model, observe, rules, stores, to } = vocabulary({
  parameters: S.Struct({}),
  stores: { db: { key: Row, value: Id, compare: "value" } },
  roles: {
    client: {
      state: S.Struct({ key: Id, receipt: S.NullOr(Id) }),
      receives: { Paid: { charge: Id }, TryAgain: {} },
      timers: { Timeout: {} },
    },
    server: { state: S.Struct({ nextCharge: Id }), receives: { Pay: { key: Id } } },
  },
});
const { db } = stores;

const client = rules.client({
  // Neither a timeout nor an error says whether the charge was made, so the key stays the same.
  Timeout: cite("retry", (node, _, { nodes }) =>
    node.receipt === null ? become(node, to(nodes.server, "Pay", { key: node.key })) : null,
  ),
  TryAgain: cite("retry", (node, { from }) => become(node, to(from, "Pay", { key: node.key }))),
  Paid: cite("saved result", (node, { charge }) => become({ ...node, receipt: charge })),
});

const keyRow = (id: number) => ({ table: "keys", id }) as const;
const chargeRow = (id: number) => ({ table: "charges", id }) as const;
const answer = (client: readonly NodeId[], saved: ReadonlyMap<unknown, number>) =>
  [...saved.values()].map((charge) => to(client, "Paid", { charge }));

const server = rules.server({
  // The condition is a unique constraint: of two concurrent attempts, only one commits.
  Pay: cite("key", ({ nextCharge }, { key }) =>
    become(
      // accepted mutant: only one charge commits, but a second one would need an id of its own
      { nextCharge: nextCharge + 1 },
      db.transact({
        if: [{ key: keyRow(key), absent: true }],
        put: [
          [keyRow(key), nextCharge],
          [chargeRow(nextCharge), key],
        ],
        read: [keyRow(key)],
      }),
    ),
  ),
  // The first attempt and its retries get the same answer: what the key's row holds.
  DbCommitted: cite("saved result", (node, { values }, { nodes }) =>
    become(node, ...answer(nodes.client, values)),
  ),
  DbAborted: cite("saved result", (node, { values }, { nodes }) =>
    become(node, ...answer(nodes.client, values)),
  ),
  DbFailed: cite("retry", (node, _, { nodes }) => become(node, to(nodes.client, "TryAgain"))),
});

const payment = observe({
  client: ({ receipt }) => receipt,
  db: ({ values }) => [...values.keys()].flatMap(({ table, id }) => (table === "keys" ? [] : [id])),
});

export default model({
  name: "idempotency-keys",
  source: "Stripe, Idempotent requests",
  population: () => ({ client: 1, server: 1 }),
  initial: {
    client: ({ nodes }) => [become({ key: 1, receipt: null }, to(nodes.server, "Pay", { key: 1 }))],
    server: () => [become({ nextCharge: 1 })],
  },
  rules: { client, server },
  properties: {
    /** The client gets a receipt. */
    pays: sometimes(payment, ({ client: [receipt] }) => receipt !== null),
    /** The client is never charged twice. */
    "at-most-once": always(payment, ({ db: [charges = []] }) => charges.length <= 1),
    /** A receipt names a charge that was made. */
    "true-receipt": always(
      payment,
      ({ client: [receipt = null], db: [charges = []] }) =>
        receipt === null || charges.includes(receipt),
    ),
    /** Once the database stops failing, the client gets its receipt. */
    answered: eventually(payment, ({ client: [receipt] }) => receipt !== null),
  },
  scenarios: {
    /** The client times out once, perhaps too early, and one reply of the database is lost. */
    retries: {
      parameters: {},
      faults: { lostReply: 1 },
      limits: { Timeout: 1 },
      unfair: ["Timeout"],
      expect: { verdict: "holds-within-bounds", states: 219, generated: 456, depth: 14 },
    },
  },
  bugs: {
    /** The client generates the key inside its retry loop, so a retry looks like a new payment. */
    "new-key-for-each-attempt": {
      breaks: "at-most-once",
      in: "retries",
      length: 5,
      rules: {
        client: {
          Timeout: ({ key, receipt }, _, { nodes }) =>
            receipt === null
              ? become({ key: key + 1, receipt }, to(nodes.server, "Pay", { key: key + 1 }))
              : null,
        },
      },
    },
    /** The server looks the key up, and then inserts it. Two concurrent attempts both miss it. */
    "checks-then-inserts": {
      breaks: "at-most-once",
      in: "retries",
      length: 9,
      rules: {
        server: {
          Pay: (node, { key }) => become(node, db.read(keyRow(key))),
          DbFound: (node, { value }, { nodes }) =>
            become(node, to(nodes.client, "Paid", { charge: value })),
          DbMissing: ({ nextCharge }, { key }) =>
            become(
              { nextCharge: nextCharge + 1 },
              db.transact({
                put: [
                  [key, nextCharge],
                  [chargeRow(nextCharge), key.id],
                ],
                read: [key],
              }),
            ),
        },
      },
    },
    /**
     * The server stores the key first and the charge afterwards, as with keys in a separate cache.
     * A retry finds the key, and reports a charge that may never be made.
     */
    "key-outside-the-transaction": {
      breaks: "true-receipt",
      in: "retries",
      length: 7,
      rules: {
        server: {
          Pay: ({ nextCharge }, { key }) =>
            become(
              { nextCharge: nextCharge + 1 },
              db.transact({
                if: [{ key: keyRow(key), absent: true }],
                put: [[keyRow(key), nextCharge]],
                read: [keyRow(key)],
              }),
            ),
          DbCommitted: (node, { values }) =>
            become(node, ...[...values].map(([{ id }, charge]) => db.write(chargeRow(charge), id))),
          DbWritten: (node, { key }, { nodes }) =>
            become(node, to(nodes.client, "Paid", { charge: key.id })),
        },
      },
    },
  },
});
