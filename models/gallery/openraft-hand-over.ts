/**
 * Lease reads in Openraft: a leader with a lease serves reads locally, because no other server can
 * be elected before the lease expires. The exception is the target of a leadership transfer, which
 * does not wait. If the old leader keeps serving reads during the transfer, a client can miss its
 * own write.
 *
 * Source    openraft #1749, "ensure_linearizable_read must respect transfer_to" (2026).
 * Network   none. Each election and each write is one atomic step of a majority.
 * Left out  Lease expiry, and with it all elections except those that follow a leadership transfer.
 */
import {
  always,
  become,
  cite,
  int,
  Schema as S,
  sometimes,
  vocabulary,
  within,
} from "../language/protocol.ts";

const Entries = int(0, 9);
const Client = S.Struct({ written: Entries, read: S.NullOr(Entries) });
type Client = typeof Client.Type;
const Server = S.Struct({
  /** A server that is transferring leadership remains leader until it learns of the next one. */
  phase: S.Literal("leader", "handing-over", "successor", "follower"),
  term: int(1, 9),
  /** The number of entries in this server's log. */
  log: Entries,
});

type Server = typeof Server.Type;

const { model, observe } = vocabulary({
  parameters: S.Struct({ servers: int(1, 5) }),
  roles: { client: { state: Client }, server: { state: Server } },
});

/** A local read: the client gets the log length of a single server. */
const read = (client: Client, server: Server) => ({
  node: become<Client>({ ...client, read: server.log }),
  partners: [become<Server>(server)],
});

const phases = observe({ server: ({ phase }) => phase });
const clients = observe({ client: ({ written, read }) => ({ written, read }) });

export default model({
  name: "openraft-hand-over",
  source: "openraft #1749",
  population: ({ servers }) => ({ client: 1, server: servers }),
  initial: {
    client: () => [become({ written: 0, read: null })],
    server: () => [
      become({ phase: "follower", term: 1, log: 0 }),
      become({ phase: "leader", term: 1, log: 0 }),
    ],
  },
  initially: within(phases, ({ server }) => server.filter((it) => it === "leader").length === 1),
  rules: { client: {}, server: {} },
  joint: {
    HandOver: {
      role: "server",
      with: "server",
      partners: 1,
      rule: cite("transfer_leader", (leader, [other]) =>
        leader.phase === "leader" && other!.term === leader.term && other!.log === leader.log
          ? {
              node: become({ ...leader, phase: "handing-over" }),
              partners: [become({ ...other!, phase: "successor" })],
            }
          : null,
      ),
    },
    /** The target of a leadership transfer is elected without waiting for the lease to expire. */
    Elect: {
      role: "server",
      with: "server",
      rule: cite("transfer_leader", (node, voters, { partners }, { self, nodes, quorum }) => {
        if (node.phase !== "successor" || !quorum([self, ...partners], nodes.server)) return null;
        const term = node.term + 1;
        return {
          node: become({ ...node, phase: "leader", term }),
          partners: voters.map(({ log }) => become({ phase: "follower", term, log })),
        };
      }),
    },
    /** The leader appends one entry on a majority, which commits it. */
    Write: {
      role: "client",
      with: "server",
      rule: cite("Raft", (_, servers, { partners }, { nodes, quorum }) => {
        const leader = servers.find(({ phase }) => phase === "leader");
        if (leader === undefined || !quorum(partners, nodes.server)) return null;
        const { term } = leader;
        if (servers.some((other) => other.term > term)) return null;
        const log = leader.log + 1;
        return {
          node: become({ written: log, read: null }),
          partners: servers.map((it) =>
            become({ phase: it === leader ? "leader" : "follower", term, log }),
          ),
        };
      }),
    },
    Read: {
      role: "client",
      with: "server",
      partners: 1,
      rule: cite("ensure_linearizable_read", (client, [server]) =>
        server!.phase === "leader" ? read(client, server!) : null,
      ),
    },
  },
  properties: {
    /** Read-your-writes: a client never reads a value older than its last write. */
    "reads-its-writes": always(clients, ({ client }) =>
      client.every(({ written, read }) => read === null || read >= written),
    ),
    "reads-the-second": sometimes(clients, ({ client }) => client.some(({ read }) => read === 2)),
  },
  scenarios: {
    "three-servers": {
      parameters: { servers: 3 },
      limits: { HandOver: 2, Write: 2 },
      symmetric: true,
      expect: { verdict: "holds-within-bounds", states: 168 },
    },
  },
  bugs: {
    "reads-while-it-hands-over": {
      breaks: "reads-its-writes",
      in: "three-servers",
      length: 4,
      joint: {
        Read: {
          role: "client",
          with: "server",
          rule: (client, [server]) =>
            server!.phase === "leader" || server!.phase === "handing-over"
              ? read(client, server!)
              : null,
        },
      },
    },
  },
});
