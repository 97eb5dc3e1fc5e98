/**
 * The master election of Elasticsearch since version 7.0. A node joins at most one candidate per
 * term, and a candidate becomes master once it has joins from a majority, none of which has
 * accepted a newer cluster state. Terms and accepted states are durable, so no acknowledged change
 * is lost.
 *
 * Source    Elastic's formal models, `ZenWithTerms.tla` (2018). Rules cite its actions.
 * Network   may duplicate, reorder or lose any message; nodes crash and restart with their durable
 *           state.
 * Left out  Changes of the voting configuration, and COMMIT, which only affects that configuration.
 * Figures   The authors of the specification stopped TLC at depth 18, with more than 300 GB of
 *           states, for two terms, two values and three versions. `published-bounds` explores these
 *           bounds completely: 201,427 states, for a fixed set of voters that never restart.
 */
import { match } from "ts-pattern";
import {
  add,
  always,
  become,
  cite,
  empty,
  int,
  lastTerm,
  list,
  NodeId,
  Schema as S,
  sometimes,
  vocabulary,
  within,
} from "../language/protocol.ts";

const Term = int(0, "terms");
const Version = int(0, 9);
const Change = S.Struct({ term: Term, value: int(1, "values") });
/** A cluster state, as the list of all changes that led to it. Its version is the list's length. */
const State = list(Change, 9);
type State = typeof State.Type;

