/** Conformance adapter for Oral Messages, OM(m): flattens the tree of relayed orders to a set. */
import { adapt, list, type ModelNode, nodeId } from "../../adapter.ts";
import oralMessages, { type Order } from "../../traitors/oral-messages.ts";

const protocolOf = ({ parameters, initial }: ModelNode<{ m: number }>) =>
  oralMessages({ m: parameters.m, order: initial["order"] as Order });

export default adapt(protocolOf, {
  messages: { report: { round: (_, __, { round }) => round, path: list(nodeId) } },
  roles: {
    commander: ({ general }) => ({ order: general.decision }),
    lieutenant: ({ general: { heard, decision } }, { idsOf }) => ({
      heard: new Set(heard.map(({ path, order }) => ({ path: idsOf(path), order }))),
      decision,
    }),
  },
});
