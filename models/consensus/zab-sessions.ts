/**
 * Client sessions in ZooKeeper: a follower forwards writes to the leader, and serves reads from its
 * own state. A read may be stale, but is never older than what the same client has read or written,
 * even after the client moves to another server.
 *
 * Source    ZooKeeper 3.5, "Consistency Guarantees" in the Programmer's Guide, and the methods that
 *           rules cite.
 * Network   delivers a write, and the replies to it, at most once and in any order. Connecting and
 *           reading are atomic steps of a client and a server. Elections and commits are atomic, as
 *           in the model `zab-reads`.
 * Left out  The contents of transactions: a zxid is the position in the history. Session expiry and
 *           lost connections: a client waits for the reply to its write before it reads or moves.
 * Claims    Articles say that a follower must forward a write to the leader (`writes-locally` does
 *           not), and that nothing else differs from a write to the leader. One thing does: the
 *           follower must deliver the write before it replies (`replies-too-early`). One article
 *           says that a client never sees older data than on its previous server. That holds, also
 *           across a change of leader, because a server refuses clients that have seen more than it
 *           has (`accepts-any-client`). A client may still miss the writes of others (`zab-reads`).
 */
import {
  always,
  become,
  cite,
  int,
  list,
  NodeId,
  Schema as S,
  session,
  sometimes,
  type Together,
  vocabulary,
} from "../language/protocol.ts";
import { deliver, lead, Server as Replica, start, write } from "./shared/atomic-zab.ts";
import { holds } from "./shared/expected.ts";

const Zxid = int(0, 9);

const Server = S.Struct({
  ...Replica.fields,
  /** The writes that a leader has yet to commit, each with the server that must reply. */
  queued: list(S.Struct({ client: NodeId, via: NodeId }), "clients"),
});
type Server = typeof Server.Type;

const Client = S.Struct({
  server: S.NullOr(NodeId),
  /** The highest zxid in any reply to this client. */
  seen: Zxid,
  isWriting: S.Boolean,
});
type Client = typeof Client.Type;

