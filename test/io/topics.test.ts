import { describe, expect, it } from "vitest";
import { fits, modelsMeant, TOPICS } from "../../checks/io/loaders/topics.ts";
import { catalogue, groups } from "../../models/index.ts";
import { strategosHere } from "../cli/strategos.ts";

const names = catalogue.map(({ name }) => name);

describe("the names that people type", () => {
  it.each([
    [
      "two-phase-commit",
      "2pc",
      "2PC",
      "２ＰＣ",
      "Two Phase Commit",
      "TwoPhaseCommit",
      "两阶段提交协议",
      "两阶段",
    ],
    ["three-phase-commit", "3pc", "三阶段提交", "三阶段"],
    ["etcd-lock", "distributed locks", "分布式锁"],
    ["try-confirm-cancel", "tcc", "TCC"],
    ["quorum-register", "nwr", "Quorum NWR"],
    ["proof-of-work", "pow", "PoW算法"],
    ["oral-messages", "Byzantine", "拜占庭", "拜占庭将军问题", "Byzantine generals problem"],
    ["zab", "ZooKeeper", "zk", "ZAB协议", "zookeeper选举"],
    ["zen-discovery", "elasticsearch", "ES"],
    ["transactional-messages", "RocketMQ"],
    ["redis-sentinel", "Redis", "Sentinel", "哨兵"],
    ["kafka-controller", "zombie", "控制器"],
    ["kafka-isr", "Kafka", "ISR"],
    ["message-table", "outbox", "本地消息表"],
    ["idempotency-keys", "idempotency", "exactly once"],
    ["saga", "sagas", "compensation"],
    ["queue-redelivery", "queue", "SQS", "visibility timeout"],
    ["cache-invalidation", "cache", "cache-aside"],
    ["list-and-watch", "watch", "Kubernetes"],
    ["garbage-collection", "garbage collection", "GC"],
    ["failover", "脑裂", "split-brain", "split_brain"],
    ["paxos", "Paxos", "Paxos算法"],
    ["bully", "elections", "选举", "选举算法", "Leader选举"],
    ["cap-register", "CAP", "BASE理论"],
  ])("lead to %s first", (model, ...words) => {
    for (const word of words) expect(modelsMeant(word, names)[0], word).toBe(model);
  });

  it("cover the whole group of Byzantine protocols", () => {
    const { models } = groups.find(({ title }) => title.startsWith("Byzantine"))!;
    expect(modelsMeant("拜占庭", names)).toEqual(models.map(({ name }) => name));
  });

  it("match whole words only", () => {
    for (const word of ["", "-", "s", "aft", "pax", "算法", ".*", "constructor"])
      expect(modelsMeant(word, names), word).toEqual([]);
    expect(modelsMeant("Raft", names)).not.toContain("openraft-hand-over");
  });

  it("stand for models that exist", () => {
    const patterns = TOPICS.flatMap(([, models]) => models.split(" "));
    expect(patterns.filter((pattern) => !names.some((name) => fits(pattern, name)))).toEqual([]);
  });
});

it.each([
  ["check 3PC", 'unknown model "3PC"; did you mean "three-phase-commit"? (npx strategos list '],
  ["bounds nwr", 'did you mean "quorum-register" or "sloppy-quorum"?'],
  ["check es", 'did you mean "zen-discovery", "zen-terms" or "elasticsearch-stale-copy"?'],
  ["compare tcc", 'unknown protocol "tcc"; did you mean "try-confirm-cancel"? (known: '],
  ["compare cap", 'did you mean "cap-register"?'],
  ["split-brain zookeeper", 'did you mean "zab" or "fast-leader-election"?'],
  ["cluster 2pc", 'did you mean "presumed-abort"?'],
  ["outbox", 'unknown command "outbox"; did you mean "check message-table"?'],
])("`strategos %s` names the models that are meant, and runs none", async (line, text) => {
  const ended = await strategosHere(line.split(" "));
  expect(ended).toMatchObject({ status: 2, out: "", err: expect.stringContaining(text) });
});
