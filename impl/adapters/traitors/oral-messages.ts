/** Conformance adapter for Oral Messages, OM(m): flattens the tree of relayed orders to a set. */
import oralMessages, { type Order } from "../../traitors/oral-messages.ts";
import { adapt } from "../adapt.ts";
import type { ModelNode } from "../model-node.ts";

const protocolOf = ({ parameters, initial }: ModelNode<{ m: number }>) =>
  oralMessages({ m: parameters.m, order: initial["order"] as Order });

export default adapt(protocolOf, {
  receives: {
    Report: ({ path, order }, { numbersOf }, { round }) => ({
      kind: "report",
      round,
      path: numbersOf(path),
      order,
    }),
  },
  sends: { report: ({ path, order }, { idsOf }) => ({ path: idsOf(path), order }) },
  roles: {
    commander: { state: ({ general }) => ({ order: general.decision }) },
    lieutenant: {
      state: ({ general: { heard, decision } }, { idsOf }) => ({
        heard: new Set(heard.map(({ path, order }) => ({ path: idsOf(path), order }))),
        decision,
      }),
    },
  },
});
