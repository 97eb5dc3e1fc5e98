/**
 * Kafka replication before leader epochs: a record is committed once the follower has fetched it,
 * but the follower learns this only with its next fetch. A follower that restarts in between
 * truncates its log to its high watermark, and the record is lost if that follower becomes leader.
 *
 * Source    KIP-101, "Alter Replication Protocol to use Leader Epoch rather than High Watermark for
 *           Truncation" (2016), scenario 1.
 * Network   delivers the latest request and the latest response once; a crash loses them.
 * Left out  The request for an epoch's end offset, from which a follower learns where to truncate:
 *           a leader that has not been replaced has every record that its follower has.
 */
import {
  always,
  become,
  cite,
  int,
  NodeId,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";

const Offset = int(0, "records");
/** `end` is the log end offset; `highWatermark` counts the records known to be committed. */
const Log = { end: Offset, highWatermark: Offset };

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ records: int(1, 4) }),
  roles: {
    leader: {
      state: S.Struct(Log),
      receives: { Fetch: { offset: Offset } },
      requests: { Produce: {} },
    },
    follower: {
      state: S.Struct({ ...Log, leads: S.Boolean }),
      durable: ["end", "highWatermark"],
      receives: { Records: Log },
      timers: { Poll: {}, LeaderLost: { leader: NodeId } },
    },
  },
});

const leader = rules.leader({
  Produce: cite("scenario 1", ({ end, highWatermark }, _, { parameters }) =>
    end < parameters.records ? become({ end: end + 1, highWatermark }) : null,
  ),
  /** A fetch at `offset` acknowledges all earlier records, which advances the high watermark. */
  Fetch: cite("scenario 1", ({ end }, { from, offset }) =>
    become({ end, highWatermark: offset }, to(from, "Records", { end, highWatermark: offset })),
  ),
});

const follower = rules.follower({
  Poll: cite("scenario 1", (node, _, { nodes }) =>
    node.leads ? null : become(node, to(nodes.leader, "Fetch", { offset: node.end })),
  ),
  Records: cite("scenario 1", ({ leads }, { end, highWatermark }) =>
    become({ end, highWatermark, leads }),
  ),
  LeaderLost: cite("scenario 1", (node) => (node.leads ? null : become({ ...node, leads: true }))),
  Restart: cite("proposed change", (node) => become(node)),
});

const logs = observe({
  leader: ({ highWatermark }) => highWatermark,
  follower: ({ end, leads }) => ({ end, leads }),
});

export default model({
  name: "kafka-high-watermark",
  source: "KIP-101",
  population: () => ({ leader: 1, follower: 1 }),
  initial: {
    leader: () => [become({ end: 0, highWatermark: 0 })],
    follower: () => [become({ end: 0, highWatermark: 0, leads: false })],
  },
  rules: { leader, follower },
  properties: {
    /** A new leader has every committed record. */
    "keeps-what-is-committed": always(logs, ({ leader: [committed], follower }) =>
      follower.every(({ end, leads }) => !leads || end >= committed!),
    ),
    "takes-over": sometimes(logs, ({ follower }) =>
      follower.some(({ end, leads }) => leads && end > 0),
    ),
  },
  scenarios: {
    "both-fail": {
      parameters: { records: 1 },
      network: "latest",
      resetsLinks: true,
      perfect: ["LeaderLost"],
      faults: { crash: 2, restart: { follower: 1 } },
      expect: { verdict: "holds-within-bounds", states: 105 },
    },
  },
  bugs: {
    "truncates-to-the-high-watermark": {
      breaks: "keeps-what-is-committed",
      in: "both-fail",
      length: 10,
      rules: {
        follower: {
          Restart: (node) => become({ ...node, end: node.highWatermark }),
        },
      },
    },
  },
});
