/**
 * The bully election with a quorum: a node stops, and so steps down, once it no longer hears from a
 * majority. After a partition into two sides, at most one leader remains. But two can lead until
 * the timeouts expire, and forever if both reach a majority, since being reachable is not a vote.
 *
 * Source    Tanenbaum & Van Steen, "Distributed Systems: Principles and Paradigms" (2nd ed., 2007),
 *           section 6.5.1, as in the model `bully`, with a remedy that an article proposes.
 * Network   delivers every message once, in any order. A timeout expires if the peer is down or
 *           behind a partition, unless a scenario says otherwise.
 * Left out  Heartbeats, restarts and healing: a silent peer stays silent, and a stopped node never
 *           rejoins.
 * Claims    The article says that split brain is prevented if a node stops when fewer than half of
 *           the nodes are alive. It must stop at exactly half too (`half-suffices`). Even then the
 *           rule only ends a split brain (`leader-is-cut`) and does not prevent it
 *           (`steps-down-late`). If only the link between two nodes fails, it does neither
 *           (`one-link-fails`). That takes votes, each given to one candidate, as in `zen-terms`.
 */
import {
  add,
  atQuiescence,
  become,
  cite,
  empty,
  NodeId,
  Peer,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";
import * as bully from "./shared/bully.ts";
import { countLeaders, fails, holds, leaders, type NodeRule, timeouts } from "./shared/bully.ts";

const Node = S.Struct({
  ...bully.Node.fields,
  /** The peers whose heartbeats this node has missed. */
  silent: S.ReadonlySet(NodeId),
  isStopped: S.Boolean,
});
type Node = typeof Node.Type;

const { model, observe, rules } = vocabulary({
  parameters: bully.parameters,
  roles: {
    node: {
      state: Node,
      ordered: bully.role.ordered,
      receives: bully.role.receives,
      timers: { ...bully.role.timers, PeerTimeout: { peer: Peer } },
    },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

/** Runs a rule of `bully`, unless the node has stopped. */
const running = <Event>(rule: NodeRule<Event>): NodeRule<Event, Node> =>
  cite(rule.section!, (node, event, context) => {
    const outcome = node.isStopped ? null : rule(node, event, context);
    return outcome && become({ ...node, ...outcome.state }, ...outcome.sends);
  });

const node = rules.node({
  PeerTimeout: cite("the remedy, count the live nodes", (node, { peer }, { everyone, quorum }) => {
    if (node.isStopped || node.silent.has(peer)) return null;
    const silent = add(node.silent, peer);
    const heard = everyone.filter((id) => !silent.has(id));
    return quorum(heard, everyone)
      ? become({ ...node, silent })
      : become({ phase: "normal", leader: null, awaited: empty, silent, isStopped: true });
  }),
  LeaderTimeout: running(bully.node.LeaderTimeout),
  Election: running(bully.node.Election),
  Alive: running(bully.node.Alive),
  AliveTimeout: running(bully.node.AliveTimeout),
  VictoryTimeout: running(bully.node.VictoryTimeout),
  Victory: running(bully.node.Victory),
});

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const halted = observe({ node: ({ isStopped }, { up }) => isStopped || !up });

// ── Scenarios and bugs ──────────────────────────────────────────────────────────────────────────

const three = { parameters: { nodes: 3 }, silence: [...timeouts, "PeerTimeout"] } as const;

export default model({
  name: "bully-with-quorum",
  source: "Garcia-Molina 1982",
  population: ({ nodes }) => ({ node: nodes }),
  initial: {
    node: (context) => [become({ ...bully.start(context), silent: empty, isStopped: false })],
  },
  rules: { node },
  properties: {
    /** At quiescence, when every timeout has expired, at most one node leads. */
    "one-leader-remains": atQuiescence(leaders, ({ node }) => countLeaders(node) <= 1),
    "a-new-leader": sometimes(leaders, ({ node }) => bully.followTheNext(node)),
    /** Two nodes lead at the same time. Where this is unreachable, there is at most one leader. */
    "two-lead": sometimes(leaders, ({ node }) => countLeaders(node) > 1),
    /** Every node has stopped or crashed, so the cluster is unavailable. */
    "all-stop": sometimes(halted, ({ node }) => node.every(Boolean)),
  },
  scenarios: {
    /** The leader is partitioned from the majority. In the end it stops, and one leader remains. */
    "leader-is-cut": {
      ...three,
      apart: ["node3"],
      outOfReach: ["all-stop"],
      expect: holds(496, 1_905, 13),
    },
    /** In the same partition, the majority can elect a second leader before the first one stops. */
    "steps-down-late": {
      ...three,
      apart: ["node3"],
      outOfReach: ["two-lead", "all-stop"],
      expect: fails("two-lead", 2),
    },
    /** In a partition into equal halves, all nodes stop: no leader remains. */
    "halves-of-four": {
      ...three,
      parameters: { nodes: 4 },
      apart: ["node3", "node4"],
      outOfReach: ["a-new-leader"],
      expect: holds(15_840, 104_705, 19),
    },
    /** The only survivor of three nodes stops. In `bully` it keeps the cluster available. */
    "two-of-three-crash": {
      ...three,
      faults: { crash: 2 },
      outOfReach: ["two-lead"],
      expect: holds(757, 1_729, 17),
    },
    /**
     * Messages between the two highest nodes are lost, but both reach the third. Each counts a
     * majority, so both lead forever.
     */
    "one-link-fails": {
      ...three,
      faults: { suspect: 2, drop: { Election: 1, Victory: 1 } },
      outOfReach: ["all-stop"],
      expect: fails("one-leader-remains", 5),
    },
  },
  bugs: {
    /** A node that hears from exactly half of the nodes continues, so each half keeps a leader. */
    "half-suffices": {
      breaks: "one-leader-remains",
      in: "halves-of-four",
      length: 12,
      quorum: bully.half,
    },
  },
});
