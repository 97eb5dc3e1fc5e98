/**
 * The bully election with a poll: a node that suspects the leader first asks the others, and starts
 * an election only if a majority suspects it too. One false suspicion then starts no election. But
 * a majority can be wrong as well, and nothing stops the old leader.
 *
 * Source    Tanenbaum & Van Steen, "Distributed Systems: Principles and Paradigms" (2nd ed., 2007),
 *           section 6.5.1, as in the model `bully`, with a remedy that an article proposes.
 * Network   delivers every message once, in any order. Timeouts are a perfect failure detector,
 *           unless a scenario says otherwise.
 * Left out  Heartbeats, so a suspicion lasts until the next election. Restarts.
 * Claims    The article says that asking the others first avoids needless elections when an
 *           overloaded leader only seems dead. It does unless a majority misses the heartbeats
 *           (`false-alarm`, `halves-of-four`). If one does, there can still be two leaders
 *           (`leader-stalls`, `leader-is-cut`). The price is that a minority of survivors has no
 *           leader (`two-of-three-crash`). The article asks for half of the nodes in one place, and
 *           for more than half in another. Half is too few (`half-suffices`).
 */
import {
  add,
  always,
  atQuiescence,
  become,
  cite,
  empty,
  NodeId,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";
import * as bully from "./shared/bully.ts";
import { countLeaders, fails, holds, leaders, type NodeRule, timeouts } from "./shared/bully.ts";

const Node = S.Struct({
  ...bully.Node.fields,
  /** The nodes known to suspect the leader. Empty unless this node suspects it. */
  suspecting: S.ReadonlySet(NodeId),
});
type Node = typeof Node.Type;

const { model, rules, to } = vocabulary({
  parameters: bully.parameters,
  roles: {
    node: {
      state: Node,
      ordered: bully.role.ordered,
      receives: { ...bully.role.receives, Poll: { leader: NodeId }, Agree: { leader: NodeId } },
      timers: bully.role.timers,
    },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

/** Runs a rule of `bully`. Any step of an election ends the poll. */
const endingPoll = <Event>(rule: NodeRule<Event>): NodeRule<Event, Node> =>
  cite(rule.section!, (node, event, context) => {
    const outcome = rule(node, event, context);
    return outcome && become({ ...outcome.state, suspecting: empty }, ...outcome.sends);
  });

const suspects = (node: Node, leader: NodeId): boolean =>
  node.leader === leader && node.suspecting.size > 0;

const node = rules.node({
  LeaderTimeout: cite("the remedy, ask the others", (node, { peer }, { self, peers }) => {
    if (node.leader !== peer || suspects(node, peer)) return null;
    const others = peers.filter((id) => id !== peer);
    return become({ ...node, suspecting: new Set([self]) }, to(others, "Poll", { leader: peer }));
  }),
  /** A node that does not suspect the leader stays silent. If it does later, it polls in turn. */
  Poll: cite("the remedy, answer", (node, { from, leader }) =>
    suspects(node, leader) ? become(node, to(from, "Agree", { leader })) : become(node),
  ),
  Agree: cite("the remedy, count", (node, { from, leader }, context) => {
    if (!suspects(node, leader)) return become(node);
    const suspecting = add(node.suspecting, from);
    return context.quorum(suspecting, context.everyone)
      ? endingPoll(bully.node.LeaderTimeout)(node, { peer: leader }, context)
      : become({ ...node, suspecting });
  }),
  Election: endingPoll(bully.node.Election),
  Alive: endingPoll(bully.node.Alive),
  AliveTimeout: endingPoll(bully.node.AliveTimeout),
  VictoryTimeout: endingPoll(bully.node.VictoryTimeout),
  Victory: endingPoll(bully.node.Victory),
});

// ── Scenarios and bugs ──────────────────────────────────────────────────────────────────────────

const three = { parameters: { nodes: 3 }, silence: timeouts } as const;
const noElection = ["a-new-leader", "starts-an-election"] as const;

export default model({
  name: "bully-with-poll",
  source: "Garcia-Molina 1982",
  population: ({ nodes }) => ({ node: nodes }),
  initial: { node: (context) => [become({ ...bully.start(context), suspecting: empty })] },
  rules: { node },
  properties: {
    /** At most one node leads at any time. */
    "one-leader": always(leaders, ({ node }) => countLeaders(node) <= 1),
    /** At quiescence, all live nodes follow the highest live node. */
    "all-follow-the-greatest": atQuiescence(leaders, ({ node }) => bully.followTheGreatest(node)),
    "a-new-leader": sometimes(leaders, ({ node }) => bully.followTheNext(node)),
    /** A node gives up its leader. Where this is unreachable, the poll prevents every election. */
    "starts-an-election": sometimes(leaders, ({ node }) =>
      node.some(({ leader }) => leader === null),
    ),
  },
  scenarios: {
    /** The leader crashes. The others agree that it has, and elect the next. */
    "one-of-three-crashes": { ...three, faults: { crash: 1 }, expect: holds(72, 137, 14) },
    /** One node suspects a live leader. No election starts, whereas in `bully` one does. */
    "false-alarm": {
      ...three,
      faults: { suspect: 1 },
      outOfReach: noElection,
      expect: holds(5, 5, 3),
    },
    /** Half of the nodes are partitioned from the leader. They are too few to start an election. */
    "halves-of-four": {
      ...three,
      parameters: { nodes: 4 },
      apart: ["node1", "node2"],
      outOfReach: noElection,
      expect: holds(20, 25, 7),
    },
    /** Both followers suspect a live leader, so a needless election starts. It replies in time. */
    "two-false-alarms": {
      ...three,
      faults: { suspect: { LeaderTimeout: 2, VictoryTimeout: 1 } },
      outOfReach: ["a-new-leader"],
      expect: holds(13_003, 57_859, 29),
    },
    /** Both followers suspect the leader, and its reply is late too. They elect a second leader. */
    "leader-stalls": { ...three, faults: { suspect: 3 }, expect: fails("one-leader", 5) },
    /** The leader is partitioned from the majority, which elects a second leader. */
    "leader-is-cut": { ...three, apart: ["node3"], expect: fails("one-leader", 5) },
    /** The only survivor finds no majority, and has no leader. In `bully` it takes over. */
    "two-of-three-crash": {
      ...three,
      faults: { crash: 2 },
      expect: fails("all-follow-the-greatest", 3),
    },
  },
  bugs: {
    /** The suspicion of exactly half of the nodes starts an election. */
    "half-suffices": {
      breaks: "one-leader",
      in: "halves-of-four",
      length: 6,
      quorum: bully.half,
    },
  },
});
