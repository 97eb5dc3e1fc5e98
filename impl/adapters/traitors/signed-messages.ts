/**
 * Conformance adapter for Signed Messages, SM(m). The model records only the set of signers; the
 * adapter holds every general's key, so it can turn that set into real signatures.
 */
import { adapt, type Conversion, field, type ModelNode, shared } from "../../adapter.ts";
import signedMessages, {
  generateKeys,
  type Lieutenant,
  type Order,
} from "../../traitors/signed-messages.ts";
import { decode, encode, keysOf } from "../../traitors/signed-messages/signed-orders.ts";

/** Each general's options and keys. */
const armyOf = shared(({ ids }) =>
  generateKeys(ids.length)
    .map((keys) => ({ ...keys, campaign: "one run of the model" }))
    .map((options) => ({ options, keys: keysOf(options) })),
);

const protocolOf = (node: ModelNode<{ m: number }>) =>
  signedMessages({
    ...armyOf(node)[node.self]!.options,
    m: node.parameters.m,
    order: node.initial["order"] as Order,
  });

const signed: Conversion<{ order: Order; by: ReadonlySet<string> }, Uint8Array> = {
  toCore: ({ order, by }, node) => {
    const signedBy = (one: number) => [one, armyOf(node)[one]!.keys.sign(order)] as const;
    return encode({ order, signatures: new Map(node.numbersOf(by).map(signedBy)) });
  },
  toModel: (bytes, { setOf }) => {
    const { order, signatures } = decode(bytes)!;
    return { order, by: setOf(signatures.keys()) };
  },
};

export default adapt(protocolOf, {
  messages: { order: { round: (_, __, { round }) => round, bytes: field("signed", signed) } },
  roles: {
    commander: ({ general }) => ({ order: general.decision }),
    lieutenant: ({ general }) => ({
      orders: new Set((general as Lieutenant).orders),
      decision: general.decision,
    }),
  },
});
