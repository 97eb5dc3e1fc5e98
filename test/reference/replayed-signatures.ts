/**
 * An owner signs orders to pay or to close the account, which relays take to a bank. A relay can
 * only withhold or repeat them, unless a signature covers too little.
 */
import {
  always,
  become,
  int,
  passesFor,
  Schema as S,
  signed,
  sometimes,
  vocabulary,
} from "../../models/language/protocol.ts";

const Nonce = int(0, 1);
const Payment = signed({ nonce: Nonce });
const Closure = signed({ nonce: Nonce });
const orders = { Pay: { order: Payment }, Close: { order: Closure } };

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ nodes: int(1, 3), traitors: int(0, "nodes") }),
  roles: {
    owner: {
      state: S.Struct({ paid: int(0, 2), closed: S.Boolean }),
      requests: { Sign: { closes: S.Boolean } },
    },
    relay: { state: S.Struct({}), receives: orders },
    bank: { state: S.Struct({ paid: int(0, 2), closed: S.Boolean }), receives: orders },
  },
});

const owner = rules.owner({
  Sign: ({ paid, closed }, { closes }, { self, nodes }) => {
    if (closed || paid === 2) return null;
    const order = { nonce: paid, by: self };
    return closes
      ? become({ paid, closed: true }, to(nodes.relay, "Close", { order }))
      : become({ paid: paid + 1, closed }, to(nodes.relay, "Pay", { order }));
  },
});

const relay = rules.relay({
  Pay: (node, { order }, { nodes }) => become(node, to(nodes.bank, "Pay", { order })),
  Close: (node, { order }, { nodes }) => become(node, to(nodes.bank, "Close", { order })),
});

const bank = rules.bank({
  Pay: ({ paid, closed }, { order }, { nodes }) =>
    order.by === nodes.owner[0] && order.nonce === paid && !closed
      ? become({ paid: paid + 1, closed })
      : null,
  Close: ({ paid, closed }, { order }, { nodes }) =>
    order.by === nodes.owner[0] && order.nonce === paid && !closed
      ? become({ paid, closed: true })
      : null,
});

const accounts = observe({ owner: (account) => account, bank: (account) => account });

export default model({
  name: "replayed-signatures",
  source: "a design note",
  population: ({ nodes }) => ({ owner: 1, relay: nodes, bank: 1 }),
  traitors: { relay: "traitors" },
  initial: {
    owner: () => [become({ paid: 0, closed: false })],
    relay: () => [become({})],
    bank: () => [become({ paid: 0, closed: false })],
  },
  rules: { owner, relay, bank },
  properties: {
    /** The bank does nothing that the owner has not ordered. */
    authorised: always(
      accounts,
      ({ owner: [ordered], bank: [done] }) =>
        done!.paid <= ordered!.paid && (ordered!.closed || !done!.closed),
    ),
    "pays-twice": sometimes(accounts, ({ bank: [done] }) => done!.paid === 2),
  },
  scenarios: { two: { parameters: { nodes: 2, traitors: 1 }, network: "set" } },
  bugs: {
    "nonce-not-signed": {
      breaks: "authorised",
      in: "two",
      length: 3,
      signatures: [passesFor(Payment, Payment, "nonce")],
    },
    "kind-not-signed": {
      breaks: "authorised",
      in: "two",
      length: 2,
      signatures: [passesFor(Payment, Closure)],
    },
  },
});
