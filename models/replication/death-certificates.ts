/**
 * Deletion under anti-entropy: a deleted item leaves a death certificate (tombstone), because a
 * node that missed the deletion would otherwise resurrect it. Certificates expire. One node may
 * retain a dormant certificate, which is reactivated when the obsolete item reappears.
 *
 * Source    Demers et al., "Epidemic Algorithms for Replicated Database Maintenance" (1987).
 * Network   none. Two nodes reconcile their copies in one atomic step. A long outage is modelled as
 *           a node that takes part in no exchange.
 * Left out  All items but one, and clock skew: a single global clock counts the updates. The age of
 *           certificates: a certificate may expire at any time once enough nodes have it. The paper
 *           has a few retention sites keep a dormant certificate; here only the deleting node does.
 * Claims    Keeping each certificate for a fixed time, such as thirty days, is enough only if it
 *           reaches every node within that time. A single node that misses it resurrects the item.
 */
import {
  become,
  cite,
  infinitelyOften,
  int,
  NodeId,
  type JointOutcome,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";

const Time = int(1, 9);

const Copy = S.Struct({
  time: Time,
  /** The node that has written or deleted the item. */
  by: NodeId,
  /** A dormant death certificate is not propagated until an obsolete item reactivates it. */
  kind: S.Literal("item", "certificate", "dormant"),
});
type Copy = typeof Copy.Type;
const Node = S.Struct({ copy: S.NullOr(Copy) });
type Node = typeof Node.Type;

/** The global clock. `item` is the timestamp of the latest write, or null after a deletion. */
const Clock = S.Struct({ time: int(0, 9), item: S.NullOr(Time) });
type Clock = typeof Clock.Type;

const { model, observe } = vocabulary({
  parameters: S.Struct({
    nodes: int(2, 4),
    /** The number of nodes that a deletion must reach before its death certificate may expire. */
    informed: int(1, "nodes"),
    /** Whether the node that deleted the item retains a dormant death certificate after expiry. */
    keeps: S.Boolean,
  }),
  roles: {
    node: { state: Node },
    clock: { state: Clock },
  },
});

// ── Steps ───────────────────────────────────────────────────────────────────────────────────────

type Change = JointOutcome<Node, Clock>;

/** A write or deletion: advances the global clock and timestamps the node's copy. */
const change = (kind: "item" | "certificate", by: NodeId, clock: Clock): Change => {
  const time = clock.time + 1;
  return {
    node: become({ copy: { time, by, kind } }),
    partners: [become({ time, item: kind === "item" ? time : null })],
  };
};

const hasItem = ({ copy }: Node): boolean => copy?.kind === "item";
const hasCertificate = ({ copy }: Node): boolean => copy?.kind === "certificate";
const timeOf = ({ copy }: Node): number => copy?.time ?? 0;

const reactivated = (dormant: Copy): Copy => ({ ...dormant, kind: "certificate" });

/**
 * Anti-entropy: both nodes take the newer copy. A dormant certificate spreads only if the other
 * node has an older item or active certificate, which reactivates it.
 */
const compare = (node: Node, other: Node, reactivate = reactivated): JointOutcome<Node, Node> => {
  const [newer, older] = timeOf(node) > timeOf(other) ? [node, other] : [other, node];
  if (newer.copy?.kind !== "dormant") return { node: become(newer), partners: [become(newer)] };
  if (older.copy === null || older.copy.kind === "dormant")
    return { node: become(node), partners: [become(other)] };
  const woken = become<Node>({ copy: reactivate(newer.copy) });
  return { node: woken, partners: [woken] };
};

/** Expires a node's death certificate: discards it, or makes it dormant if `isKept`. */
const expired = (node: Node, isKept: boolean): Node => {
  if (node.copy === null || !hasCertificate(node)) return node;
  return { copy: isKept ? { ...node.copy, kind: "dormant" } : null };
};

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const items = observe({
  node: ({ copy }) => (copy?.kind === "item" ? copy.time : null),
  clock: ({ item }) => item,
});
const kinds = observe({ node: ({ copy }) => copy?.kind ?? null });

const three = { nodes: 3 } as const;
const changes = {
  limits: { Write: 2, Delete: 1, Expire: 2 },
  unfair: ["Write", "Delete", "Expire"],
} as const;

export default model({
  name: "death-certificates",
  source: "Demers et al. 1987",
  population: ({ nodes }) => ({ node: nodes, clock: 1 }),
  initial: {
    node: () => [become({ copy: null })],
    clock: () => [become({ time: 0, item: null })],
  },
  rules: { node: {}, clock: {} },
  joint: {
    Write: {
      role: "node",
      with: "clock",
      partners: 1,
      rule: cite("1", (_, [clock], __, { self }) => change("item", self, clock!)),
    },
    Delete: {
      role: "node",
      with: "clock",
      partners: 1,
      when: hasItem,
      rule: cite("2", (_, [clock], __, { self }) => change("certificate", self, clock!)),
    },
    Compare: {
      role: "node",
      with: "node",
      partners: 1,
      rule: cite("1.3 and 2.2", (node, [other]) => compare(node, other!)),
    },
    /** All copies of a death certificate have the same age, so they expire in one step. */
    Expire: {
      role: "clock",
      with: "node",
      partners: "all",
      rule: cite("2.1", (clock, nodes, { partners }, { parameters: { informed, keeps } }) => {
        const deleted = Math.max(0, ...nodes.filter(hasCertificate).map(timeOf));
        if (deleted === 0 || nodes.filter((node) => timeOf(node) >= deleted).length < informed)
          return null;
        const left = nodes.map((node, at) =>
          expired(node, keeps && node.copy?.by === partners[at]),
        );
        return { node: become(clock), partners: left.map((node) => become(node)) };
      }),
    },
  },
  properties: {
    /** Eventual consistency: once updates stop, every node reflects the last write or deletion. */
    "last-change-wins": infinitelyOften(items, ({ node, clock: [last] }) =>
      node.every((item) => item === last),
    ),
    "deletes-everywhere": sometimes(kinds, ({ node }) =>
      node.every((kind) => kind === "certificate"),
    ),
  },
  scenarios: {
    /** A death certificate expires only after every node has received it. */
    "all-have-heard": {
      parameters: { ...three, informed: 3, keeps: false },
      ...changes,
      expect: { verdict: "holds-within-bounds", states: 381 },
    },
    /**
     * The third node is unreachable until the certificate expires, and then resurrects the item.
     */
    "one-was-away": {
      parameters: { ...three, informed: 2, keeps: false },
      ...changes,
      expect: { verdict: "violated", property: "last-change-wins", length: 7 },
    },
    /** One dormant death certificate is enough to prevent resurrection. */
    "one-remembers": {
      parameters: { ...three, informed: 1, keeps: true },
      ...changes,
      expect: { verdict: "holds-within-bounds", states: 1_045 },
    },
  },
  bugs: {
    /** An item deleted without a death certificate is resurrected by any node that still has it. */
    "leaves-no-certificate": {
      breaks: "last-change-wins",
      in: "all-have-heard",
      length: 5,
      joint: {
        Delete: {
          role: "node",
          with: "clock",
          rule: (_, [clock]) => ({
            node: become({ copy: null }),
            partners: [become({ time: clock!.time + 1, item: null })],
          }),
        },
      },
    },
    /** A reactivated death certificate gets a fresh timestamp, so it also deletes later writes. */
    "wakes-with-a-new-time": {
      breaks: "last-change-wins",
      in: "one-remembers",
      length: 7,
      joint: {
        Compare: {
          role: "node",
          with: "node",
          rule: (node, [other]) =>
            compare(node, other!, (copy) => ({ ...reactivated(copy), time: 9 })),
        },
      },
    },
  },
});
