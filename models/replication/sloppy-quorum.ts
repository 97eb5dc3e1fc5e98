/**
 * Sloppy quorums with hinted handoff: if one of a key's N home nodes is unreachable, a fallback
 * node stores the write and hands it off later. Writes therefore rarely fail, but a read may miss
 * the last write even though R + W > N.
 *
 * Source    DeCandia et al., "Dynamo: Amazon's Highly Available Key-value Store" (2007).
 * Network   none. A request is one atomic step of the nodes that it reaches; any other node may
 *           appear to be down.
 * Left out  All clients but one, and the values written: each is represented by its version. Reads
 *           from fallback nodes, which need not have the last write either.
 * Claims    Articles state that a read returns the last write if R + W > N. A single fallback node
 *           breaks that (`one-stands-in`), even for a client that reads its own write.
 */
import {
  always,
  become,
  cite,
  int,
  NodeId,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";

const Version = int(0, 9);

const Node = S.Struct({
  version: Version,
  /**
   * The handoff hint: the home node for which this node stores the version; null on a home node.
   */
  standsInFor: S.NullOr(NodeId),
});
type Node = typeof Node.Type;

const { model, observe } = vocabulary({
  parameters: S.Struct({
    /** N, the number of home nodes (the key's preferred replicas). */
    homes: int(1, 4),
    /** The number of fallback nodes, which can store writes for unreachable home nodes. */
    others: int(0, 2),
    /** The read quorum R: the number of home nodes that a read must reach. */
    read: int(1, "homes"),
    /** The write quorum W: the number of nodes, home or fallback, that a write must reach. */
    write: int(1, "homes"),
  }),
  roles: {
    client: {
      /** The client's last written version, and the version that it last read or wrote. */
      state: S.Struct({ written: Version, seen: Version }),
    },
    node: { state: Node, ordered: "the first N are the home nodes" },
  },
});

// ── Steps ───────────────────────────────────────────────────────────────────────────────────────

/**
 * Assigns each fallback node in a write an unreached home node as its hint; home nodes get null.
 */
const hintsFor = (reached: readonly NodeId[], homes: readonly NodeId[]) => {
  const missing = homes.filter((home) => !reached.includes(home));
  const others = reached.filter((id) => !homes.includes(id));
  return reached.map((id) => (homes.includes(id) ? null : missing[others.indexOf(id)]!));
};

const forgotten: Node = { version: 0, standsInFor: null };

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const copies = observe({
  client: (client) => client,
  node: ({ version, standsInFor }, { parameters: { write } }) => ({
    version,
    standsIn: standsInFor !== null,
    write,
  }),
});

const two = { homes: 3, read: 2, write: 2 } as const;

export default model({
  name: "sloppy-quorum",
  source: "DeCandia et al. 2007",
  population: ({ homes, others }) => ({ client: 1, node: homes + others }),
  initial: {
    client: () => [become({ written: 0, seen: 0 })],
    node: () => [become(forgotten)],
  },
  rules: { client: {}, node: {} },
  joint: {
    Write: {
      role: "client",
      with: "node",
      rule: cite("4.5 and 4.6", ({ written }, reached, { partners }, { nodes, parameters }) => {
        if (reached.length !== parameters.write) return null;
        const version = written + 1;
        const hints = hintsFor(partners, nodes.node.slice(0, parameters.homes));
        return {
          node: become({ written: version, seen: version }),
          partners: hints.map((standsInFor) => become({ version, standsInFor })),
        };
      }),
    },
    Read: {
      role: "client",
      with: "node",
      rule: cite("4.5", ({ written }, reached, { partners }, { nodes, parameters }) => {
        const areHomes = partners.every((id) => nodes.node.indexOf(id) < parameters.homes);
        if (reached.length !== parameters.read || !areHomes) return null;
        const seen = Math.max(...reached.map(({ version }) => version));
        return {
          node: become({ written, seen }),
          partners: reached.map((node) => become(node)),
        };
      }),
    },
    HandOver: {
      role: "node",
      with: "node",
      partners: 1,
      rule: cite("4.6", ({ version, standsInFor }, [home], { partners: [id] }) =>
        standsInFor === id
          ? {
              node: become(forgotten),
              partners: [become({ ...home!, version: Math.max(home!.version, version) })],
            }
          : null,
      ),
    },
  },
  properties: {
    /** Read-your-writes: the client never reads a version older than its last write. */
    "reads-the-last-write": always(
      copies,
      ({ client: [client] }) => client!.seen === client!.written,
    ),
    /** Once all hints have been handed off, W home nodes have the last write. */
    "comes-home": always(copies, ({ client: [client], node }) => {
      const upToDate = node.filter(({ version }) => version === client!.written);
      return node.some(({ standsIn }) => standsIn) || upToDate.length >= node[0]!.write;
    }),
    "stands-in": sometimes(copies, ({ node }) => node.some(({ standsIn }) => standsIn)),
  },
  scenarios: {
    /**
     * The write reaches one home node and a fallback node; the read reaches the other home nodes.
     */
    "one-stands-in": {
      parameters: { ...two, others: 1 },
      limits: { Write: 1 },
      expect: { verdict: "violated", property: "reads-the-last-write", length: 2 },
    },
    /** Without fallback nodes, the quorums are strict, as in the model `quorum-register`. */
    "homes-only": {
      parameters: { ...two, others: 0 },
      limits: { Write: 2 },
      outOfReach: ["stands-in"],
      expect: { verdict: "holds-within-bounds", states: 10 },
    },
    /** Two fallback nodes accept writes, and later hand them off to the home nodes. */
    "hands-over": {
      parameters: { ...two, others: 2 },
      limits: { Write: 2, Read: 0 },
      expect: { verdict: "holds-within-bounds", states: 88 },
    },
  },
  bugs: {
    /** A fallback node discards a hinted write without delivering it to the home node. */
    "forgets-too-early": {
      breaks: "comes-home",
      in: "hands-over",
      length: 2,
      joint: {
        HandOver: {
          role: "node",
          with: "node",
          rule: ({ standsInFor }, [home], { partners: [id] }) =>
            standsInFor === id ? { node: become(forgotten), partners: [become(home!)] } : null,
        },
      },
    },
  },
});
