/**
 * Log replication in CCF: the leader sends a follower the entries after some index, and backs up if
 * the follower replies with a NACK. A stale NACK makes the leader resend old entries. If the
 * follower then truncates its log after them, it loses committed entries.
 *
 * Source    CCF #5991, "Rollback safety despite stale NACKs" (2024).
 * Network   delivers every message once, in any order. A stale NACK, sent when the follower's log
 *           was empty, is initially in flight.
 * Left out  Elections, and all other followers: the two servers form a majority.
 */
import {
  alwaysStep,
  become,
  cite,
  commonLength,
  int,
  list,
  type NodeId,
  Schema as S,
  sometimes,
  termAt,
  vocabulary,
} from "../language/protocol.ts";

const LAST = 2;
const Index = int(0, LAST);
const Term = int(0, 2);
/** A log, with each entry represented by its term. */
const Log = list(Term, LAST);

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({}),
  roles: {
    leader: {
      state: S.Struct({ log: Log, committed: Index }),
      receives: { Appended: { length: Index }, Refused: { length: Index } },
    },
    follower: {
      state: S.Struct({ log: Log }),
      /** AppendEntries: `after` and `term` are Raft's prevLogIndex and prevLogTerm. */
      receives: { Append: { after: Index, term: Term, entries: Log } },
    },
  },
});

/** The AppendEntries message for the single entry that follows index `after`. */
const next = (log: readonly number[], after: number) => ({
  after,
  term: termAt(log, after),
  entries: log.slice(after, after + 1),
});

const leader = rules.leader({
  Appended: cite("step 1", ({ log, committed }, { from, length }) =>
    become(
      { log, committed: Math.max(committed, length) },
      ...(length < log.length ? [to(from, "Append", next(log, length))] : []),
    ),
  ),
  Refused: cite("step 2", (node, { from, length }) =>
    become(node, to(from, "Append", next(node.log, length))),
  ),
});

type Append = { after: number; term: number; entries: readonly number[] };

const hasAll = (log: readonly number[], { after, entries }: Append): boolean =>
  entries.every((entry, at) => entry === log[after + at]);

const replaceEnd = (log: readonly number[], { after, entries }: Append): readonly number[] => [
  ...log.slice(0, after),
  ...entries,
];

/**
 * Replies with a NACK if the logs differ before the new entries; otherwise adopts the log `next`.
 */
const reply = (
  log: readonly number[],
  { from, after, term, entries }: Append & { from: NodeId },
  next: readonly number[],
) =>
  termAt(log, after) === term
    ? become({ log: next }, to(from, "Appended", { length: after + entries.length }))
    : become({ log }, to(from, "Refused", { length: Math.min(log.length, after - 1) }));

const follower = rules.follower({
  Append: cite("step 4", ({ log }, message) =>
    reply(log, message, hasAll(log, message) ? log : replaceEnd(log, message)),
  ),
});

const logs = observe({
  leader: ({ log, committed }) => log.slice(0, committed),
  follower: ({ log }) => log,
});

export default model({
  name: "ccf-rollback",
  source: "CCF #5991",
  population: () => ({ leader: 1, follower: 1 }),
  initial: {
    leader: ({ nodes }) => {
      const log = [2, 2];
      return [become({ log, committed: 0 }, to(nodes.follower, "Append", next(log, LAST)))];
    },
    follower: ({ nodes }) =>
      [[], [1, 1], [2, 2]].map((log) =>
        become({ log }, to(nodes.leader, "Refused", { length: 0 })),
      ),
  },
  rules: { leader, follower },
  properties: {
    /** The follower never truncates an entry that the leader has committed. */
    "keeps-what-is-committed": alwaysStep(
      logs,
      ({ leader: [committed] }, { follower: [log] }) =>
        commonLength(committed!, log!) === committed!.length,
    ),
    "commits-all": sometimes(logs, ({ leader: [committed] }) => committed!.length === LAST),
  },
  scenarios: {
    "an-old-refusal": {
      parameters: {},
      expect: { verdict: "holds-within-bounds", states: 48 },
    },
  },
  bugs: {
    "drops-the-end-of-its-log": {
      breaks: "keeps-what-is-committed",
      in: "an-old-refusal",
      length: 4,
      rules: {
        follower: {
          Append: ({ log }, message) => reply(log, message, replaceEnd(log, message)),
        },
      },
    },
  },
});
