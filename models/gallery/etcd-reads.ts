/**
 * Reads in etcd: a client writes and reads through the leader, and must read its latest write. The
 * leader must confirm its leadership with a majority, and must have committed an entry in its own
 * term. Two versions of etcd each lacked one of these conditions, which allowed stale reads.
 *
 * Source    etcd #741, "Consistent reads are not consistent" (2014), and etcd #7331, "ReadIndex may
 *           read stale value" (2017).
 * Network   none. Each election, write and read is one atomic step of a majority.
 * Left out  Writes that reach no majority, and the values written: a read returns the leader's
 *           commit index.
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

const Entries = int(0, 9);
const Client = S.Struct({ written: Entries, read: S.NullOr(Entries) });
type Client = typeof Client.Type;
const Server = S.Struct({
  /** A `new-leader` has not yet committed an entry in its own term. */
  phase: S.Literal("follower", "new-leader", "leader"),
  term: int(0, 9),
  /** The length of the server's log; `committed` is its commit index. */
  log: Entries,
  committed: Entries,
});
type Server = typeof Server.Type;

const { model, observe } = vocabulary({
  parameters: S.Struct({ servers: int(1, 5) }),
  roles: { client: { state: Client }, server: { state: Server } },
});

/** The leader among the given servers, unless one of them has a higher term. */
const leaderOf = (servers: readonly Server[]): Server | undefined =>
  servers.find(
    ({ phase, term }) => phase !== "follower" && servers.every((other) => other.term <= term),
  );

/** A client read, which returns the leader's commit index. */
const read = (client: Client, servers: readonly Server[], { committed }: Server) => ({
  node: become<Client>({ ...client, read: committed }),
  partners: servers.map((server) => become<Server>(server)),
});

const clients = observe({ client: ({ written, read }) => ({ written, read }) });

export default model({
  name: "etcd-reads",
  source: "etcd #741, etcd #7331",
  population: ({ servers }) => ({ client: 1, server: servers }),
  initial: {
    client: () => [become({ written: 0, read: null })],
    server: () => [become({ phase: "follower", term: 0, log: 0, committed: 0 })],
  },
  rules: { client: {}, server: {} },
  joint: {
    /** An election. The winner's log must be at least as long as each voter's. */
    Elect: {
      role: "server",
      with: "server",
      rule: cite("Raft", (node, voters, { partners }, { self, nodes, quorum }) => {
        if (!quorum([self, ...partners], nodes.server)) return null;
        if (voters.some(({ log }) => log > node.log)) return null;
        const term = 1 + Math.max(node.term, ...voters.map((voter) => voter.term));
        return {
          node: become({ ...node, phase: "new-leader", term }),
          partners: voters.map((voter) => become({ ...voter, phase: "follower", term })),
        };
      }),
    },
    /**
     * The leader commits an entry on a majority. Followers learn of the commit with the next entry.
     */
    Write: {
      role: "client",
      with: "server",
      rule: cite("Raft", (_, servers, { partners }, { nodes, quorum }) => {
        const leader = leaderOf(servers);
        if (leader === undefined || !quorum(partners, nodes.server)) return null;
        const { term, committed } = leader;
        const log = leader.log + 1;
        return {
          node: become({ written: log, read: null }),
          partners: servers.map((server) =>
            server === leader
              ? become({ phase: "leader", term, log, committed: log })
              : become({ phase: "follower", term, log, committed }),
          ),
        };
      }),
    },
    Read: {
      role: "client",
      with: "server",
      rule: cite("etcd #741 and #7331", (client, servers, { partners }, { nodes, quorum }) => {
        const leader = leaderOf(servers);
        return leader?.phase === "leader" && quorum(partners, nodes.server)
          ? read(client, servers, leader)
          : null;
      }),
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
      limits: { Elect: 3, Write: 2 },
      symmetric: true,
      expect: { verdict: "holds-within-bounds", states: 401 },
    },
  },
  bugs: {
    "reads-from-one-server": {
      breaks: "reads-its-writes",
      in: "three-servers",
      length: 5,
      joint: {
        Read: {
          role: "client",
          with: "server",
          rule: (client, servers) => {
            const leader = leaderOf(servers);
            return leader?.phase === "leader" ? read(client, servers, leader) : null;
          },
        },
      },
    },
    "reads-from-a-new-leader": {
      breaks: "reads-its-writes",
      in: "three-servers",
      length: 4,
      joint: {
        Read: {
          role: "client",
          with: "server",
          rule: (client, servers, { partners }, { nodes, quorum }) => {
            const leader = leaderOf(servers);
            return leader !== undefined && quorum(partners, nodes.server)
              ? read(client, servers, leader)
              : null;
          },
        },
      },
    },
  },
});
