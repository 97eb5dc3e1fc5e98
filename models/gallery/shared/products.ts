/** Gallery entries for bugs found in production systems. */
import { issue, ticket, type FamousBug } from "./famous-bug.ts";

export const ofProducts: readonly FamousBug[] = [
  {
    name: "zookeeper-diff",
    year: 2011,
    where: "ZooKeeper",
    sentence:
      "A server rejoins with a transaction that no other server has, receives the missing " +
      "transactions from the new leader, and keeps its own instead of truncating it.",
    report: ticket("ZOOKEEPER-1154", "Data inconsistency when the highest zxid is not present"),
    model: "zookeeper-diff",
    shown: { bug: "sends-the-difference-only" },
  },
  {
    name: "etcd-stale-read",
    year: 2014,
    where: "etcd",
    sentence:
      "A deposed leader, unaware that it was replaced, serves reads locally: a client " +
      "reads a value older than its last write.",
    report: issue("etcd-io/etcd/issues/741", "Consistent reads are not consistent"),
    model: "etcd-reads",
    shown: { bug: "reads-from-one-server" },
  },
  {
    name: "elasticsearch-stale-copy",
    year: 2015,
    where: "Elasticsearch",
    sentence:
      "A stale shard copy is promoted to primary because the only in-sync copy " +
      "is down: acknowledged writes are lost.",
    report: issue(
      "elastic/elasticsearch/issues/14671",
      "Do not allow stale replicas to automatically be promoted to primary",
    ),
    model: "elasticsearch-stale-copy",
    shown: { bug: "promotes-a-stale-copy" },
  },
  {
    name: "kafka-high-watermark",
    year: 2016,
    where: "Kafka",
    sentence:
      "The leader fails and its only follower restarts, truncates a committed record above its " +
      "high watermark, and becomes leader without it.",
    report: {
      title: "KIP-101, Leader Epoch rather than High Watermark for Truncation",
      url: "https://cwiki.apache.org/confluence/display/KAFKA/KIP-101+-+Alter+Replication+Protocol+to+use+Leader+Epoch+rather+than+High+Watermark+for+Truncation",
    },
    model: "kafka-high-watermark",
    shown: { bug: "truncates-to-the-high-watermark" },
  },
  {
    name: "rethinkdb-status",
    year: 2016,
    where: "RethinkDB 2.2",
    sentence:
      "A delayed message adds a server back to a Raft cluster under its old " +
      "member id, although its log has been erased.",
    report: issue(
      "rethinkdb/rethinkdb/issues/5289",
      "Possible write loss during cluster reconfiguration",
    ),
    model: "rethinkdb-status",
    shown: { bug: "joins-by-an-old-message" },
  },
  {
    name: "etcd-read-index",
    year: 2017,
    where: "etcd",
    sentence:
      "A new leader serves reads at its own commit index, which is still behind that of its " +
      "predecessor.",
    report: issue("etcd-io/etcd/issues/7331", "ReadIndex may read stale value"),
    model: "etcd-reads",
    shown: { bug: "reads-from-a-new-leader" },
  },
  {
    name: "hazelcast-lock",
    year: 2017,
    where: "Hazelcast 3.8",
    sentence:
      "In a network partition, each side considers the other dead, and both grant the same " +
      "lock.",
    report: {
      title: "Jepsen, Hazelcast 3.8.3",
      url: "https://jepsen.io/analyses/hazelcast-3-8-3",
    },
    model: "hazelcast-lock",
    shown: { bug: "locks-in-a-minority" },
  },
  {
    name: "zookeeper-database",
    year: 2017,
    where: "ZooKeeper",
    sentence:
      "A leader logs a transaction that reaches no follower, rejoins with its stale in-memory " +
      "database, and replays that transaction from its log after a restart.",
    report: ticket(
      "ZOOKEEPER-2845",
      "Data inconsistency issue due to retain database in leader election",
    ),
    model: "zookeeper-database",
    shown: { bug: "keeps-an-old-database" },
  },
  {
    name: "etcd-pre-vote",
    year: 2017,
    where: "etcd",
    sentence:
      "Servers ignore pre-vote requests from a server with a lower term, so after one crash " +
      "no leader is ever elected again.",
    report: issue(
      "etcd-io/etcd/issues/8243",
      "Node with smaller term can get stuck in election when PreVote is true",
    ),
    model: "etcd-pre-vote",
    shown: { bug: "ignores-older-terms" },
  },
  {
    name: "cockroachdb-lease",
    year: 2018,
    where: "CockroachDB",
    sentence:
      "A transaction ignores values later than the timestamp it observed on a node, but that " +
      "node has since taken over the lease from a node whose clock was ahead.",
    report: issue(
      "cockroachdb/cockroach/issues/23749",
      "avoid stale read due to observed timestamp after lease change",
    ),
    model: "cockroachdb-lease",
    shown: { bug: "trusts-the-clock-of-a-new-holder" },
  },
  {
    name: "etcd-lock",
    year: 2019,
    where: "etcd",
    sentence: "A client's lease expires while it waits for a lock, yet it is granted the lock.",
    report: issue(
      "etcd-io/etcd/issues/11456",
      "Locks return without checking whether the lease is still held",
    ),
    model: "etcd-lock",
    shown: { bug: "wakes-without-a-lease" },
  },
  {
    name: "tidb-retry",
    year: 2019,
    where: "TiDB 2.1",
    sentence:
      "A conflicting transaction is retried automatically with the values that it computed " +
      "from a stale read, so the concurrent update is lost.",
    report: {
      title: "Jepsen, TiDB 2.1.7",
      url: "https://jepsen.io/analyses/tidb-2.1.7",
    },
    model: "tidb-retry",
    shown: { bug: "writes-again-without-reading" },
  },
  {
    name: "zeebe-vote",
    year: 2020,
    where: "Zeebe",
    sentence:
      "A server clears its vote when it learns of the leader, and votes again in the same " +
      "term.",
    report: issue("camunda/camunda/issues/5356", "Raft elects two leaders at the same term"),
    model: "one-vote",
    shown: { bug: "forgets-its-vote-for-the-leader" },
  },
  {
    name: "zookeeper-acknowledgement",
    year: 2020,
    where: "ZooKeeper",
    sentence:
      "A follower acknowledges a new leader before it has persisted the transactions received " +
      "from it, and then loses power: committed transactions are lost.",
    report: ticket("ZOOKEEPER-3911", "Data inconsistency caused by DIFF sync uncommitted log"),
    model: "zookeeper-new-leader",
    shown: { bug: "acknowledges-before-it-writes" },
  },
  {
    name: "nebula-vote",
    year: 2021,
    where: "NebulaGraph",
    sentence:
      "A candidate does not record its vote for itself, and votes for another candidate in " +
      "the same term.",
    report: issue(
      "vesoft-inc/nebula/pull/3415",
      "fix some remaining problems after pre-vote merged",
    ),
    model: "one-vote",
    shown: { bug: "does-not-note-its-own-vote" },
  },
  {
    name: "etcd-consistent-index",
    year: 2022,
    where: "etcd 3.5",
    sentence:
      "The index of the last applied entry reaches the disk before the entry does, and after a " +
      "crash the entry is skipped.",
    report: {
      title: "etcd, v3.5 data inconsistency postmortem",
      url: "https://github.com/etcd-io/etcd/blob/main/Documentation/postmortems/v3.5-data-inconsistency.md",
    },
    model: "etcd-consistent-index",
    shown: { bug: "commits-without-the-lock" },
  },
  {
    name: "zookeeper-epoch",
    year: 2022,
    where: "ZooKeeper",
    sentence:
      "A follower persists the new epoch before the transactions, and then loses power: " +
      "it wins the next election without them, because its epoch is the highest.",
    report: {
      title:
        "ZOOKEEPER-4643, Committed txns may be improperly truncated if follower crashes right " +
        "after updating currentEpoch but before persisting txns to disk",
      url: "https://issues.apache.org/jira/browse/ZOOKEEPER-4643",
    },
    model: "zookeeper-new-leader",
    shown: { bug: "enters-before-it-writes" },
  },
  {
    name: "ccf-rollback",
    year: 2024,
    where: "CCF",
    sentence:
      "A stale NACK makes the leader resend old entries, and the follower " +
      "truncates everything after them, including committed entries.",
    report: issue("microsoft/CCF/pull/5991", "Rollback safety despite stale NACKs"),
    model: "ccf-rollback",
    shown: { bug: "drops-the-end-of-its-log" },
  },
  {
    name: "openraft-hand-over",
    year: 2026,
    where: "Openraft",
    sentence:
      "A leader keeps serving local reads during a leadership transfer while its successor " +
      "is already committing: a client misses its own write.",
    report: issue(
      "databendlabs/openraft/pull/1749",
      "ensure_linearizable_read must respect transfer_to",
    ),
    model: "openraft-hand-over",
    shown: { bug: "reads-while-it-hands-over" },
  },
];
