/**
 * Zen Discovery, the master election of Elasticsearch before version 7.0. A node without a master
 * pings all reachable nodes. If none of them knows a master, the node with the newest cluster state
 * wins, with ties going to the smallest id, once `minimum_master_nodes` nodes have joined it.
 *
 * Source    Elasticsearch 6.3, classes `ZenDiscovery` and `ElectMasterService`. For the version
 *           that fixed each bug: "Elasticsearch Resiliency Status" in its documentation.
 * Network   loses links permanently, between any two nodes; both may still reach a third. A ping
 *           round with its election is one atomic step, and so is the publication of a cluster
 *           state.
 * Left out  Crashes, which look like a node without links. Healing of links: one of two masters
 *           would then step down, and its committed changes would be lost.
 * Claims    An article calls this the Bully algorithm, in which the largest id wins. In fact the
 *           smallest wins (`smallest-leads`). It also states that cluster state versions compensate
 *           for late messages. They do not: without terms, two masters may commit different states
 *           with the same version (`commit-in-flight`). The model `zen-terms` adds terms.
 */
import {
  add,
  always,
  become,
  cite,
  type Context,
  empty,
  int,
  type JointOutcome,
  list,
  NodeId,
  Schema as S,
  sometimes,
  type Together,
  vocabulary,
} from "../language/protocol.ts";

const Node = S.Struct({
  /** The nodes that this node cannot reach. */
  cutOff: S.ReadonlySet(NodeId),
  /** The master that this node follows. A master follows itself. */
  master: S.NullOr(NodeId),
  /** The committed cluster state, represented as the publisher of each version. */
  state: list(NodeId, 9),
});
type Node = typeof Node.Type;

const Parameters = S.Struct({
  nodes: int(2, 5),
  /** Elasticsearch's `minimum_master_nodes` setting. Its default, -1, acts as 1. */
  minimum: int(1, "nodes"),
});

