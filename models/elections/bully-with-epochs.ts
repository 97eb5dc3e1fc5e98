/**
 * The bully election with epochs: a winner increments the epoch, and messages of older epochs are
 * discarded. A late announcement can then no longer leave a node with the wrong leader. Two nodes
 * can still lead at the same time, because a node needs nobody's consent to begin an epoch.
 *
 * Source    Tanenbaum & Van Steen, "Distributed Systems: Principles and Paradigms" (2nd ed., 2007),
 *           section 6.5.1, as in the model `bully`, with a remedy that an article proposes.
 * Network   delivers every message once, in any order. Timeouts are a perfect failure detector,
 *           unless a scenario says otherwise.
 * Left out  Heartbeats, and the halt phase of `bully-with-halt`.
 * Claims    The article says that a global logical clock, incremented by every successful election,
 *           lets nodes discard late messages. Nodes share no clock, so here each stores the highest
 *           epoch that it has seen. That alone is not enough: two winners can pick the same epoch
 *           (`compares-epochs-only`), and a restarted node is ignored (`discards-silently`). With
 *           both fixed, all nodes agree in the end (`old-news`, `late-answer-passes`), unlike in
 *           `bully`. Epochs do not prevent two leaders (`late-answer`, `network-is-cut`).
 */
import {
  atQuiescence,
  become,
  cite,
  int,
  type NodeId,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";
import * as bully from "./shared/bully.ts";
import { countLeaders, fails, holds, leaders, type NodeRule, timeouts } from "./shared/bully.ts";

const epoch = int(0, 9);
const Node = S.Struct({
  ...bully.Node.fields,
  /** The highest epoch that this node has seen or begun. */
  epoch,
});
type Node = typeof Node.Type;

const { model, rules, to } = vocabulary({
  parameters: bully.parameters,
  roles: {
    node: {
      ...bully.role,
      state: Node,
      durable: ["epoch"],
      receives: { Election: { epoch }, Alive: { epoch }, Victory: { epoch } },
    },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

type Message = { readonly from: NodeId; readonly epoch: number };
type Receive = NodeRule<Message, Node>;

/** Runs a rule of `bully`. A victory begins a new epoch, and every message carries the epoch. */
const stamped = <Event>(rule: NodeRule<Event>): NodeRule<Event, Node> =>
  cite(rule.section!, (node, event, context) => {
    const outcome = rule(node, event, context);
    if (outcome === null) return null;
    const { state, sends } = outcome;
    const epoch = node.epoch + (sends.some(({ tag }) => tag === "Victory") ? 1 : 0);
    return become({ ...state, epoch }, ...sends.map((send) => ({ ...send, payload: { epoch } })));
  });

/** A leader answers a stale message with its Victory, which the sender may have missed. */
const remind: Receive = (node, { from }, { self }) =>
  node.leader === self ? become(node, to(from, "Victory", { epoch: node.epoch })) : become(node);

/** Runs a rule of `bully` in the message's epoch, unless that is older than the node's. */
const current = (rule: NodeRule<Message>, discard = remind): Receive =>
  cite(rule.section!, (node, message, context) =>
    message.epoch < node.epoch
      ? discard(node, message, context)
      : stamped(rule)({ ...node, epoch: message.epoch }, message, context),
  );

const node = rules.node({
  LeaderTimeout: stamped(bully.node.LeaderTimeout),
  AliveTimeout: stamped(bully.node.AliveTimeout),
  VictoryTimeout: stamped(bully.node.VictoryTimeout),
  Restart: stamped(bully.node.Restart!),
  Election: current(bully.node.Election),
  Alive: current(bully.node.Alive),
  /** Of two winners of the same epoch, the higher one counts. */
  Victory: cite("6.5.1, the winner is announced", (node, message, context) => {
    const rank = (id: NodeId | null) => context.everyone.findIndex((other) => other === id);
    const isOutranked = message.epoch === node.epoch && rank(message.from) < rank(node.leader);
    return (isOutranked ? remind : current(bully.node.Victory))(node, message, context);
  }),
});

// ── Scenarios and bugs ──────────────────────────────────────────────────────────────────────────

export default model({
  name: "bully-with-epochs",
  source: "Garcia-Molina 1982",
  population: ({ nodes }) => ({ node: nodes }),
  initial: { node: (context) => [become({ ...bully.start(context), epoch: 0 })] },
  rules: { node },
  properties: {
    /** At quiescence, all live nodes follow the highest live node. */
    "all-follow-the-greatest": atQuiescence(leaders, ({ node }) => bully.followTheGreatest(node)),
    "a-new-leader": sometimes(leaders, ({ node }) => bully.followTheNext(node)),
    /** Two nodes lead at the same time. Where this is unreachable, there is at most one leader. */
    "two-lead": sometimes(leaders, ({ node }) => countLeaders(node) > 1),
  },
  scenarios: {
    /**
     * The former leader restarts while the Victory of its successor is in flight. Both may lead for
     * a while, but in the end all follow the highest node.
     */
    "old-news": {
      parameters: { nodes: 3 },
      perfect: timeouts,
      resetsLinks: true,
      faults: { crash: 1, restart: 1 },
      expect: holds(193, 480, 10),
    },
    /** The same with two crashes and restarts, so that a node can miss whole epochs. */
    "two-return": {
      parameters: { nodes: 3 },
      perfect: timeouts,
      resetsLinks: true,
      faults: { crash: 2, restart: 2 },
      expect: holds(10_242, 37_311, 20),
    },
    /** The leader's reply is late, so a second node begins an epoch and leads too. */
    "late-answer": {
      parameters: { nodes: 3 },
      perfect: timeouts,
      faults: { suspect: 2 },
      outOfReach: ["two-lead"],
      expect: fails("two-lead", 2),
    },
    /** After that late reply, all follow the highest node in the end. In `bully` they may not. */
    "late-answer-passes": {
      parameters: { nodes: 3 },
      perfect: timeouts,
      faults: { suspect: 2 },
      expect: holds(8_095, 34_489, 17),
    },
    /** The leader is partitioned from the others. It never learns of their epoch, and both lead. */
    "network-is-cut": {
      parameters: { nodes: 3 },
      silence: timeouts,
      apart: ["node3"],
      outOfReach: ["two-lead"],
      expect: fails("two-lead", 2),
    },
  },
  bugs: {
    /**
     * A Victory is discarded only if its epoch is older. The restarted leader has missed the epoch
     * of its successor and picks the same one, so the late Victory still counts.
     */
    "compares-epochs-only": {
      breaks: "all-follow-the-greatest",
      in: "old-news",
      length: 7,
      rules: { node: { Victory: current(bully.node.Victory) } },
    },
    /** A stale Election gets no reply, so a restarted node that has missed an epoch is ignored. */
    "discards-silently": {
      breaks: "all-follow-the-greatest",
      in: "two-return",
      length: 6,
      rules: { node: { Election: current(bully.node.Election, (node) => become(node)) } },
    },
  },
});
