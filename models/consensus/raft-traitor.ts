/**
 * Raft tolerates no traitor: one server that votes twice gives a term two leaders. A fourth server
 * prevents that, but followers still believe any server that claims to lead, and apply whatever it
 * calls committed.
 *
 * Source    Ongaro & Ousterhout, "In Search of an Understandable Consensus Algorithm", extended
 *           version (2014), which assumes that servers do not lie; the rules are those of `raft`.
 * Network   may lose, duplicate and reorder messages. A traitor sends any message in its own name.
 * Left out  Crashes, and greater terms or longer logs than the parameters allow. Commands: an
 *           entry is represented by its term, so the traitor's two entries differ in their terms,
 *           where a real one would send two commands of one term.
 * Claims    Articles say that Raft does not tolerate lying nodes. That is true.
 */
import { cite, type Context, int, list, type Model, Schema as S } from "../language/protocol.ts";
import raft from "./raft.ts";
import { holds } from "./shared/expected.ts";

const Parameters = S.Struct({
  servers: int(3, 5),
  traitors: int(0, 1),
  /** The greatest term. */
  terms: int(1, 2),
  /** The greatest length of a log. */
  entries: int(0, 1),
  /** Whether followers learn the commit index. */
  told: S.Boolean,
});

// A traitor tries every value of a message's fields, so these are narrower than those of `raft`.
const term = int(1, "terms");
const TermOrNone = int(0, "terms");
const Index = int(0, "entries");
const receives = {
  RequestVote: { term, lastIndex: Index, lastTerm: TermOrNone },
  Vote: { term },
  AppendEntries: {
    prevIndex: Index,
    prevTerm: TermOrNone,
    term,
    entries: list(term, "entries"),
    commit: Index,
  },
  Appended: { term, index: Index },
  Refused: { term, index: Index },
};

const server = raft.rules["server"]!;

/** Raft's rule, within the parameters. Limits cannot bound the terms and logs that lies bring. */
const bounded = (tag: string) =>
  cite(server[tag]!.section!, (node: object, event: object, context: Context) => {
    const { terms, entries } = context.parameters as typeof Parameters.Type;
    const outcome = server[tag]!(node, event, context);
    const next = outcome?.state as { term: number; log: readonly number[] } | undefined;
    return next !== undefined && next.term <= terms && next.log.length <= entries ? outcome : null;
  });

const raftWith = (servers: number, traitors: number, terms: number, entries: number) =>
  ({ parameters: { servers, traitors, terms, entries }, network: "set", symmetric: true }) as const;
const twoCandidates = { ElectionTimeout: 2, Command: 0, Replicate: 0, Heartbeat: 0 };

const withTraitor: Model = {
  ...raft,
  name: "raft-traitor",
  vocabulary: {
    ...raft.vocabulary,
    parameters: Parameters,
    roles: { server: { ...raft.vocabulary.roles["server"]!, receives } },
  },
  traitors: "traitors",
  rules: {
    server: {
      ...server,
      ElectionTimeout: bounded("ElectionTimeout"),
      Command: bounded("Command"),
      AppendEntries: bounded("AppendEntries"),
    },
  },
  properties: {
    /** At most one loyal server is ever elected in a term. */
    "election-safety": raft.properties["election-safety"]!,
    /** No two loyal servers ever apply different entries at the same index. */
    "state-machine-safety": raft.properties["state-machine-safety"]!,
    elects: raft.properties["elects"]!,
  },
  scenarios: {
    /** The traitor votes for both candidates. */
    "one-of-three": {
      ...raftWith(3, 1, 1, 0),
      limits: twoCandidates,
      expect: { verdict: "violated", property: "election-safety", length: 4 },
    },
    /** Two majorities of four share a loyal server, which votes only once. */
    "votes-among-four": { ...raftWith(4, 1, 1, 0), limits: twoCandidates, expect: holds(88) },
    /** The traitor poses as the leader, and tells two followers different entries. */
    "one-of-four": {
      ...raftWith(4, 1, 2, 1),
      limits: { ...twoCandidates, ElectionTimeout: 0 },
      outOfReach: ["elects"],
      expect: { verdict: "violated", property: "state-machine-safety", length: 2 },
    },
    "all-loyal": {
      ...raftWith(3, 0, 2, 1),
      limits: { ElectionTimeout: 2, Command: 1, Replicate: 1, Heartbeat: 1 },
      expect: holds(924),
    },
  },
  bugs: {},
};

export default withTraitor;
