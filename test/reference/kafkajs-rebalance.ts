/**
 * A Kafka consumer group. When a consumer joins, the broker asks the members to rejoin, and expels
 * those that miss the rebalance timeout. The group settles if that exceeds a round trip and the rest
 * of a batch.
 *
 * Source    kafkajs #1720: a consumer finishes its batch before it rejoins. It is expelled, joins
 *           anew, and so gets the other one expelled.
 * Network   delivers in order, each message within one unit of time.
 * Left out  Partitions of topics, offsets, and the heartbeats that announce a rebalance.
 */
import {
  add,
  become,
  countdown,
  deadline,
  empty,
  infinitelyOften,
  int,
  NodeId,
  Schema as S,
  timeout,
  vocabulary,
} from "../../models/language/protocol.ts";

const Ids = S.ReadonlySet(NodeId);

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ patience: int(1, 9), batch: int(0, 9) }),
  roles: {
    broker: {
      state: S.Struct({ members: Ids, joined: Ids, left: countdown("patience") }),
      receives: { Join: {} },
      timers: { RebalanceTimeout: {} },
    },
    consumer: {
      state: S.Struct({
        phase: S.Literal("joining", "working", "finishing"),
        left: countdown("batch"),
      }),
      receives: { Assigned: {}, Rebalancing: {} },
      timers: { BatchEnds: {} },
    },
  },
});

const assign = (members: ReadonlySet<NodeId>) =>
  become({ members, joined: empty, left: 0 }, to([...members], "Assigned"));

const broker = rules.broker({
  Join: (node, { from }, { parameters: { patience } }) => {
    const joined = add(node.joined, from);
    const missing = [...node.members].filter((id) => !joined.has(id));
    if (missing.length === 0) return assign(joined);
    if (node.joined.size > 0) return become({ ...node, joined });
    return become({ ...node, joined, left: patience }, to(missing, "Rebalancing"));
  },
  RebalanceTimeout: timeout(
    ({ left }) => left,
    ({ joined }) => (joined.size > 0 ? assign(joined) : null),
  ),
});

const consumer = rules.consumer({
  Assigned: () => become({ phase: "working", left: 0 }),
  Rebalancing: (node, _, { parameters: { batch } }) =>
    node.phase === "working" ? become({ phase: "finishing", left: batch }) : null,
  BatchEnds: deadline(
    ({ left }) => left,
    ({ phase }, _, { nodes }) =>
      phase === "finishing"
        ? become({ phase: "joining", left: 0 }, to(nodes.broker, "Join"))
        : null,
  ),
});

const group = observe({ broker: ({ members, joined }) => members.size === 2 && joined.size === 0 });

const two = { parameters: { patience: 3, batch: 0 }, network: "fifo" } as const;

export default model({
  name: "kafkajs-rebalance",
  source: "kafkajs #1720",
  population: () => ({ broker: 1, consumer: 2 }),
  predicts: ({ patience, batch }) => (patience > 2 + batch ? "holds" : "violated"),
  grid: { patience: "2..5", batch: "0..2" },
  initial: {
    broker: () => [become({ members: empty, joined: empty, left: 0 })],
    consumer: ({ nodes }) => [become({ phase: "joining", left: 0 }, to(nodes.broker, "Join"))],
  },
  rules: { broker, consumer },
  properties: { settles: infinitelyOften(group, ({ broker }) => broker[0]!) },
  scenarios: {
    timely: { ...two, delay: 1 },
    "eventually-timely": { ...two, delay: 1, timely: "eventually" },
    /** Without a bound on delay, the timeout may beat every message. */
    asynchronous: { ...two, expect: { verdict: "violated", property: "settles" } },
  },
  bugs: {
    "finishes-its-batch": { breaks: "settles", in: "timely", length: 14, parameters: { batch: 4 } },
  },
});
