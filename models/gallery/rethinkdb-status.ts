/**
 * Table replicas in RethinkDB: an Active message adds a server to the table's Raft cluster, and an
 * Inactive message removes it and erases its log. RethinkDB applied an Active message that was
 * older than the last Inactive one, so the server rejoined under its old id without its log.
 *
 * Source    rethinkdb #5289, "Possible write loss during cluster reconfiguration" (2016).
 * Network   may duplicate and reorder messages.
 * Left out  The other Raft members, and the elections and commits that involve a member without its
 *           log.
 */
import {
  add,
  always,
  become,
  cite,
  empty,
  int,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";

const Time = int(0, "changes");

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ changes: int(1, 5) }),
  history: S.Struct({ written: S.ReadonlySet(Time) }),
  roles: {
    table: { state: S.Struct({ time: Time }), requests: { Add: {}, Remove: {} } },
    replica: {
      state: S.Struct({
        /** The timestamp of the last membership message that this replica applied. */
        time: Time,
        /**
         * The replica's Raft member id, which is the time at which it was added; 0 if not a member.
         */
        member: Time,
        hasLog: S.Boolean,
      }),
      receives: { Active: { time: Time }, Inactive: { time: Time } },
      requests: { Write: {} },
    },
  },
});

const table = rules.table({
  Add: cite("description", ({ time }, _, { nodes, parameters }) =>
    time % 2 === 0 && time < parameters.changes
      ? become({ time: time + 1 }, to(nodes.replica, "Active", { time: time + 1 }))
      : null,
  ),
  Remove: cite("description", ({ time }, _, { nodes, parameters }) =>
    time % 2 === 1 && time < parameters.changes
      ? become({ time: time + 1 }, to(nodes.replica, "Inactive", { time: time + 1 }))
      : null,
  ),
});

const replica = rules.replica({
  Active: cite("where things went wrong", (node, { time }) =>
    time > node.time ? become({ time, member: time, hasLog: false }) : null,
  ),
  Inactive: cite("where things went wrong", (node, { time }) =>
    time > node.time ? become({ time, member: 0, hasLog: false }) : null,
  ),
  Write: cite("description", (node) =>
    node.member > 0 && !node.hasLog ? become({ ...node, hasLog: true }) : null,
  ),
});

const members = observe({
  replica: ({ member, hasLog }) => ({ member, hasLog }),
  history: ({ written }) => [...written],
});

export default model({
  name: "rethinkdb-status",
  source: "rethinkdb #5289",
  population: () => ({ table: 1, replica: 1 }),
  initial: {
    table: () => [become({ time: 0 })],
    replica: () => [become({ time: 0, member: 0, hasLog: false })],
  },
  rules: { table, replica },
  history: {
    initial: { written: empty },
    record: {
      replica: { Write: ({ written }, _, { after }) => ({ written: add(written, after.member) }) },
    },
  },
  properties: {
    /** A Raft member never rejoins under its old id after losing its log. */
    "keeps-its-log": always(members, ({ replica, history }) =>
      replica.every(({ member, hasLog }) => hasLog || !history.includes(member)),
    ),
    "joins-again": sometimes(members, ({ replica }) => replica.some(({ member }) => member === 3)),
  },
  scenarios: {
    "added-twice": {
      parameters: { changes: 3 },
      network: "set",
      expect: { verdict: "holds-within-bounds", states: 18 },
    },
  },
  bugs: {
    "joins-by-an-old-message": {
      breaks: "keeps-its-log",
      in: "added-twice",
      length: 6,
      rules: {
        replica: {
          Active: (node, { time }) =>
            time > node.time || node.member === 0
              ? become({ time: Math.max(time, node.time), member: time, hasLog: false })
              : null,
        },
      },
    },
  },
});
