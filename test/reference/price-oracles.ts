/** Oracles, which may lie, sign a price. A client takes one that enough of them have signed. */
import {
  add,
  always,
  become,
  empty,
  int,
  Schema as S,
  signed,
  sometimes,
  vocabulary,
} from "../../models/language/protocol.ts";

const Price = int(0, 1);
const TRUE_PRICE = 1;
const Quote = signed({ price: Price });

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ nodes: int(1, 6), traitors: int(0, 2), need: int(1, 4) }),
  roles: {
    oracle: { state: S.Struct({ sent: S.Boolean }), requests: { Publish: {} } },
    client: {
      state: S.Struct({ quotes: S.ReadonlySet(Quote), took: S.NullOr(Price) }),
      receives: { Offer: { quote: Quote } },
    },
  },
});

const oracle = rules.oracle({
  Publish: ({ sent }, _, { self, nodes }) =>
    sent
      ? null
      : become(
          { sent: true },
          to(nodes.client, "Offer", { quote: { price: TRUE_PRICE, by: self } }),
        ),
});

const client = rules.client({
  Offer: (node, { quote }, { parameters }) => {
    if (node.took !== null) return null;
    const quotes = add(node.quotes, quote);
    const { length } = [...quotes].filter(({ price }) => price === quote.price);
    return become({ quotes, took: length >= parameters.need ? quote.price : null });
  },
});

const taken = observe({ client: ({ took }) => took });

export default model({
  name: "price-oracles",
  source: "a design note",
  population: ({ nodes }) => ({ oracle: nodes, client: 1 }),
  traitors: { oracle: "traitors" },
  initial: {
    oracle: () => [become({ sent: false })],
    client: () => [become({ quotes: empty, took: null })],
  },
  rules: { oracle, client },
  properties: {
    "true-price": always(taken, ({ client: [took] }) => took === null || took === TRUE_PRICE),
    takes: sometimes(taken, ({ client }) => client.includes(TRUE_PRICE)),
  },
  scenarios: { three: { parameters: { nodes: 3, traitors: 1, need: 2 } } },
  bugs: {
    "trusts-one": { breaks: "true-price", in: "three", length: 1, parameters: { need: 1 } },
  },
});
