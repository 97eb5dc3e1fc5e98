/**
 * The leader election of Raft, as the package liferaft runs it when it handles one packet at a time.
 *
 * Source    index.js of @markwylde/liferaft 1.4.0
 * Network   delivers each message at most once, in any order.
 * Left out  Log entries, crashes, all heartbeats but a leader's first, and error packets.
 */
import { always, become, int, NodeId, Schema as S, sometimes, vocabulary } from "strategos/model";

const Server = S.Struct({
  phase: S.Literal("follower", "candidate", "leader"),
  term: int(0, "terms"),
  votedFor: S.NullOr(NodeId),
  /** Liferaft counts its votes, and does not remember the voters. */
  granted: int(0, 2),
});
type Server = typeof Server.Type;

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ terms: int(1, 3) }),
  roles: {
    server: {
      state: Server,
      receives: {
        Vote: { term: int(1, "terms") },
        Voted: { term: int(1, "terms"), granted: S.Boolean, leads: S.Boolean },
        Append: { term: int(1, "terms") },
      },
      timers: { Timeout: {} },
    },
  },
});

/** A server that sees a later term follows in it, and has not voted there yet. */
const inTerm = (node: Server, term: number): Server =>
  term > node.term ? { phase: "follower", term, votedFor: null, granted: 0 } : node;

const server = rules.server({
  Timeout: (node, _, { self, peers, parameters }) => {
    if (node.phase === "leader" || node.term === parameters.terms) return null;
    const term = node.term + 1;
    const candidate = { phase: "candidate", term, votedFor: self, granted: 1 } as const;
    return become(candidate, to(peers, "Vote", { term }));
  },
  Vote: (before, { from, term }) => {
    if (term < before.term) return null;
    const node = inTerm(before, term);
    const votedFor = node.votedFor ?? from;
    const answer = { term, granted: votedFor === from, leads: node.phase === "leader" };
    return become({ ...node, votedFor }, to(from, "Voted", answer));
  },
  Voted: (node, { term, granted, leads }, { peers }) => {
    if (term !== node.term) return null;
    if (leads) return become({ ...node, phase: "follower" });
    if (node.phase !== "candidate" || !granted) return null;
    // With its own vote, one more is a majority of three.
    return become({ ...node, phase: "leader", granted: 2 }, to(peers, "Append", { term }));
  },
  Append: (node, { term }) =>
    term < node.term ? null : become({ ...inTerm(node, term), phase: "follower" }),
});

const leaders = observe({ server: ({ phase, term }) => (phase === "leader" ? term : 0) });

export default model({
  name: "election",
  source: "liferaft 1.4.0",
  population: () => ({ server: 3 }),
  initial: { server: () => [become({ phase: "follower", term: 0, votedFor: null, granted: 0 })] },
  rules: { server },
  properties: {
    "one-leader-in-a-term": always(leaders, ({ server }) =>
      server.every((term, at) => term === 0 || server.indexOf(term) === at),
    ),
    elects: sometimes(leaders, ({ server }) => server.some((term) => term > 0)),
  },
  scenarios: {
    "one-term": { parameters: { terms: 1 } },
    "two-terms": { parameters: { terms: 2 }, limits: { Timeout: 2 } },
  },
});
