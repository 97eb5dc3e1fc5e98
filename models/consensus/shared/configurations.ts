/** The state, joint steps and invariants of Raft models whose logs hold configurations. */
import {
  become,
  cite,
  type Context,
  empty,
  int,
  type Joint,
  lastTerm,
  list,
  NodeId,
  Schema as S,
  termAt,
  type Together,
  vocabulary,
} from "../../language/protocol.ts";
import { commit, copy, elect, isElectable } from "./atomic.ts";
import { History, recorded } from "./raft-invariants.ts";

export const Members = S.ReadonlySet(NodeId);
const Entry = S.Struct({
  term: int(1, 9),
  /**
   * The configuration that this entry introduces: one set of members or, in joint consensus, the
   * old and the new set, each of which needs a majority. `null` if the entry is a command.
   */
  groups: S.NullOr(list(Members, 2)),
});
export const Server = S.Struct({
  phase: S.Literal("follower", "leader"),
  term: int(0, 9),
  log: list(Entry, 9),
  commit: int(0, 9),
});
export type Server = typeof Server.Type;

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

type Groups = readonly ReadonlySet<NodeId>[];

/** A server uses the last configuration in its log, committed or not. */
export const groupsOf = ({ log }: Server): Groups =>
  log.findLast(({ groups }) => groups !== null)?.groups ?? [];

export const append = (node: Server, groups: Groups | null) =>
  become({ ...node, log: [...node.log, { term: node.term, groups }] });

/** Whether the server is a leader whose latest configuration is committed. */
export const isConfigCommitted = ({ phase, log, commit }: Server): boolean =>
  phase === "leader" && log.slice(commit).every(({ groups }) => groups === null);

/** Whether a leader has committed an entry of its own term. */
export const hasCommitted = ({ phase, term, log, commit }: Server): boolean =>
  phase === "leader" && termAt(log, commit) === term;

/** Whether all other servers in a step are in the leader's or candidate's configuration. */
const areMembers = (node: Server, { partners }: Together): boolean =>
  partners.every((id) => groupsOf(node).some((group) => group.has(id)));

/**
 * Whether the servers in a step are a majority of each member set. Non-members do not count.
 */
const areQuorum = (node: Server, together: Together, { self, quorum }: Context): boolean =>
  areMembers(node, together) &&
  groupsOf(node).every((group) => quorum([self, ...together.partners], group));

type Step = Joint<"server", "server", Server, Server>;

export const joint: Readonly<Record<"Elect" | "Copy" | "Commit", Step>> = {
  Elect: {
    role: "server",
    with: "server",
    rule: cite("3.4 and 4.1", (node, voters, together, context) =>
      areQuorum(node, together, context) && isElectable(node, voters) ? elect(node, voters) : null,
    ),
  },
  Copy: {
    role: "server",
    with: "server",
    partners: 1,
    when: ({ phase }) => phase === "leader",
    rule: cite("3.5", (node, others, together) =>
      areMembers(node, together) ? copy(node, others) : null,
    ),
  },
  Commit: {
    role: "server",
    with: "server",
    when: ({ phase, term, log }) => phase === "leader" && lastTerm(log) === term,
    rule: cite("3.6.2 and 4.1", (node, holders, together, context) =>
      areQuorum(node, together, context) ? commit(node, holders) : null,
    ),
  },
};

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

export const history = {
  initial: { elected: empty, committed: empty },
  record: {
    server: (past: typeof History.Type, _: object, change: Parameters<typeof recorded>[1]) =>
      recorded(past, change),
  },
};

const { observe } = vocabulary({
  parameters: S.Struct({}),
  history: History,
  roles: { server: { state: Server } },
});

export const elected = observe({
  history: (history) => [...history.elected].map(({ term }) => term),
});
export const leading = observe({
  server: ({ phase, term, log }) =>
    phase === "leader" ? { term, log: log.map((entry) => entry.term) } : null,
  history: ({ committed }) => [...committed],
});
