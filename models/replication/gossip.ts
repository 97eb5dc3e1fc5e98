/**
 * Epidemic replication: each node writes to its own replica, and replicas converge through direct
 * mail to all other nodes or through pairwise anti-entropy. Writes do not wait for other nodes, so
 * replicas diverge temporarily. A deletion must leave a tombstone, or another node would resurrect
 * the old version.
 *
 * Source    Demers et al., "Epidemic Algorithms for Replicated Database Maintenance" (1987).
 * Network   delivers direct mail at most once, in any order. An anti-entropy exchange between two
 *           nodes is one atomic step.
 * Left out  All keys but one, and the values written: each is represented by its version.
 *           Tombstones are kept forever; in the model `death-certificates` they expire.
 * Claims    An article calls gossip unsuitable for many nodes or for changing membership. A node
 *           need not know all others: the live nodes converge if each exchanges with arbitrary
 *           peers. Direct mail alone is not enough, because any message may be lost.
 */
import {
  alwaysStep,
  become,
  cite,
  infinitelyOften,
  int,
  NodeId,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";

/** A version of the replicated value. The writer's id breaks ties between equal numbers. */
const Version = S.Struct({ number: int(1, 9), by: NodeId, isDeleted: S.Boolean });
type Version = typeof Version.Type;
const Copy = S.Struct({ version: S.NullOr(Version) });
type Copy = typeof Copy.Type;

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({
    nodes: int(2, 4),
    /** Whether a node sends each update to all other nodes by direct mail. */
    mails: S.Boolean,
    /**
     * The anti-entropy mode: an exchange updates the peer (push), the initiator (pull), or both.
     */
    exchange: S.Literal("push", "pull", "both", "none"),
  }),
  roles: {
    node: {
      state: Copy,
      ordered: "ids break ties between equal version numbers",
      receives: { Mail: { version: Version } },
      requests: { Write: {}, Delete: {} },
    },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

type IsNewer = (one: Version | null, other: Version | null) => boolean;

const isNewer: IsNewer = (one, other) => {
  if (one === null || other === null) return one !== null;
  return one.number === other.number ? one.by > other.by : one.number > other.number;
};

/** Returns the replica with the newer version. */
const newer = (one: Copy, other: Copy, isLater: IsNewer = isNewer): Copy =>
  isLater(other.version, one.version) ? other : one;

type NodeContext = {
  readonly self: NodeId;
  readonly peers: readonly NodeId[];
  readonly parameters: { readonly mails: boolean };
};

/** A local write or deletion: creates the next version, and sends it by direct mail if enabled. */
const change = (
  { version }: Copy,
  isDeleted: boolean,
  { self, peers, parameters }: NodeContext,
) => {
  const next: Version = { number: 1 + (version?.number ?? 0), by: self, isDeleted };
  const mails = parameters.mails ? [to(peers, "Mail", { version: next })] : [];
  return become<Copy>({ version: next }, ...mails);
};

const node = rules.node({
  Write: cite("1", (node, _, context) => change(node, false, context)),
  Delete: cite("2", (node, _, context) =>
    node.version === null || node.version.isDeleted ? null : change(node, true, context),
  ),
  Mail: cite("1.2, direct mail", (node, { version }) => become(newer(node, { version }))),
});

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const versions = observe({ node: ({ version }) => version });
const running = observe({ node: ({ version }, { up }) => (up ? { version } : null) });

const same = (one: Version | null, other: Version | null): boolean =>
  one === null || other === null
    ? one === other
    : one.number === other.number && one.by === other.by;
const haveConverged = ({ node }: { readonly node: readonly (Copy | null)[] }): boolean => {
  const copies = node.filter((copy) => copy !== null);
  return copies.every(({ version }) => same(version, copies[0]!.version));
};

/** An anti-entropy exchange: push, pull or push-pull of the newer version between two nodes. */
const compare = (node: Copy, other: Copy, exchange: string, isLater: IsNewer = isNewer) => ({
  node: become<Copy>(exchange === "push" ? node : newer(node, other, isLater)),
  partners: [become<Copy>(exchange === "pull" ? other : newer(other, node, isLater))],
});

const successor = (id: NodeId, nodes: readonly NodeId[]): NodeId =>
  nodes[(nodes.indexOf(id) + 1) % nodes.length]!;

const three = { nodes: 3, mails: false } as const;
/** Writes and deletions are exempt from fairness, so counterexamples have no irrelevant updates. */
const changes = { limits: { Write: 2, Delete: 1 }, unfair: ["Write", "Delete"] } as const;

export default model({
  name: "gossip",
  source: "Demers et al. 1987",
  population: ({ nodes }) => ({ node: nodes }),
  initial: { node: () => [become({ version: null })] },
  rules: { node },
  joint: {
    Compare: {
      role: "node",
      with: "node",
      partners: 1,
      rule: cite("1.3, anti-entropy", (node, [other], _, { parameters: { exchange } }) =>
        exchange === "none" ? null : compare(node, other!, exchange),
      ),
    },
  },
  properties: {
    /** No replica reverts to an older version. */
    "never-goes-back": alwaysStep(versions, (before, after) =>
      before.node.every((old, at) => !isNewer(old, after.node[at] ?? null)),
    ),
    /** Eventual consistency: once writes stop, all live replicas converge. */
    converges: infinitelyOften(running, haveConverged),
    "deletes-everywhere": sometimes(versions, ({ node }) => node.every((peer) => peer?.isDeleted)),
    /** Two nodes write concurrently, so one of the two writes will be lost. */
    "writes-collide": sometimes(versions, ({ node: [one, other] }) =>
      Boolean(one && other && one.number === other.number && one.by !== other.by),
    ),
  },
  scenarios: {
    "push-and-pull": {
      parameters: { ...three, exchange: "both" },
      ...changes,
      expect: { verdict: "holds-within-bounds", states: 496 },
    },
    pull: {
      parameters: { ...three, exchange: "pull" },
      ...changes,
      expect: { verdict: "holds-within-bounds", states: 496 },
    },
    /** One node crashes, and the live nodes still converge. */
    "one-crashes": {
      parameters: { ...three, exchange: "push" },
      faults: { crash: 1 },
      ...changes,
      limits: { Write: 2, Delete: 0 },
      outOfReach: ["deletes-everywhere"],
      expect: { verdict: "holds-within-bounds", states: 324 },
    },
    /** Direct mail without anti-entropy, over a lossy network. */
    "direct-mail": {
      parameters: { nodes: 3, mails: true, exchange: "none" },
      lossy: true,
      ...changes,
      limits: { Write: 1, Delete: 1 },
      expect: { verdict: "violated", property: "converges", length: 1 },
    },
    "mail-and-comparison": {
      parameters: { nodes: 3, mails: true, exchange: "both" },
      lossy: true,
      ...changes,
      limits: { Write: 2, Delete: 0 },
      outOfReach: ["deletes-everywhere"],
      expect: { verdict: "holds-within-bounds", states: 525 },
    },
  },
  bugs: {
    /** Received versions are not compared, so delayed mail overwrites a newer version. */
    "takes-any-version": {
      breaks: "never-goes-back",
      in: "mail-and-comparison",
      length: 3,
      rules: { node: { Mail: (_, { version }) => become({ version }) } },
    },
    /** Each node pushes only to its ring successor, so one crash stops the propagation. */
    "tells-its-successor-only": {
      breaks: "converges",
      in: "one-crashes",
      length: 2,
      joint: {
        Compare: {
          rule: (node, [other], { partners }, { self, nodes }) =>
            partners[0] === successor(self, nodes.node) ? compare(node, other!, "push") : null,
        },
      },
    },
    /** Without a tie-break by writer id, concurrent versions with equal numbers never converge. */
    "compares-numbers-only": {
      breaks: "converges",
      in: "push-and-pull",
      length: 3,
      joint: {
        Compare: {
          rule: (node, [other], _, { parameters }) =>
            compare(
              node,
              other!,
              parameters.exchange,
              (one, last) => (one?.number ?? 0) > (last?.number ?? 0),
            ),
        },
      },
    },
  },
});
