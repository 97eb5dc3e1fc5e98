/**
 * Gossip with digests, as services use it to share small state such as membership. A node sends a
 * peer the highest version that it has from each node, and receives the missing updates, a few per
 * message. A node whose heartbeats stop for long enough is suspected of having crashed.
 *
 * Source    van Renesse et al., "Efficient Reconciliation and Flow Control for Anti-Entropy
 *           Protocols" (2008), which introduces Scuttlebutt; van Renesse et al., "A Gossip-Style
 *           Failure Detection Service" (1998), for the heartbeats.
 * Network   keeps the latest message of each type between two nodes, and loses earlier ones.
 * Left out  The values written: each is represented by its version. Restarts: a restarted node
 *           takes a new name.
 * Claims    A digest of one version number per node is sufficient, however small the messages are,
 *           provided that older updates are sent first.
 */
import {
  always,
  become,
  cite,
  each,
  empty,
  infinitelyOften,
  int,
  NodeId,
  Peer,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";

/**
 * An update to one of a node's two keys, its value or its heartbeat. Each node numbers its own
 * updates, and a new update supersedes the previous one for the same key.
 */
const Change = S.Struct({ by: NodeId, of: S.Literal("value", "beat"), version: int(1, 9) });
type Change = typeof Change.Type;
const Changes = S.ReadonlySet(Change);
type Changes = typeof Changes.Type;

/** A Scuttlebutt digest: the highest version known from each node. */
const Digest = S.ReadonlyMap({ key: NodeId, value: int(0, 9) });
type Digest = typeof Digest.Type;

const Node = S.Struct({
  known: Changes,
  /** For each peer, the number of local heartbeats since the last new update from that peer. */
  silence: S.ReadonlyMap({ key: NodeId, value: int(0, "patience") }),
});
type Node = typeof Node.Type;

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({
    nodes: int(2, 4),
    /** The number of updates per originating node that fit into one message. */
    room: int(1, 2),
    /**
     * The failure detector's timeout: the number of heartbeats before a silent peer is suspected.
     */
    patience: int(1, 5),
  }),
  roles: {
    node: {
      state: Node,
      receives: {
        Ask: { digest: Digest },
        Answer: { changes: Changes, digest: Digest },
        News: { changes: Changes },
      },
      timers: { Beat: {}, Gossip: { peer: Peer } },
      requests: { Write: {} },
    },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

const versionOf = (known: Changes, id: NodeId): number =>
  Math.max(0, ...[...known].filter(({ by }) => by === id).map(({ version }) => version));

const digestOf = (known: Changes, ids: readonly NodeId[]): Digest =>
  new Map(ids.map((id) => [id, versionOf(known, id)]));

const isSame = (one: Change, other: Change): boolean => one.by === other.by && one.of === other.of;

/** Whether `known` contains this update, or a later update to the same key. */
const has = (known: Changes, change: Change): boolean =>
  [...known].some((entry) => isSame(entry, change) && entry.version >= change.version);

/** Merges received updates, replacing older updates to the same keys. */
const merge = (known: Changes, changes: Changes): Changes => {
  const news = [...changes].filter((change) => !has(known, change));
  const kept = [...known].filter((old) => !news.some((entry) => isSame(entry, old)));
  return new Set([...kept, ...news]);
};

/** Records a local update to one key, with the node's next version number. */
const change = (known: Changes, by: NodeId, of: Change["of"]): Changes =>
  merge(known, new Set([{ by, of, version: versionOf(known, by) + 1 }]));

type Order = (one: Change, other: Change) => number;

const oldestFirst: Order = (one, other) => one.version - other.version;

/** The deltas that a peer with this digest lacks, at most `room` per originating node. */
const deltasFor = (known: Changes, digest: Digest, room: number, order = oldestFirst): Changes =>
  new Set(
    [...digest].flatMap(([id, version]) =>
      [...known]
        .filter((entry) => entry.by === id && entry.version > version)
        .toSorted(order)
        .slice(0, room),
    ),
  );

/** Merges received updates, and resets the failure detector for each node with a new version. */
const learn = ({ known, silence }: Node, changes: Changes): Node => {
  const next = merge(known, changes);
  const hasNews = (id: NodeId): boolean => versionOf(next, id) > versionOf(known, id);
  return {
    known: next,
    silence: new Map([...silence].map(([id, beats]) => [id, hasNews(id) ? 0 : beats])),
  };
};

type DigestRequest = { readonly from: NodeId; readonly digest: Digest };
type NodeContext = {
  readonly nodes: { readonly node: readonly NodeId[] };
  readonly parameters: { readonly room: number };
};

/** Replies to a digest with the missing deltas and the local digest, unless the digests match. */
const reply = (
  node: Node,
  { from, digest: theirs }: DigestRequest,
  context: NodeContext,
  order?: Order,
) => {
  const digest = digestOf(node.known, context.nodes.node);
  const changes = deltasFor(node.known, theirs, context.parameters.room, order);
  const isInSync = [...digest].every(([id, version]) => version === theirs.get(id));
  return become(node, ...(isInSync ? [] : [to(from, "Answer", { changes, digest })]));
};

const node = rules.node({
  Write: cite("2008, 3.2", (node, _, { self }) =>
    become({ ...node, known: change(node.known, self, "value") }),
  ),
  Beat: cite("1998, heartbeats", ({ known, silence }, _, { self, parameters: { patience } }) =>
    become({
      known: change(known, self, "beat"),
      silence: new Map([...silence].map(([id, beats]) => [id, Math.min(beats + 1, patience)])),
    }),
  ),
  Gossip: cite("2008, 3.2", (node, { peer }, { nodes }) =>
    become(node, to(peer, "Ask", { digest: digestOf(node.known, nodes.node) })),
  ),
  Ask: cite("2008, 3.2", (node, request, context) => reply(node, request, context)),
  Answer: cite("2008, 3.2", (node, { from, changes, digest }, { parameters: { room } }) => {
    const next = learn(node, changes);
    const news = deltasFor(next.known, digest, room);
    return become(next, ...(news.size > 0 ? [to(from, "News", { changes: news })] : []));
  }),
  News: cite("2008, 3.2", (node, { changes }) => become(learn(node, changes))),
});

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const known = observe({ node: ({ known }, { self, up }) => ({ self, up, known }) });
const suspects = observe({
  node: ({ silence }, { self, up, parameters: { patience } }) => ({
    self,
    up,
    suspects: [...silence].flatMap(([id, beats]) => (beats === patience ? [id] : [])),
  }),
});

type NodeView = { readonly self: NodeId; readonly up: boolean; readonly known: Changes };

/** Whether `other` has all of this node's updates up to the highest version that it has seen. */
const hasNoGaps = ({ self, known }: NodeView, other: NodeView): boolean => {
  const last = versionOf(other.known, self);
  return [...known].every(
    (change) => change.by !== self || change.version > last || has(other.known, change),
  );
};

const knowsAll = (node: NodeView, other: NodeView): boolean =>
  [...other.known].every((change) => has(node.known, change));

export default model({
  name: "gossip-digests",
  source: "van Renesse et al. 2008",
  population: ({ nodes }) => ({ node: nodes }),
  initial: { node: ({ peers }) => [become({ known: empty, silence: each(peers, 0) })] },
  rules: { node },
  properties: {
    /** Digests have no gaps: a node has every update of a peer up to the highest version seen. */
    "no-gaps": always(known, ({ node }) =>
      node.every((first) => node.every((other) => hasNoGaps(first, other))),
    ),
    /** Once updates stop, all live nodes converge to the same state. */
    converges: infinitelyOften(known, ({ node }) => {
      const running = node.filter(({ up }) => up);
      return running.every((first) => running.every((other) => knowsAll(first, other)));
    }),
    /** The failure detector suspects a node that has crashed. */
    "suspects-the-dead": sometimes(suspects, ({ node }) =>
      node.some(({ self, up }) => !up && node.some((other) => other.suspects.includes(self))),
    ),
    /** The failure detector is unreliable: it may suspect a live node. */
    "suspects-the-living": sometimes(suspects, ({ node }) =>
      node.some(({ self, up }) => up && node.some((other) => other.suspects.includes(self))),
    ),
  },
  scenarios: {
    /** A message holds only one update per node, but two updates have to be propagated. */
    "little-room": {
      parameters: { nodes: 2, room: 1, patience: 1 },
      network: "latest",
      limits: { Write: 1, Beat: 1 },
      unfair: ["Write", "Beat"],
      symmetric: true,
      outOfReach: ["suspects-the-dead"],
      expect: { verdict: "holds-within-bounds", states: 4_293 },
    },
    /** With three nodes, an update can reach a node indirectly, through a third node. */
    "three-nodes": {
      parameters: { nodes: 3, room: 1, patience: 1 },
      network: "latest",
      limits: { Write: 1, Beat: 1, Gossip: 2 },
      symmetric: true,
      outOfReach: ["converges", "suspects-the-dead"],
      expect: { verdict: "holds-within-bounds", states: 968 },
    },
    "one-crashes": {
      parameters: { nodes: 2, room: 2, patience: 2 },
      network: "latest",
      faults: { crash: 1 },
      limits: { Write: 0, Beat: 3, Gossip: 1 },
      symmetric: true,
      outOfReach: ["converges"],
      expect: { verdict: "holds-within-bounds", states: 241 },
    },
  },
  bugs: {
    /**
     * Newer deltas are sent first, so the receiver's digest covers an older update that it lacks,
     * and that update is never sent again.
     */
    "sends-the-newest-first": {
      breaks: "no-gaps",
      in: "little-room",
      length: 5,
      rules: {
        node: {
          Ask: (node, request, context) =>
            reply(node, request, context, (one, other) => other.version - one.version),
        },
      },
    },
  },
});
