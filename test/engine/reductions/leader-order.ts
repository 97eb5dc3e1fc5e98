/**
 * Raft with ballots of a term and a leader, as in openraft. It ignores stale messages, which makes
 * most of them dead, and it has too few local steps for deferring to pay.
 */
import {
  add,
  always,
  become,
  empty,
  int,
  list,
  NodeId,
  Schema as S,
  sometimes,
  vocabulary,
} from "../../../models/language/protocol.ts";

const Ballot = S.Struct({ term: int(0, "terms"), node: int(0, "nodes") });
type Ballot = typeof Ballot.Type;
const Log = list(Ballot, "entries");
const compare = (a: Ballot, b: Ballot) => a.term - b.term || a.node - b.node;
const zero: Ballot = { term: 0, node: 0 };
const last = (log: readonly Ballot[]) => log.at(-1) ?? zero;

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ nodes: int(2, 5), terms: int(1, 5), entries: int(1, 4) }),
  roles: {
    node: {
      state: S.Struct({
        vote: Ballot,
        log: Log,
        role: S.Literal("follower", "candidate", "leader"),
        from: S.ReadonlySet(NodeId),
      }),
      receives: {
        RequestVote: { vote: Ballot, last: Ballot, length: int(0, "entries") },
        Granted: { vote: Ballot },
        Append: { vote: Ballot, log: Log },
        Stored: { vote: Ballot, length: int(0, "entries") },
      },
      timers: { Election: {} },
      requests: { Write: {} },
    },
  },
  history: S.Struct({ committed: Log, lost: S.Boolean }),
});

const node = rules.node({
  Election: (node, _, { self, nodes, peers, parameters }) => {
    const vote = { term: node.vote.term + 1, node: nodes.node.indexOf(self) + 1 };
    if (vote.term > parameters.terms) return null;
    return become(
      { ...node, vote, role: "candidate", from: new Set([self]) },
      to(peers, "RequestVote", { vote, last: last(node.log), length: node.log.length }),
    );
  },
  RequestVote: (node, { from, vote, last: theirs, length }) => {
    if (compare(vote, node.vote) <= 0) return become(node);
    const order = compare(theirs, last(node.log)) || length - node.log.length;
    if (order < 0) return become(node);
    return become({ ...node, vote, role: "follower", from: empty }, to(from, "Granted", { vote }));
  },
  Granted: (node, { from, vote }, { nodes, quorum }) => {
    if (node.role !== "candidate" || compare(vote, node.vote) !== 0) return become(node);
    const votes = add(node.from, from);
    return quorum(votes, nodes.node)
      ? become({ ...node, role: "leader", from: empty })
      : become({ ...node, from: votes });
  },
  Write: (node, _, { peers, self, parameters }) => {
    if (node.role !== "leader" || node.log.length === parameters.entries) return null;
    const log = [...node.log, node.vote];
    return become(
      { ...node, log, from: new Set([self]) },
      to(peers, "Append", { vote: node.vote, log }),
    );
  },
  Append: (node, { from, vote, log }) => {
    if (compare(vote, node.vote) < 0) return become(node);
    // A late message of the same leader takes nothing away.
    const older = log.every(
      (entry, at) => node.log[at] !== undefined && compare(entry, node.log[at]) === 0,
    );
    return become(
      { vote, log: older ? node.log : log, role: "follower", from: empty },
      to(from, "Stored", { vote, length: log.length }),
    );
  },
  Stored: (node, { from, vote, length }) => {
    if (node.role !== "leader" || compare(vote, node.vote) !== 0 || length < node.log.length)
      return become(node);
    return become({ ...node, from: add(node.from, from) });
  },
});

const seen = observe({
  node: ({ role, log }) => ({ role, length: log.length }),
  history: ({ committed, lost }) => ({ lost, length: committed.length }),
});
export default model({
  name: "leader-order",
  source: "databendlabs/openraft, issue 1722",
  population: ({ nodes }) => ({ node: nodes }),
  initial: { node: () => [become({ vote: zero, log: [], role: "follower", from: empty })] },
  history: {
    initial: { committed: [], lost: false },
    record: {
      node: {
        // With three nodes the first answer makes a majority.
        Stored: (history, _, { before, after }) => {
          if (after.from.size === before.from.size) return history;
          const [short, long] = [history.committed, after.log].toSorted(
            (a, b) => a.length - b.length,
          );
          const kept = short!.every((entry, at) => compare(entry, long![at]!) === 0);
          return { committed: long!, lost: history.lost || !kept };
        },
      },
    },
  },
  rules: { node },
  properties: {
    "nothing-lost": always(seen, ({ history }) => !history.lost),
    "two-leaders": sometimes(
      seen,
      ({ node }) => node.filter(({ role }) => role === "leader").length === 2,
    ),
    commits: sometimes(seen, ({ history }) => history.length > 0),
  },
  scenarios: {
    three: { parameters: { nodes: 3, terms: 2, entries: 2 }, limits: { Election: 3, Write: 3 } },
  },
});
