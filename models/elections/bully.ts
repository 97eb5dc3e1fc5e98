/**
 * The bully election: a node that suspects the leader sends Election to all higher nodes. If none
 * replies, it becomes leader and announces that to all; otherwise the node that replied takes over
 * the election. A late reply or a network partition can produce two leaders at the same time.
 *
 * Source    Tanenbaum & Van Steen, "Distributed Systems: Principles and Paradigms" (2nd ed., 2007),
 *           section 6.5.1, "The bully algorithm". It is a simplified version of Garcia-Molina,
 *           "Elections in a Distributed Computing System" (1982).
 * Network   delivers every message once, in any order. Timeouts are a perfect failure detector: a
 *           timeout fires only if the peer is down and has no message in flight. This follows from
 *           the paper's assumptions 8 (bounded message delay) and 9 (nodes never pause).
 * Left out  Heartbeats: a crashed leader is eventually detected. The paper's halt phase, in which
 *           the winner first stops all lower nodes; the book omits it too, and `bully-with-halt`
 *           has it.
 * Claims    Articles state that the highest node is the only leader. That requires assumptions 8
 *           and 9: there are two leaders after a late reply (`late-answer`) or a partition
 *           (`network-is-cut`). Even under both assumptions, a node may follow the wrong leader
 *           forever if the former leader restarts (`old-news`), because the halt phase is missing.
 *           One article treats an Election message as a vote for its receiver. It is a probe, and
 *           its sender becomes leader if there is no reply. It also proposes three remedies, none
 *           of which rules out two leaders: `bully-with-epochs`, `bully-with-poll` and
 *           `bully-with-quorum`.
 * Figures   A checker written for this protocol alone found 110 states for three nodes with one
 *           crash, and 7,963 for four; this model has 34 and 4,784. The counts depend on how
 *           messages to a crashed node are treated. Here they stay in flight. If losing each of
 *           them is a step that timeouts wait for, three nodes have 109 states.
 */
import { atQuiescence, become, infinitelyOften, sometimes } from "../language/protocol.ts";
import {
  countLeaders,
  fails,
  follow,
  followTheGreatest,
  followTheNext,
  holds,
  leaders,
  model,
  node,
  start,
  timeouts,
  to,
} from "./shared/bully.ts";

export default model({
  name: "bully",
  source: "Garcia-Molina 1982",
  population: ({ nodes }) => ({ node: nodes }),
  initial: { node: (context) => [become(start(context))] },
  rules: { node },
  properties: {
    /** At quiescence, all live nodes follow the highest live node. */
    "all-follow-the-greatest": atQuiescence(leaders, ({ node }) => followTheGreatest(node)),
    /** Infinitely often, all live nodes agree on the leader: no election runs forever. */
    "agree-again-and-again": infinitelyOften(leaders, ({ node }) => followTheGreatest(node)),
    "a-new-leader": sometimes(leaders, ({ node }) => followTheNext(node)),
    /** Two nodes lead at the same time. Where this is unreachable, there is at most one leader. */
    "two-lead": sometimes(leaders, ({ node }) => countLeaders(node) > 1),
  },
  scenarios: {
    "one-of-four-crashes": {
      parameters: { nodes: 4 },
      perfect: timeouts,
      faults: { crash: 1 },
      outOfReach: ["two-lead"],
      expect: holds(4_784, 19_308, 25),
    },
    "one-of-three-crashes": {
      parameters: { nodes: 3 },
      perfect: timeouts,
      faults: { crash: 1 },
      outOfReach: ["two-lead"],
      expect: holds(34, 61, 10),
    },
    "two-of-three-crash": {
      parameters: { nodes: 3 },
      perfect: timeouts,
      faults: { crash: 2 },
      outOfReach: ["two-lead"],
      expect: holds(125, 220, 14),
    },
    /** A live leader is falsely suspected. It replies in time and is re-elected. */
    "false-alarm": {
      parameters: { nodes: 3 },
      perfect: timeouts,
      faults: { suspect: { LeaderTimeout: 1 } },
      outOfReach: ["two-lead", "a-new-leader"],
      expect: holds(159, 451, 11),
    },
    /** A restarted leader leads immediately, before its replacement learns of the restart. */
    "one-of-two-returns": {
      parameters: { nodes: 2 },
      perfect: timeouts,
      faults: { crash: 1, restart: 1 },
      expect: holds(30, 51, 9),
    },
    /**
     * Drops assumption 8 or 9 (synchrony): the leader is suspected, and its reply arrives too late.
     */
    "late-answer": {
      parameters: { nodes: 3 },
      perfect: ["LeaderTimeout", "VictoryTimeout"],
      faults: { suspect: 1 },
      limits: { AliveTimeout: 1 },
      outOfReach: ["two-lead"],
      expect: fails("two-lead", 2),
    },
    /** Drops assumption 8 (bounded delay): each side of a partition has its own leader. */
    "network-is-cut": {
      parameters: { nodes: 3 },
      silence: timeouts,
      faults: { partition: { times: 1, sides: [["node1", "node2"]] } },
      limits: { LeaderTimeout: 1, AliveTimeout: 1 },
      outOfReach: ["two-lead"],
      expect: fails("two-lead", 3),
    },
    /**
     * Drops the crash-stop assumption. Node 3 restarts and becomes leader, but node 1 receives the
     * older Victory message of node 2 last, and follows node 2 forever.
     */
    "old-news": {
      parameters: { nodes: 3 },
      perfect: timeouts,
      resetsLinks: true,
      faults: { crash: 1, restart: 1 },
      expect: fails("all-follow-the-greatest", 7),
    },
    /** Allows infinitely many crashes: the highest node keeps winning and crashing again. */
    "greatest-is-unstable": {
      parameters: { nodes: 2 },
      network: "latest",
      perfect: timeouts,
      resetsLinks: true,
      faults: { crash: Infinity, restart: Infinity },
      expect: fails("agree-again-and-again", 5),
    },
  },
  bugs: {
    /** No timeout for Victory: if the node that replied also crashes, no leader is elected. */
    "waits-for-ever": {
      breaks: "all-follow-the-greatest",
      in: "two-of-three-crash",
      length: 5,
      rules: { node: { VictoryTimeout: () => null } },
    },
    /** A node replies Alive without starting an election, which even a current leader must do. */
    "only-answers": {
      breaks: "all-follow-the-greatest",
      in: "false-alarm",
      length: 3,
      rules: { node: { Election: (node, { from }) => become(node, to(from, "Alive")) } },
    },
    /** A restarted leader accepts a lower node's Victory, so the two nodes follow each other. */
    "yields-to-a-lesser-winner": {
      breaks: "all-follow-the-greatest",
      in: "one-of-two-returns",
      length: 9,
      rules: { node: { Victory: (_, { from }) => become(follow(from)) } },
    },
  },
});