const { model, observe, rules } = vocabulary({
  parameters: Parameters,
  roles: { node: { state: Node, ordered: "their ids are compared", timers: { NodesLost: {} } } },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

type Member = Context<"node", typeof Parameters.Type>;
type Ensemble = Pick<Member, "everyone" | "parameters">;

const reachesEnough = ({ cutOff }: Node, { everyone, parameters }: Ensemble): boolean =>
  everyone.length - cutOff.size >= parameters.minimum;

const node = rules.node({
  NodesLost: cite("handleNodeFailure", (node, _, member) =>
    node.master === member.self && !reachesEnough(node, member)
      ? become({ ...node, master: null })
      : null,
  ),
});

type Site = Node & { readonly id: NodeId };
/** All nodes of the cluster, in ascending id order. */
type Cluster = readonly Site[];
type StepArguments = readonly [
  node: Node,
  others: readonly Node[],
  together: Together,
  member: Member,
];
type Step = (...args: StepArguments) => JointOutcome<Node, Node> | null;

/** Runs `by` on the whole cluster as one atomic step, and updates the nodes that it returns. */
const change = (
  [node, others, { partners }, { self, everyone, parameters }]: StepArguments,
  by: (self: Site, cluster: Cluster, minimum: number) => Cluster | null,
): ReturnType<Step> => {
  const known = new Map([[self, node], ...partners.map((id, at) => [id, others[at]!] as const)]);
  const cluster = everyone.map((id) => ({ ...known.get(id)!, id }));
  const changed = by({ ...node, id: self }, cluster, parameters.minimum);
  if (changed === null) return null;
  const next = (id: NodeId) => {
    const { cutOff, master, state } = changed.find((peer) => peer.id === id) ?? known.get(id)!;
    return become({ cutOff, master, state });
  };
  return { node: next(self), partners: partners.map(next) };
};

/** The master that a node follows, provided that it is reachable and still a master. */
const masterOf = ({ master, cutOff }: Site, cluster: Cluster): Site | undefined =>
  cluster.find((peer) => peer.id === master && peer.master === master && !cutOff.has(peer.id));

/** The election decisions in which older Elasticsearch versions differ. */
interface Policy {
  /** Scores a master candidate. The highest score wins; ties go to the smallest id. */
  readonly rate: (candidate: Node) => number;
  /** Whether a node becomes master only after enough nodes have joined it. */
  readonly waitsForJoins: boolean;
}
const correct: Policy = { rate: ({ state }) => state.length, waitsForJoins: true };

/** The master that a node chooses to join after a ping round, possibly itself. */
const findMaster = ({ cutOff }: Site, cluster: Cluster, minimum: number, { rate }: Policy) => {
  const seen = cluster.filter(({ id }) => !cutOff.has(id));
  const active = new Set(seen.map((peer) => masterOf(peer, cluster)));
  const most = Math.max(...seen.map(rate));
  const best = seen.length >= minimum ? seen.find((peer) => rate(peer) === most) : undefined;
  return cluster.find((peer) => active.has(peer)) ?? best;
};

const follow = (followers: Cluster, { id, state }: Site): Cluster =>
  followers.map((peer) => ({ ...peer, master: id, state }));

const elect = (policy: Policy): Step =>
  cite("innerJoinCluster, findMaster", (...args) =>
    change(args, (self, cluster, minimum) => {
      const chooses = (one: Site) => findMaster(one, cluster, minimum, policy)?.id === self.id;
      const joins = cluster.filter((peer) => !peer.cutOff.has(self.id) && chooses(peer));
      const isElected = joins.length >= minimum || !policy.waitsForJoins;
      return self.master !== self.id && chooses(self) && isElected ? follow(joins, self) : null;
    }),
  );

const join: Step = cite("joinElectedMaster", (...args) =>
  change(args, (self, cluster, minimum) => {
    const master = findMaster(self, cluster, minimum, correct);
    if (master === undefined || masterOf(self, cluster) !== undefined) return null;
    const isActive = master.master === master.id && !self.cutOff.has(master.id);
    return isActive ? follow([self], master) : null;
  }),
);

interface Publication {
  /** Whether a cluster state is committed only after enough nodes have received it. */
  readonly hasTwoPhases: boolean;
  /** Whether the COMMIT message reaches the followers before the next election. */
  readonly arrives: boolean;
}
const complete: Publication = { hasTwoPhases: true, arrives: true };

/** Publishes a cluster state. The master steps down if too few nodes receive it. */
const publish = ({ hasTwoPhases, arrives }: Publication): Step =>
  cite("publish", (...args) =>
    change(args, (self, cluster, minimum) => {
      if (self.master !== self.id) return null;
      const received = cluster.filter((peer) => masterOf(peer, cluster)?.id === self.id);
      if (hasTwoPhases && received.length < minimum) return [{ ...self, master: null }];
      const state = [...self.state, self.id];
      return (arrives ? received : [self]).map((peer) => ({ ...peer, state }));
    }),
  );

const cutLinks: Step = (node, others, { partners }, { self }) =>
  partners.some((id) => node.cutOff.has(id))
    ? null
    : {
        node: become({ ...node, cutOff: new Set([...node.cutOff, ...partners]) }),
        partners: others.map((peer) => become({ ...peer, cutOff: add(peer.cutOff, self) })),
      };

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const masters = observe({
  node: (node, { self, ...ensemble }) => ({
    leads: node.master === self,
    reachesAll: node.cutOff.size === 0,
    reachesEnough: reachesEnough(node, ensemble),
  }),
});
const states = observe({ node: ({ state }) => state });

const descends = (state: Node["state"], from: Node["state"]): boolean =>
  from.every((publisher, at) => publisher === state[at]);

// ── Scenarios and bugs ──────────────────────────────────────────────────────────────────────────

const holds = (states: number) => ({ verdict: "holds-within-bounds", states }) as const;
const ofAll = { role: "node", with: "node", partners: "all" } as const;

/**
 * Scenario limits: two link failures, and the given numbers of full and interrupted publications.
 */
const changes = (whole: number, cutShort = 0) => ({
  limits: { Cut: 2, Publish: whole, PublishCutShort: cutShort },
});
const splitBrain = (nodes: number, minimum: number, length: number) =>
  ({
    parameters: { nodes, minimum },
    ...changes(0),
    expect: { verdict: "violated", property: "one-master", length },
  }) as const;

/** Elects a master from the known nodes without pinging them, as Elasticsearch did before 1.4. */
const electWithoutPings: Step = (...args) =>
  change(args, (self, cluster, minimum) => {
    const known = cluster.filter(({ id }) => !self.cutOff.has(id));
    const isFree = self.master !== null && masterOf(self, cluster) === undefined;
    const isElected = known.length >= minimum && known[0]?.id === self.id;
    return isFree && isElected ? follow(known, self) : null;
  });

export default model({
  name: "zen-discovery",
  source: "Elasticsearch 6.3",
  population: ({ nodes }) => ({ node: nodes }),
  /** The election is safe only if any two sets of `minimum_master_nodes` nodes intersect. */
  predicts: ({ nodes, minimum }) => (2 * minimum > nodes ? "holds" : "violated"),
  initial: { node: () => [become({ cutOff: empty, master: null, state: [] })] },
  rules: { node },
  joint: {
    Cut: { role: "node", with: "node", rule: cutLinks },
    Elect: { ...ofAll, rule: elect(correct) },
    Join: { ...ofAll, rule: join },
    Publish: { ...ofAll, rule: publish(complete) },
    PublishCutShort: { ...ofAll, rule: publish({ ...complete, arrives: false }) },
  },
  properties: {
    /**
     * At most one master reaches `minimum_master_nodes` nodes. A second master may remain until it
     * detects that it reaches too few.
     */
    "one-master": always(
      masters,
      ({ node }) => node.filter((peer) => peer.leads && peer.reachesEnough).length <= 1,
    ),
    /**
     * Of any two committed cluster states, one extends the other: no acknowledged change is lost.
     */
    "one-history": always(states, ({ node }) =>
      node.every((first) =>
        node.every((other) => descends(first, other) || descends(other, first)),
      ),
    ),
    /** While the cluster is fully connected, only the node with the smallest id becomes master. */
    "smallest-leads": always(
      masters,
      ({ node }) =>
        !node.every((peer) => peer.reachesAll) || !node.slice(1).some((peer) => peer.leads),
    ),
    elects: sometimes(masters, ({ node }) => node.some((peer) => peer.leads)),
    /** A master that has lost its quorum stays master until it detects the loss. */
    "leads-too-long": sometimes(masters, ({ node }) =>
      node.some((peer) => peer.leads && !peer.reachesEnough),
    ),
    commits: sometimes(states, ({ node }) => node.every((state) => state.length > 0)),
  },
  scenarios: {
    "three-nodes": { parameters: { nodes: 3, minimum: 2 }, ...changes(2), expect: holds(226) },
    "four-nodes": { parameters: { nodes: 4, minimum: 3 }, ...changes(1), expect: holds(1_028) },
    /** `minimum_master_nodes` is left at its default, so a single node can elect itself. */
    "default-setting": splitBrain(3, 1, 3),
    /**
     * `minimum_master_nodes` is only half of the cluster. The `bounds` command tries other values.
     */
    "halves-of-four": splitBrain(4, 2, 4),
    /** The cluster has grown from three nodes to five, but `minimum_master_nodes` is still 2. */
    "grown-to-five": splitBrain(5, 2, 4),
    /**
     * The bug fixed in Elasticsearch 7.0. The old master acknowledges a change, but its COMMIT is
     * still in flight. The next election considers only committed states, so the change is lost.
     */
    "commit-in-flight": {
      parameters: { nodes: 3, minimum: 2 },
      ...changes(1, 1),
      expect: { verdict: "violated", property: "one-history", length: 5 },
    },
  },
  bugs: {
    /**
     * Before 1.4, a node that lost its master did not ask whether other nodes still had one. A
     * third node reaches both masters, so each counts two nodes (elasticsearch #2488).
     */
    "asks-nobody": {
      breaks: "one-master",
      in: "three-nodes",
      length: 3,
      joint: {
        Elect: {
          ...ofAll,
          rule: (...args) => electWithoutPings(...args) ?? elect(correct)(...args),
        },
      },
    },
    /**
     * Before 2.0, a node became master on seeing enough nodes, even if they chose another master.
     */
    "waits-for-nobody": {
      breaks: "one-master",
      in: "three-nodes",
      length: 3,
      joint: { Elect: { ...ofAll, rule: elect({ ...correct, waitsForJoins: false }) } },
    },
    /** Before 5.0, an isolated master committed and acknowledged changes until it detected that. */
    "commits-in-one-phase": {
      breaks: "one-history",
      in: "three-nodes",
      length: 5,
      joint: { Publish: { ...ofAll, rule: publish({ ...complete, hasTwoPhases: false }) } },
    },
    /** Before 5.0, a node that had missed committed changes could become master. */
    "ignores-versions": {
      breaks: "one-history",
      in: "three-nodes",
      length: 6,
      joint: { Elect: { ...ofAll, rule: elect({ ...correct, rate: () => 0 }) } },
    },
  },
});
