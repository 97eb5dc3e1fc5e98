/**
 * Clients share a register that is kept on a chain of two servers.
 * A write goes to the head, which copies it to the tail, and the tail answers both writes and reads.
 * The register is linearizable.
 */
import {
  become,
  int,
  linearizable,
  NodeId,
  register,
  registerOf,
  Schema as S,
  sometimes,
  vocabulary,
} from "../../../models/language/protocol.ts";

const Value = int(0, "values");
const Written = int(1, "values");
const calls = linearizable(register(0), registerOf(Value));
const Server = S.Struct({ value: Value });

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ clients: int(1, 4), values: int(1, 3) }),
  roles: {
    client: {
      state: S.Struct({
        phase: S.Literal("idle", "reading", "writing"),
        writes: S.NullOr(Written),
      }),
      receives: { Stored: {}, Found: { value: Value } },
      requests: { Read: {}, Write: { value: Written } },
    },
    head: { state: Server, receives: { Put: { value: Written } } },
    tail: { state: Server, receives: { Copy: { client: NodeId, value: Written }, Get: {} } },
  },
  history: calls.history,
});

const idle = { phase: "idle", writes: null } as const;

const client = rules.client({
  Read: ({ phase }, _, { nodes }) =>
    phase === "idle" ? become({ phase: "reading", writes: null }, to(nodes.tail, "Get")) : null,
  Write: ({ phase }, { value }, { nodes }) =>
    phase === "idle"
      ? become({ phase: "writing", writes: value }, to(nodes.head, "Put", { value }))
      : null,
  Stored: () => become(idle),
  Found: () => become(idle),
});

const head = rules.head({
  Put: (_, { from, value }, { nodes }) =>
    become({ value }, to(nodes.tail, "Copy", { client: from, value })),
});

const tail = rules.tail({
  Copy: (_, { client, value }) => become({ value }, to(client, "Stored")),
  Get: (node, { from }) => become(node, to(from, "Found", { value: node.value })),
});

const copies = observe({ head: ({ value }) => value, tail: ({ value }) => value });

export default model({
  name: "register",
  population: ({ clients }) => ({ client: clients, head: 1, tail: 1 }),
  initial: {
    client: () => [become(idle)],
    head: () => [become({ value: 0 })],
    tail: () => [become({ value: 0 })],
  },
  rules: { client, head, tail },
  history: {
    initial: calls.initial,
    record: {
      client: {
        Read: (history, _, { self }) => calls.called(history, self, { do: "read" }),
        Write: (history, { value }, { self }) =>
          calls.called(history, self, { do: "write", value }),
        Stored: (history, _, { self }) => calls.answered(history, self, null),
        Found: (history, { value }, { self }) => calls.answered(history, self, value),
      },
    },
  },
  properties: {
    linearizable: calls.property,
    replicates: sometimes(copies, ({ head, tail }) => tail[0] !== 0 && tail[0] === head[0]),
  },
  scenarios: {
    tiny: { parameters: { clients: 4, values: 2 }, network: "fifo", limits: { Write: 2, Read: 1 } },
    small: {
      parameters: { clients: 4, values: 2 },
      network: "fifo",
      limits: { Write: 2, Read: 3 },
    },
    full: { parameters: { clients: 4, values: 2 }, network: "fifo", limits: { Write: 3, Read: 3 } },
  },
});
