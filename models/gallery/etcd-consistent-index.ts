/**
 * The consistent index of etcd: the database stores the index of the last applied log entry, and
 * after a crash a member replays the entries that follow it. In etcd 3.5 the index could reach the
 * disk before the entry did, so the entry was skipped.
 *
 * Source    etcd, "v3.5 data inconsistency postmortem" (2022), and etcd #13766.
 * Network   none. A member crashes and restarts from its database.
 * Left out  Replication: the log is complete on every member, and survives crashes.
 */
import {
  always,
  become,
  cite,
  int,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";

const Entries = int(0, "entries");
const Database = S.Struct({
  /** The consistent index: the last log entry that the database records as applied. */
  index: Entries,
  /** The number of log entries actually applied to the database. */
  applied: Entries,
});

const { model, observe, rules } = vocabulary({
  parameters: S.Struct({ entries: int(1, 9) }),
  roles: {
    member: {
      state: S.Struct({ isApplying: S.Boolean, memory: Database, disk: Database }),
      durable: ["disk"],
      timers: { WriteToDisk: {} },
      requests: { BeginEntry: {}, EndEntry: {} },
    },
  },
});

const member = rules.member({
  BeginEntry: cite("root cause, step 1", ({ isApplying, memory, disk }, _, { parameters }) =>
    isApplying || memory.index === parameters.entries
      ? null
      : become({ isApplying: true, memory: { ...memory, index: memory.index + 1 }, disk }),
  ),
  EndEntry: cite("root cause, step 3", ({ isApplying, memory, disk }) =>
    isApplying
      ? become({ isApplying: false, memory: { ...memory, applied: memory.applied + 1 }, disk })
      : null,
  ),
  /** The periodic commit to disk. Blocked while applying an entry holds the database lock. */
  WriteToDisk: cite("root cause, step 2", (node) =>
    node.isApplying ? null : become({ ...node, disk: node.memory }),
  ),
  Restart: cite("trigger", ({ disk }) => become({ isApplying: false, memory: disk, disk })),
});

const databases = observe({
  member: ({ isApplying, memory }, { up }) => ({ isIdle: up && !isApplying, ...memory }),
});

export default model({
  name: "etcd-consistent-index",
  source: "etcd #13766",
  population: () => ({ member: 1 }),
  initial: {
    member: () => {
      const none = { index: 0, applied: 0 };
      return [become({ isApplying: false, memory: none, disk: none })];
    },
  },
  rules: { member },
  properties: {
    /** No log entry is skipped: the database contains every entry up to its consistent index. */
    "skips-nothing": always(databases, ({ member }) =>
      member.every(({ isIdle, index, applied }) => !isIdle || index === applied),
    ),
    "applies-all": sometimes(databases, ({ member }) =>
      member.every(({ isIdle, applied }) => isIdle && applied === 2),
    ),
  },
  scenarios: {
    "crashes-once": {
      parameters: { entries: 2 },
      faults: { crash: 1, restart: 1 },
      expect: { verdict: "holds-within-bounds", states: 27 },
    },
  },
  bugs: {
    "commits-without-the-lock": {
      breaks: "skips-nothing",
      in: "crashes-once",
      length: 4,
      rules: {
        member: {
          WriteToDisk: (node) => become({ ...node, disk: node.memory }),
        },
      },
    },
  },
});
