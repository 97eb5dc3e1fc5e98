/** Raft's safety invariants, and the history variables that they read. */
import {
  add,
  int,
  type LogEntry,
  NodeId,
  logsAgree,
  Schema as S,
  termAt,
} from "../../language/protocol.ts";

const Term = int(0, 9);

const Committed = S.Struct({ index: int(0, 9), term: Term, committedIn: Term });

/**
 * History variables of Raft: all elections and committed entries. `committedIn` is the term of the
 * first leader to commit the entry.
 */
export const History = S.Struct({
  elected: S.ReadonlySet(S.Struct({ term: Term, leader: NodeId })),
  committed: S.ReadonlySet(Committed),
});
type History = typeof History.Type;

/** The fields of a Raft server that the safety invariants read. */
interface Server {
  readonly phase: string;
  readonly term: number;
  readonly log: readonly LogEntry[];
  readonly commit: number;
}

interface Change {
  readonly self: NodeId;
  readonly before: Server;
  readonly after: Server;
}

/**
 * Records in the history variables any leader that a step elects and any entries that it commits.
 */
export const recorded = (history: History, { self, before, after }: Change): History => {
  const { elected, committed } = history;
  const isKnown = (index: number, term: number): boolean =>
    [...committed].some((entry) => entry.index === index && entry.term === term);
  const isElected =
    after.phase === "leader" && (before.phase !== "leader" || before.term < after.term);
  const fresh = after.log
    .map((_, at) => ({ index: at + 1, term: termAt(after.log, at + 1), committedIn: after.term }))
    .slice(before.commit, after.phase === "leader" ? after.commit : 0)
    .filter(({ index, term }) => !isKnown(index, term));
  if (!isElected && fresh.length === 0) return history;
  return {
    elected: isElected ? add(elected, { term: after.term, leader: self }) : elected,
    committed: new Set([...committed, ...fresh]),
  };
};

/** Leader Completeness: whether every leader has all entries committed in earlier terms. */
export const areComplete = (
  leaders: readonly (Pick<Server, "term" | "log"> | null)[],
  committed: readonly (typeof Committed.Type)[],
): boolean =>
  leaders.every((leader) =>
    committed.every(
      ({ index, term, committedIn }) =>
        leader === null || leader.term <= committedIn || termAt(leader.log, index) === term,
    ),
  );

/** State Machine Safety: whether each index has one committed entry, and all applied logs agree. */
export const isStateMachineSafe = (
  applied: readonly Server["log"][],
  committed: readonly (typeof Committed.Type)[],
): boolean =>
  isDistinct(committed.map(({ index }) => index)) &&
  applied.every((first) => applied.every((other) => logsAgree(first, other)));

export const isDistinct = (numbers: readonly number[]): boolean =>
  new Set(numbers).size === numbers.length;
