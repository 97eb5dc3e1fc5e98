/** Conformance adapter for the transactional outbox: one letter per order. */
import { adapt, digits, field, type ModelNode } from "../../adapter.ts";
import messageTable, { type MessageTableTypes } from "../../commit/message-table.ts";
import type { Founding } from "../../commit/site.ts";

/** Each order commits with one row of the outbox, and each parcel with one of the inbox. */
const insertsOf = (records: readonly (MessageTableTypes["record"] | Founding)[]): number[] =>
  records.flat().flatMap((change) => (change.kind === "insert" ? [Number(change.letter.id)] : []));

export default adapt(() => messageTable(), {
  numbering: ["broker", "consumer", "producer"],
  requests: { Commit: { letters: 1 } },
  inputs: {
    Begin: (_, { parameters }: ModelNode<{ orders: number }>, { core, records }) => {
      const order = insertsOf(records).length + 1;
      if (core.view().drafts > 0 || order > parameters.orders) return [];
      const letter = { id: String(order), content: "" };
      return [{ kind: "request", request: { kind: "write", letter } }];
    },
  },
  messages: {
    publish: { letter: { id: field("order", digits), content: "" } },
    stored: { id: field("order", digits) },
  },
  // The model's broker retains its messages, so its consumer acknowledges none.
  sends: { stored: () => null },
  roles: {
    producer: (core, _, { records }) => ({
      open: core.view().drafts > 0,
      orders: insertsOf(records).length,
      outbox: new Set(core.view().ids.map(Number)),
    }),
    broker: "model",
    consumer: {
      names: { Placed: "publish" },
      state: (core, _, { records }) => {
        const parcels = new Map<number, number>();
        for (const order of insertsOf(records)) parcels.set(order, (parcels.get(order) ?? 0) + 1);
        return { seen: new Set(core.view().ids.map(Number)), parcels };
      },
    },
  },
});
