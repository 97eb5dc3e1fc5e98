/**
 * The CAP theorem: during a network partition, a register is consistent or available, but not both.
 * Here each of two nodes has a replica. A node that cannot reach the other either blocks its client
 * or responds locally, so that the replicas may diverge until the partition heals. Responding
 * locally is known as BASE.
 *
 * Source    Gilbert & Lynch, "Brewer's Conjecture and the Feasibility of Consistent, Available,
 *           Partition-Tolerant Web Services" (2002).
 * Network   none. Two connected nodes serve a request in one atomic step.
 * Left out  Partitions with several nodes on a side: with quorums, the majority side stays
 *           available, and only the minority blocks.
 * Claims    "Choose two of three" is misleading, because partitions cannot be ruled out by choice.
 *           Without a partition both registers are consistent and available, provided that timeouts
 *           are accurate: a slow network is indistinguishable from a partitioned one
 *           (`slow-network`).
 */
import {
  become,
  cite,
  infinitelyOften,
  type NodeId,
  Peer,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";
import { callOf, clients, nextOf, nothing, Version } from "./shared/versions.ts";

const Node = S.Struct({
  copy: Version,
  /** The pending operation of this node's client. */
  call: S.Literal("none", "read", "write"),
});
type Node = typeof Node.Type;

const { model, observe, rules } = vocabulary({
  parameters: S.Struct({
    /** The guarantee that the register preserves during a partition. */
    keeps: S.Literal("consistency", "availability"),
  }),
  history: clients.history,
  roles: {
    node: {
      state: Node,
      requests: { Read: {}, Write: {} },
      timers: { Timeout: { peer: Peer } },
    },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

/** Returns the newer of two replicas' versions; the initiating node wins a tie. */
const newer = (node: Node, other: Node): Version =>
  other.copy.number > node.copy.number ? other.copy : node.copy;

/** A node's state after it completes its client's operation, given the newest version it knows. */
const answered = ({ call }: Node, newest: Version, self: NodeId): Node => ({
  copy: call === "write" ? nextOf(newest, self) : newest,
  call: "none",
});

const node = rules.node({
  Read: cite("2.1", (node) => (node.call === "none" ? become({ ...node, call: "read" }) : null)),
  Write: cite("2.1", (node) => (node.call === "none" ? become({ ...node, call: "write" }) : null)),
  Timeout: cite("4.3", (node, _, { self, parameters }) =>
    node.call !== "none" && parameters.keeps === "availability"
      ? become(answered(node, node.copy, self))
      : null,
  ),
});

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const calls = observe({ node: ({ call }) => call });
const values = observe({ node: ({ copy }) => copy.by });

// ── Scenarios and bugs ──────────────────────────────────────────────────────────────────────────

const consistency = { parameters: { keeps: "consistency" } } as const;
const availability = { parameters: { keeps: "availability" } } as const;

const connected = {
  silence: ["Timeout"],
  limits: { Read: 2, Write: 2 },
  unfair: ["Read", "Write"],
} as const;
const partitioned = { ...connected, faults: { partition: 1 } } as const;
const partitionedForever = { ...partitioned, unfair: [...connected.unfair, "heal"] } as const;

export default model({
  name: "cap-register",
  source: "Gilbert & Lynch 2002",
  population: () => ({ node: 2 }),
  initial: { node: () => [become({ copy: nothing, call: "none" })] },
  rules: { node },
  joint: {
    Answer: {
      role: "node",
      with: "node",
      partners: 1,
      when: ({ call }) => call !== "none",
      rule: cite("3.2.1", (node, [other], _, { self }) => {
        const next = answered(node, newer(node, other!), self);
        return { node: become(next), partners: [become({ ...other!, copy: next.copy })] };
      }),
    },
    Compare: {
      role: "node",
      with: "node",
      partners: 1,
      rule: cite("4.4", (node, [other]) => {
        const copy = newer(node, other!);
        return { node: become({ ...node, copy }), partners: [become({ ...other!, copy })] };
      }),
    },
  },
  history: {
    initial: clients.initial,
    record: {
      node: (history, _, { self, before, after }) => {
        if (before.call === after.call) return history;
        if (after.call !== "none") return clients.called(history, self, callOf(after.call, self));
        return clients.answered(history, self, before.call === "read" ? after.copy.by : null);
      },
    },
  },
  properties: {
    /** Consistency (the C of CAP): the register is linearizable. */
    consistent: clients.property,
    /** Availability (the A of CAP): every request eventually gets a response. */
    available: infinitelyOften(calls, ({ node }) => node.every((call) => call === "none")),
    /** Eventual consistency: once writes stop, both replicas converge. */
    converges: infinitelyOften(values, ({ node: [one, other] }) => one === other),
    writes: sometimes(values, ({ node }) => node.every((value) => value !== null)),
  },
  scenarios: {
    /**
     * The AP register in a partition: every request completes, but a read returns a stale value.
     */
    "cut-keeps-availability": {
      ...availability,
      ...partitionedForever,
      expect: { verdict: "violated", property: "consistent", length: 5 },
    },
    /** The CP register in a partition: it stays consistent, but blocks a client until the heal. */
    "cut-keeps-consistency": {
      ...consistency,
      ...partitionedForever,
      expect: { verdict: "violated", property: "available", length: 2 },
    },
    "no-cut": {
      ...consistency,
      ...connected,
      expect: { verdict: "holds-within-bounds", states: 127 },
    },
    /** Without a partition, the AP register behaves exactly like the CP register. */
    "no-cut-either": {
      ...availability,
      ...connected,
      expect: { verdict: "holds-within-bounds", states: 127 },
    },
    /**
     * Both sides of a partition accept writes, and converge when it heals. One of two concurrent
     * writes is lost.
     */
    "cut-heals": {
      ...availability,
      ...partitioned,
      limits: { Read: 0, Write: 3 },
      expect: { verdict: "holds-within-bounds", states: 296 },
    },
    /** No partition, but a node times out on a slow peer and responds locally. */
    "slow-network": {
      ...availability,
      limits: { Read: 1, Write: 1 },
      expect: { verdict: "violated", property: "consistent", length: 4 },
    },
  },
  bugs: {
    /** A node responds from its local replica even though its peer is reachable. */
    "asks-nobody": {
      breaks: "consistent",
      in: "no-cut",
      length: 4,
      joint: {
        Answer: {
          role: "node",
          with: "node",
          rule: (node, [other], _, { self }) => ({
            node: become(answered(node, node.copy, self)),
            partners: [become(other!)],
          }),
        },
      },
    },
    /**
     * No anti-entropy: replicas that diverged in a partition differ until the next client request.
     */
    "never-compares": {
      breaks: "converges",
      in: "cut-heals",
      length: 4,
      joint: { Compare: { role: "node", with: "node", rule: () => null } },
    },
  },
  view: { node: ({ copy, call }) => ({ call, version: copy.number, "written by": copy.by }) },
});
