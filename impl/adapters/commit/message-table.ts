/** Conformance adapter for the transactional outbox: one letter per order. */
import messageTable, { type Letter, type MessageTableTypes } from "../../commit/message-table.ts";
import type { Founding } from "../../commit/site.ts";
import { adapt } from "../adapt.ts";
import type { ModelNode } from "../model-node.ts";

const protocolOf: (
  node: ModelNode<{ readonly orders: number }>,
) => ReturnType<typeof messageTable> = () => messageTable();

const letterOf = (order: number): Letter => ({ id: String(order), content: "" });

/** Each order commits with one row of the outbox, and each parcel with one of the inbox. */
const insertsOf = (records: readonly (MessageTableTypes["record"] | Founding)[]): number[] =>
  records.flat().flatMap((change) => (change.kind === "insert" ? [Number(change.letter.id)] : []));

export default adapt(protocolOf, {
  numbering: ["broker", "consumer", "producer"],
  inputs: {
    Begin: (_, { parameters }, { core, records }) => {
      const order = insertsOf(records).length + 1;
      if (core.view().drafts > 0 || order > parameters.orders) return [];
      return [{ kind: "request", request: { kind: "write", letter: letterOf(order) } }];
    },
    Commit: () => [{ kind: "request", request: { kind: "commit", letters: 1 } }],
  },
  receives: {
    Stored: ({ order }) => ({ kind: "stored", id: String(order) }),
    Placed: ({ order }) => ({ kind: "publish", letter: letterOf(order) }),
  },
  // The model's broker retains its messages, so its consumer acknowledges none.
  sends: { publish: ({ letter }) => ({ order: Number(letter.id) }), stored: () => null },
  roles: {
    producer: {
      state: (core, _, { records }) => {
        const { drafts, ids } = core.view();
        return {
          open: drafts > 0,
          orders: insertsOf(records).length,
          outbox: new Set(ids.map(Number)),
        };
      },
    },
    broker: "model",
    consumer: {
      state: (core, _, { records }) => {
        const parcels = new Map<number, number>();
        for (const order of insertsOf(records)) parcels.set(order, (parcels.get(order) ?? 0) + 1);
        return { seen: new Set(core.view().ids.map(Number)), parcels };
      },
    },
  },
});