const Node = S.Struct({
  /** After a restart the phase is `started`, in which a node ignores joins for its current term. */
  phase: S.Literal("started", "joined", "master"),
  term: Term,
  /** The newest cluster state that this node has accepted from a master. */
  accepted: State,
  /** The nodes that have joined (voted for) this candidate in its current term. */
  joins: S.ReadonlySet(NodeId),
  /** The last cluster state that this node published as master. */
  published: State,
  /** The nodes that have acknowledged the last published cluster state. */
  acks: S.ReadonlySet(NodeId),
});

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ nodes: int(2, 5), terms: int(1, 9), values: int(1, 2) }),
  history: S.Struct({ committed: S.ReadonlySet(State) }),
  roles: {
    node: {
      state: Node,
      durable: ["term", "accepted"],
      receives: {
        Join: { term: Term, accepted: S.Struct({ term: Term, version: Version }) },
        Publish: { state: State },
        Ack: { term: Term, version: Version },
      },
      timers: { StartJoin: { candidate: NodeId, term: Term } },
      requests: { Change: { value: int(1, "values") } },
    },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

interface Stamp {
  readonly term: number;
  readonly version: number;
}
const stampOf = (state: State): Stamp => ({ term: lastTerm(state), version: state.length });
const isNewer = (one: Stamp, other: Stamp): boolean =>
  one.term > other.term || (one.term === other.term && one.version > other.version);

const idle = { joins: empty, published: [], acks: empty } as const;

const node = rules.node({
  /** A candidate may request a join at any time. Joining oneself needs no message. */
  StartJoin: cite("HandleStartJoin", (node, { candidate, term }, { self }) => {
    if (term <= node.term) return null;
    const joined = { ...node, ...idle, phase: "joined", term } as const;
    return candidate === self
      ? become({ ...joined, joins: new Set([self]) })
      : become(joined, to([candidate], "Join", { term, accepted: stampOf(node.accepted) }));
  }),
  Join: cite("HandleJoinRequest", (node, { from, term, accepted }, { everyone, quorum }) => {
    if (node.phase !== "joined" || term !== node.term || isNewer(accepted, stampOf(node.accepted)))
      return null;
    const joins = add(node.joins, from);
    return quorum(joins, everyone)
      ? become({ ...node, ...idle, phase: "master", published: node.accepted })
      : become({ ...node, joins });
  }),
  /** A master publishes the next cluster state only after it has accepted its previous one. */
  Change: cite("ClientRequest", (node, { value }, { everyone }) => {
    if (node.phase !== "master" || node.published.length !== node.accepted.length) return null;
    const published = [...node.accepted, { term: node.term, value }];
    const next = { ...node, published, acks: empty };
    return become(next, to(everyone, "Publish", { state: published }));
  }),
  Publish: cite("HandlePublishRequest", (node, { from, state }, { self }) => {
    const stamp = stampOf(state);
    if (stamp.term !== node.term || !isNewer(stamp, stampOf(node.accepted))) return null;
    const next = { ...node, accepted: state };
    return from === self
      ? become({ ...next, acks: add(node.acks, self) })
      : become(next, to(from, "Ack", stamp));
  }),
  /** Counts an acknowledgement. A change is committed once a majority has accepted it. */
  Ack: cite("HandlePublishResponse", (node, { from, term, version }) =>
    node.phase === "master" && term === node.term && version === node.published.length
      ? become({ ...node, acks: add(node.acks, from) })
      : null,
  ),
});

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const masters = observe({
  node: ({ phase, term, published }) => (phase === "master" ? { term, published } : null),
  history: ({ committed }) => [...committed],
});
const versions = observe({
  node: ({ term, published }) => ({ term, version: published.length }),
});
const accepted = observe({ node: ({ accepted }) => accepted });

const descends = (state: State, from: State): boolean =>
  from.every(({ term, value }, at) => state[at]?.term === term && state[at].value === value);

// ── Scenarios and bugs ──────────────────────────────────────────────────────────────────────────

const holds = (states: number) => ({ verdict: "holds-within-bounds", states }) as const;
const three = { network: "set", symmetric: true, limits: { Change: 2 } } as const;

export default model({
  name: "zen-terms",
  source: "Elastic 2018",
  population: ({ nodes }) => ({ node: nodes }),
  initial: { node: () => [become({ ...idle, phase: "started", term: 0, accepted: [] })] },
  rules: { node },
  obsolete: {
    node: {
      Join: (node, { term }) => term < node.term,
      Publish: (node, { state }) =>
        lastTerm(state) < node.term || !isNewer(stampOf(state), stampOf(node.accepted)),
      Ack: ({ phase, term, published }, ack) =>
        ack.term < term ||
        (ack.term === term &&
          match(phase)
            .with("started", () => true)
            .with("joined", () => false)
            .with("master", () => ack.version < published.length)
            .exhaustive()),
    },
  },
  history: {
    initial: { committed: empty },
    record: {
      node: ({ committed }, _, { before, after, everyone, quorum }) => ({
        committed:
          quorum(after.acks, everyone) && !quorum(before.acks, everyone)
            ? add(committed, after.published)
            : committed,
      }),
    },
  },
  properties: {
    /** No term has two masters. */
    "one-master-per-term": always(masters, ({ node }) => {
      const terms = node.flatMap((master) => (master === null ? [] : [master.term]));
      return new Set(terms).size === terms.length;
    }),
    /** A master's cluster state extends every state committed in an earlier term. */
    "has-what-is-committed": always(masters, ({ node, history }) =>
      history.every((state) =>
        node.every(
          (master) =>
            master === null || master.term <= lastTerm(state) || descends(master.published, state),
        ),
      ),
    ),
    /** Of any two committed cluster states, one extends the other. */
    "one-history": always(masters, ({ history }) =>
      history.every((first) =>
        history.every((other) => descends(first, other) || descends(other, first)),
      ),
    ),
    /** Accepted cluster states with the same term and version are equal. */
    "one-state-per-version": always(accepted, ({ node }) =>
      node.every((first) =>
        node.every((other) => {
          const areOfOneVersion =
            first.length === other.length && lastTerm(first) === lastTerm(other);
          return !areOfOneVersion || descends(first, other);
        }),
      ),
    ),
    commits: sometimes(masters, ({ history }) => history.length > 0),
    "commits-twice": sometimes(masters, ({ history }) => history.length > 1),
  },
  scenarios: {
    "two-terms": { ...three, parameters: { nodes: 3, terms: 2, values: 1 }, expect: holds(13_082) },
    /** The bounds that Elastic used with TLC: two versions in term 1, and three in term 2. */
    "published-bounds": {
      network: "set",
      symmetric: true,
      nightly: true,
      parameters: { nodes: 3, terms: 2, values: 2 },
      within: within(versions, ({ node }) =>
        node.every(({ term, version }) => version <= term + 1),
      ),
      expect: holds(201_427),
    },
    /** A restarted master keeps its term, but has forgotten which cluster state it published. */
    restarts: {
      ...three,
      parameters: { nodes: 3, terms: 1, values: 2 },
      faults: { crash: 1, restart: 1 },
      expect: holds(12_848),
    },
  },
  bugs: {
    /**
     * A candidate counts joins from nodes that have accepted a newer cluster state. Versions before
     * 7.0 did not check for newer states that were still uncommitted.
     */
    "counts-joins-of-newer-nodes": {
      breaks: "has-what-is-committed",
      in: "two-terms",
      length: 10,
      rules: {
        node: {
          Join: (one, event, member) =>
            node.Join(one, { ...event, accepted: { term: 0, version: 0 } }, member),
        },
      },
    },
    /** A master restarts, and delayed joins make it master of the same term again. */
    "counts-joins-after-a-restart": {
      breaks: "one-state-per-version",
      in: "restarts",
      length: 12,
      rules: {
        node: {
          Join: (one, event, member) =>
            node.Join(one.phase === "started" ? { ...one, phase: "joined" } : one, event, member),
        },
      },
      obsolete: { node: {} },
    },
    "forgets-its-term": {
      breaks: "one-master-per-term",
      in: "restarts",
      length: 8,
      durable: { node: ["accepted"] },
      obsolete: { node: undefined },
    },
  },
});
