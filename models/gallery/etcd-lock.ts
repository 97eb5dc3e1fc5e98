/**
 * Locks in etcd: a waiting client holds a lease, which may expire before the lock becomes free.
 * etcd used to grant the lock to a client whose lease had already expired, so no lease expiry would
 * ever have released that lock.
 *
 * Source    etcd #11456, "Locks return without checking whether the lease is still held" (2019).
 * Network   delivers every message once, in any order.
 * Left out  Clients that keep working after their lease has expired: a lock alone cannot stop them.
 */
import {
  add,
  always,
  become,
  cite,
  empty,
  int,
  NodeId,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";

const Clients = S.ReadonlySet(NodeId);
const Server = S.Struct({ holder: S.NullOr(NodeId), waiting: Clients, leases: Clients });
type Server = typeof Server.Type;

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ clients: int(1, 4) }),
  roles: {
    client: {
      state: S.Struct({ phase: S.Literal("idle", "waiting", "locked") }),
      receives: { Locked: {} },
      requests: { Lock: {} },
    },
    server: {
      state: Server,
      receives: { Lock: {} },
      timers: { LeaseEnd: { client: NodeId }, Wake: { client: NodeId } },
    },
  },
});

const client = rules.client({
  Lock: cite("description", ({ phase }, _, { nodes }) =>
    phase === "idle" ? become({ phase: "waiting" }, to(nodes.server, "Lock")) : null,
  ),
  Locked: cite("description", () => become({ phase: "locked" })),
});

const without = (clients: ReadonlySet<NodeId>, client: NodeId): ReadonlySet<NodeId> =>
  new Set([...clients].filter((id) => id !== client));

const grant = (node: Server, client: NodeId) =>
  become<Server>(
    { ...node, holder: client, waiting: without(node.waiting, client) },
    to(client, "Locked"),
  );

const server = rules.server({
  Lock: cite("description", (node, { from }) => {
    if (!node.leases.has(from)) return become(node);
    return node.holder === null
      ? grant(node, from)
      : become({ ...node, waiting: add(node.waiting, from) });
  }),
  LeaseEnd: cite("description", (node, { client }) =>
    node.leases.has(client)
      ? become({
          ...node,
          leases: without(node.leases, client),
          holder: node.holder === client ? null : node.holder,
        })
      : null,
  ),
  /** Grants the free lock to a waiting client whose lease is still valid. */
  Wake: cite("description", (node, { client }) =>
    node.holder === null && node.waiting.has(client) && node.leases.has(client)
      ? grant(node, client)
      : null,
  ),
});

const locks = observe({
  server: ({ holder, leases }) => ({ holder, leases: [...leases] }),
  client: ({ phase }) => phase,
});

export default model({
  name: "etcd-lock",
  source: "etcd #11456",
  population: ({ clients }) => ({ client: clients, server: 1 }),
  initial: {
    client: () => [become({ phase: "idle" })],
    server: ({ nodes }) => [
      become({ holder: null, waiting: empty, leases: new Set(nodes.client) }),
    ],
  },
  rules: { client, server },
  properties: {
    /** The lock holder has a valid lease, whose expiry will release the lock. */
    "holder-has-a-lease": always(locks, ({ server }) =>
      server.every(({ holder, leases }) => holder === null || leases.includes(holder)),
    ),
    "passes-on": sometimes(locks, ({ client }) => client.every((phase) => phase === "locked")),
  },
  scenarios: {
    "two-clients": {
      parameters: { clients: 2 },
      symmetric: true,
      expect: { verdict: "holds-within-bounds", states: 50 },
    },
  },
  bugs: {
    "wakes-without-a-lease": {
      breaks: "holder-has-a-lease",
      in: "two-clients",
      length: 7,
      rules: {
        server: {
          Wake: (node, { client }) =>
            node.holder === null && node.waiting.has(client) ? grant(node, client) : null,
        },
      },
    },
  },
});
