/**
 * Conformance adapter for Signed Messages, SM(m). The model records only the set of signers; the
 * adapter holds every general's key, so it can turn that set into real signatures.
 */
import signedMessages, {
  generateKeys,
  type Lieutenant,
  type Order,
} from "../../traitors/signed-messages.ts";
import { decode, encode, type Keys, keysOf } from "../../traitors/signed-messages/signed-orders.ts";
import { adapt } from "../adapt.ts";
import type { ModelNode } from "../model-node.ts";

/** Each general's options and keys, by the number of generals: making keys is slow. */
const ARMIES: (readonly { readonly options: object; readonly keys: Keys }[])[] = [];
const armyOf = ({ ids }: ModelNode) =>
  (ARMIES[ids.length] ??= generateKeys(ids.length)
    .map((keys) => ({ ...keys, campaign: "one run of the model" }))
    .map((options) => ({ options, keys: keysOf(options) })));

const protocolOf = (node: ModelNode<{ m: number }>) =>
  signedMessages({
    ...armyOf(node)[node.self]!.options,
    m: node.parameters.m,
    order: node.initial["order"] as Order,
  });

export default adapt(protocolOf, {
  receives: {
    Order: ({ signed: { order, by } }, node, { round }) => {
      const signatures = node
        .numbersOf(by)
        .map((one) => [one, armyOf(node)[one]!.keys.sign(order)] as const);
      return { kind: "order", round, bytes: encode({ order, signatures: new Map(signatures) }) };
    },
  },
  sends: {
    order: ({ bytes }, { setOf }) => {
      const { order, signatures } = decode(bytes)!;
      return { signed: { order, by: setOf(signatures.keys()) } };
    },
  },
  roles: {
    commander: { state: ({ general }) => ({ order: general.decision }) },
    lieutenant: {
      state: ({ general }) => ({
        orders: new Set((general as Lieutenant).orders),
        decision: general.decision,
      }),
    },
  },
});
