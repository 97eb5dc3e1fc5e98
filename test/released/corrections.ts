/** The released facts that no longer hold, because they were wrong. */

interface Correction {
  /** What was wrong. A wish for a better name or design is no reason. */
  readonly reason: string;
  /** Each as `surface.full.test.ts` prints it when it is missing. */
  readonly facts: readonly string[];
}

export const CORRECTIONS: readonly Correction[] = [
  {
    reason: "The name led to a shared module of the same name, where the model was meant.",
    facts: [
      ..."announce controller endOf isOld model observe propose replica start"
        .split(" ")
        .map((name) => `import strategos/models/kafka-isr: ${name}`),
      "import type strategos/models/kafka-isr: Replica",
    ],
  },
  {
    reason: "No port has such a number, so the cluster could not start.",
    facts: ["command cluster --port: 100000"],
  },
  {
    reason:
      "These fields had the type `never`: they only forbade the names, as validation now does.",
    facts: ["type Tags of strategos/model: Restart", "type Tags of strategos/model: Round"],
  },
  {
    reason: "Consul's leader answers a default read without waiting for a commit in its term.",
    facts: ["model consul, pinned scenarios: default-with-one-leader=143,,"],
  },
  {
    reason:
      "A Sentinel could pass over a fresher replica in reach, and a new master counted replicas " +
      "that were not attached to it.",
    facts: [
      "model redis-sentinel, pinned scenarios: partition-heals=6927,,",
      "model redis-sentinel, pinned scenarios: quorum-of-one=81,,",
      "model redis-sentinel, pinned scenarios: restarts=20278,,",
      "model redis-sentinel, pinned scenarios: min-replicas=64,,",
      "model redis-sentinel, pinned scenarios: min-replicas-too-few=one-master-remains,14",
    ],
  },
  {
    reason: "A request for a vote raises the epoch of a Redis master that refuses it.",
    facts: [
      "model redis-cluster, pinned scenarios: master-is-cut-off=7258,,",
      "model redis-cluster, pinned scenarios: four-elections=14625,,",
      "model redis-cluster, pinned scenarios: voters-restart=4058,,",
      "model redis-cluster, pinned scenarios: minority=72,,",
    ],
  },
  {
    reason: "ZooKeeper accepted the writes of an expired session.",
    facts: [
      "model kafka-controller, pinned scenarios: session-expires=1473,,",
      "model kafka-controller, pinned scenarios: three-brokers=117843,,",
      "model kafka-controller, pinned bugs: unfenced-brokers=brokers-agree,15",
    ],
  },
  {
    reason: "RocketMQ counts a slave toward the minimum as soon as the master asks to add it.",
    facts: ["model rocketmq-controller, pinned scenarios: three-brokers=189105,,"],
  },
  {
    reason: "The store never compacted its last changes, although `brokenWatch` stands for that.",
    facts: [
      "model list-and-watch, pinned scenarios: broken-watch=748,1666,15",
      "model list-and-watch, pinned bugs: does-not-list-again=converges,10",
    ],
  },
];
