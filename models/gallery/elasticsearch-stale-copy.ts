/**
 * Shard replication in Elasticsearch: a write goes to the reachable copies, and when the primary
 * fails, the master promotes another copy. That copy must be in sync, having received every write.
 * Elasticsearch used to promote any copy, and lost acknowledged writes.
 *
 * Source    elasticsearch #14671, "Do not allow stale replicas to automatically be promoted to
 *           primary" (2015).
 * Network   none. A write is one atomic step of the master and all participating copies.
 * Left out  Recovery of a stale copy, and the election of the master.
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

const Writes = int(0, 9);

const Master = S.Struct({
  primary: S.NullOr(NodeId),
  /** The in-sync set: the shard copies that have received every write. */
  inSync: S.ReadonlySet(NodeId),
  writes: Writes,
});
type Master = typeof Master.Type;
const Copy = S.Struct({ writes: Writes });
type Copy = typeof Copy.Type;

const { model, observe, rules } = vocabulary({
  parameters: S.Struct({ copies: int(1, 4) }),
  roles: {
    master: { state: Master, timers: { PrimaryLost: { copy: NodeId } } },
    copy: { state: Copy, durable: ["writes"] },
  },
});

const master = rules.master({
  PrimaryLost: cite("description", (node, { copy }) =>
    node.primary === copy ? become({ ...node, primary: null }) : null,
  ),
});

const promote = (node: Master, copies: readonly Copy[], [primary]: readonly NodeId[]) => ({
  node: become<Master>({ ...node, primary: primary! }),
  partners: copies.map((copy) => become<Copy>(copy)),
});

const shards = observe({
  master: ({ primary, writes }) => ({ primary, writes }),
  copy: ({ writes }, { self, up }) => ({ self, up, writes }),
});

export default model({
  name: "elasticsearch-stale-copy",
  source: "elasticsearch #14671",
  population: ({ copies }) => ({ master: 1, copy: copies }),
  initial: {
    master: ({ nodes }) => [become({ primary: null, inSync: new Set(nodes.copy), writes: 0 })],
    copy: () => [become({ writes: 0 })],
  },
  rules: { master, copy: {} },
  joint: {
    Promote: {
      role: "master",
      with: "copy",
      partners: 1,
      rule: cite("description", (node, copies, { partners }) =>
        node.primary === null && partners.every((id) => node.inSync.has(id))
          ? promote(node, copies, partners)
          : null,
      ),
    },
    /** Shard copies that miss a write leave the in-sync set. */
    Write: {
      role: "master",
      with: "copy",
      rule: cite("description", (node, copies, { partners }) => {
        if (!partners.some((id) => id === node.primary)) return null;
        if (!partners.every((id) => node.inSync.has(id))) return null;
        const writes = node.writes + 1;
        return {
          node: become({ ...node, writes, inSync: new Set(partners) }),
          partners: copies.map(() => become({ writes })),
        };
      }),
    },
  },
  properties: {
    /** The primary has every acknowledged write. */
    "primary-has-all": always(shards, ({ master: [master], copy }) =>
      copy.every(({ self, writes }) => self !== master!.primary || writes === master!.writes),
    ),
    "fails-over": sometimes(shards, ({ master: [master], copy }) =>
      copy.some(({ up, writes }) => !up && writes > 0 && master!.primary !== null),
    ),
  },
  scenarios: {
    "both-copies-fail": {
      parameters: { copies: 2 },
      perfect: ["PrimaryLost"],
      faults: { crash: { copy: 2 }, restart: 1 },
      limits: { Write: 2 },
      symmetric: true,
      expect: { verdict: "holds-within-bounds", states: 70 },
    },
  },
  bugs: {
    "promotes-a-stale-copy": {
      breaks: "primary-has-all",
      in: "both-copies-fail",
      length: 5,
      joint: {
        Promote: {
          role: "master",
          with: "copy",
          rule: (node, copies, { partners }) =>
            node.primary === null ? promote(node, copies, partners) : null,
        },
      },
    },
  },
});
