/**
 * Optimistic transactions in TiDB: each transaction increments a counter, and conflicts are
 * detected at commit. A retry must read the counter again. TiDB retried only the write, which lost
 * the concurrent transaction's update.
 *
 * Source    Jepsen, "TiDB 2.1.7" (2019), on the automatic retry of transactions.
 * Network   delivers every message once, in any order.
 * Left out  Locks, and more than one key.
 */
import {
  always,
  become,
  cite,
  int,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";

const Count = int(0, "clients");
const Record = S.Struct({ version: Count, value: Count });

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ clients: int(1, 4) }),
  roles: {
    client: {
      state: S.Struct({ phase: S.Literal("idle", "busy", "committed", "aborted") }),
      receives: { Found: { version: Count, value: Count }, Committed: {}, Aborted: {} },
      requests: { Add: {} },
    },
    store: { state: Record, receives: { Read: {}, Commit: { version: Count, value: Count } } },
  },
});

const client = rules.client({
  Add: cite("auto-retry", ({ phase }, _, { nodes }) =>
    phase === "idle" ? become({ phase: "busy" }, to(nodes.store, "Read")) : null,
  ),
  Found: cite("auto-retry", (node, { version, value }, { nodes }) =>
    become(node, to(nodes.store, "Commit", { version, value: value + 1 })),
  ),
  Committed: cite("auto-retry", () => become({ phase: "committed" })),
  Aborted: cite("auto-retry", () => become({ phase: "aborted" })),
});

const store = rules.store({
  Read: cite("auto-retry", (record, { from }) => become(record, to(from, "Found", record))),
  /** Commits only if no other transaction has committed since this one read the counter. */
  Commit: cite("auto-retry", (record, { from, version, value }) =>
    version === record.version
      ? become({ version: version + 1, value }, to(from, "Committed"))
      : become(record, to(from, "Aborted")),
  ),
});

const sums = observe({ client: ({ phase }) => phase, store: ({ value }) => value });
const committed = (phases: readonly string[]): number =>
  phases.filter((phase) => phase === "committed").length;

export default model({
  name: "tidb-retry",
  source: "Jepsen 2019",
  population: ({ clients }) => ({ client: clients, store: 1 }),
  initial: {
    client: () => [become({ phase: "idle" })],
    store: () => [become({ version: 0, value: 0 })],
  },
  rules: { client, store },
  properties: {
    /** No lost updates: the counter includes every committed increment. */
    "counts-all": always(sums, ({ client, store }) => committed(client) <= store[0]!),
    "both-commit": sometimes(sums, ({ client }) => committed(client) === client.length),
  },
  scenarios: {
    "two-clients": {
      parameters: { clients: 2 },
      symmetric: true,
      expect: { verdict: "holds-within-bounds", states: 29 },
    },
  },
  bugs: {
    "writes-again-without-reading": {
      breaks: "counts-all",
      in: "two-clients",
      length: 10,
      rules: {
        store: {
          Commit: (record, { from, value }) =>
            become({ version: record.version + 1, value }, to(from, "Committed")),
        },
      },
    },
  },
});