const reads = session("monotonic-reads", Zxid);

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ servers: int(2, 5), clients: int(1, 3) }),
  history: S.Struct({
    ...reads.history.fields,
    /** Whether a server has replied to a write that it had forwarded. */
    hasForwarded: S.Boolean,
  }),
  roles: {
    server: {
      state: Server,
      receives: {
        Submit: {},
        Forward: { client: NodeId },
        Committed: { client: NodeId, zxid: Zxid },
      },
    },
    client: { state: Client, receives: { Written: { zxid: Zxid } }, requests: { Write: {} } },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

const enqueue = (node: Server, client: NodeId, via: NodeId) =>
  become({ ...node, queued: [...node.queued, { client, via }] });

const server = rules.server({
  Submit: cite("FollowerRequestProcessor.run", (node, { from }, { self }) =>
    node.leader === self
      ? enqueue(node, from, self)
      : become(node, to(node.leader!, "Forward", { client: from })),
  ),
  Forward: cite("LearnerHandler.run", (node, { from, client }, { self }) =>
    node.leader === self ? enqueue(node, client, from) : null,
  ),
  Committed: cite("CommitProcessor.run", (node, { client, zxid }) =>
    node.delivered >= zxid ? become(node, to(client, "Written", { zxid })) : null,
  ),
});

const client = rules.client({
  Write: cite("ClientCnxn.submitRequest", (node) =>
    node.server === null || node.isWriting
      ? null
      : become({ ...node, isWriting: true }, to(node.server, "Submit")),
  ),
  Written: cite("ClientCnxn.readResponse", (node, { zxid }) =>
    become({ ...node, seen: zxid, isWriting: false }),
  ),
});

/** A client moves to another server, provided that this server has a leader. */
const connect = (node: Client, [server]: readonly Server[], { partners: [id] }: Together) =>
  server!.leader === null || node.server === id
    ? null
    : { node: become({ ...node, server: id! }), partners: [become(server!)] };

const isIdle = ({ isWriting }: Client): boolean => !isWriting;

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const logs = observe({ server: ({ logged, delivered }) => ({ logged, delivered }) });
const forwarded = observe({ history: ({ hasForwarded }) => hasForwarded });

// ── Scenarios and bugs ──────────────────────────────────────────────────────────────────────────

export default model({
  name: "zab-sessions",
  source: "ZooKeeper 3.5",
  population: ({ servers, clients }) => ({ server: servers, client: clients }),
  initial: {
    server: () => [become({ ...start, queued: [] })],
    client: () => [become({ server: null, seen: 0, isWriting: false })],
  },
  rules: { server, client },
  joint: {
    Lead: { role: "server", with: "server", rule: cite("Leader.lead", (...step) => lead(...step)) },
    Commit: {
      role: "server",
      with: "server",
      when: ({ queued }) => queued.length > 0,
      rule: cite("Leader.tryToCommit", (node, others, together, context) => {
        const outcome = write({ ...node, queued: node.queued.slice(1) }, others, together, context);
        if (outcome === null) return null;
        const [{ client, via }, { state }] = [node.queued[0]!, outcome.node];
        const zxid = state.logged;
        const reply =
          via === context.self
            ? to(client, "Written", { zxid })
            : to(via, "Committed", { client, zxid });
        return { ...outcome, node: become(state, reply) };
      }),
    },
    Deliver: {
      role: "server",
      with: "server",
      partners: 1,
      rule: cite("Leader.commit", (...step) => deliver(...step)),
    },
    Connect: {
      role: "client",
      with: "server",
      partners: 1,
      when: isIdle,
      rule: cite("ZooKeeperServer.processConnectRequest", (node, servers, together) =>
        node.seen <= servers[0]!.delivered ? connect(node, servers, together) : null,
      ),
    },
    Read: {
      role: "client",
      with: "server",
      partners: 1,
      when: isIdle,
      rule: cite("FinalRequestProcessor.processRequest", (node, [server], { partners: [id] }) =>
        node.server === id
          ? { node: become({ ...node, seen: server!.delivered }), partners: [become(server!)] }
          : null,
      ),
    },
  },
  history: {
    initial: { ...reads.initial, hasForwarded: false },
    record: {
      server: { Committed: (history) => ({ ...history, hasForwarded: true }) },
      // A client has seen its own write, so the reply counts as a read.
      client: (history, _, { tag, self, after }) =>
        tag === "Read" || tag === "Written" ? reads.read(history, self, after.seen) : history,
    },
  },
  properties: {
    /** A client never reads older data than it has read or written before, on any server. */
    "never-reads-older-data": reads.property,
    /** A server delivers only transactions that a majority has logged. */
    "delivers-only-commits": always(logs, ({ server }) =>
      server.every(
        ({ delivered }) =>
          2 * server.filter(({ logged }) => logged >= delivered).length > server.length,
      ),
    ),
    /** A follower forwards a write, and replies once it has delivered it. */
    "writes-through-a-follower": sometimes(forwarded, ({ history }) => history),
  },
  scenarios: {
    "one-client": {
      parameters: { servers: 3, clients: 1 },
      symmetric: true,
      limits: { Lead: 1, Write: 2 },
      expect: holds(257),
    },
    /** Two clients write and move freely, while a second leader can depose the first. */
    "two-leaders": {
      parameters: { servers: 3, clients: 2 },
      symmetric: true,
      limits: { Lead: 2, Write: 2 },
      expect: holds(27_862),
    },
  },
  bugs: {
    /** A server does not compare zxids, so a client can move to one that lags behind it. */
    "accepts-any-client": {
      breaks: "never-reads-older-data",
      in: "one-client",
      length: 8,
      joint: {
        Connect: { rule: connect },
      },
    },
    /** A follower replies as soon as the leader has committed, and the client misses its write. */
    "replies-too-early": {
      breaks: "never-reads-older-data",
      in: "one-client",
      length: 9,
      rules: {
        server: {
          Committed: (node, { client, zxid }) => become(node, to(client, "Written", { zxid })),
        },
      },
    },
    /** A follower applies a write itself, and does not forward it. */
    "writes-locally": {
      breaks: "delivers-only-commits",
      in: "one-client",
      length: 4,
      rules: {
        server: {
          Submit: (node, { from }, context) => {
            if (node.leader === context.self) return enqueue(node, from, context.self);
            const zxid = node.logged + 1;
            return become(
              { ...node, logged: zxid, delivered: zxid },
              to(from, "Written", { zxid }),
            );
          },
        },
      },
    },
  },
});
