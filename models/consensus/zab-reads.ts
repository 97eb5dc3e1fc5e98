/**
 * Reads in ZooKeeper: every server serves reads from its local state, and a preceding `sync` makes
 * it catch up with its leader. This is fast, but a read can return stale data. The scenario
 * `two-leaders` finds a stale read even after a `sync`.
 *
 * Source    ZooKeeper 3.5, "Consistency Guarantees" in the Programmer's Guide, and
 *           `Leader.processSync`. Rules cite them.
 * Network   none. Establishing a leader with its followers is one atomic step, and so is logging a
 *           transaction on a quorum. A follower delivers it in a later step, for example on a
 *           `sync`.
 * Left out  The contents of transactions: a read returns the number of transactions that the server
 *           has delivered.
 * Claims    An article says that a read after a `sync` returns the latest value. That holds only
 *           while there is no newer leader: a deposed leader also completes a `sync`, without
 *           contacting a quorum. What a single client can rely on is in `zab-sessions`.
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
import { deliver, lead, Server, start, write } from "./shared/atomic-zab.ts";
import { holds } from "./shared/expected.ts";

const ReadResult = S.Struct({
  isSynced: S.Boolean,
  /** The number of transactions committed at the time of the read, of which it saw `read`. */
  committed: int(0, 9),
  read: int(0, 9),
});

const { model, observe, rules } = vocabulary({
  parameters: S.Struct({ servers: int(2, 5) }),
  history: S.Struct({ committed: int(0, 9), answers: S.ReadonlySet(ReadResult) }),
  roles: { server: { state: Server, requests: { Read: {} } } },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

const server = rules.server({
  Read: cite("Consistency Guarantees", (node) => (node.leader === null ? null : become(node))),
});

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const answers = observe({ history: (history) => [...history.answers] });

// ── Scenarios ───────────────────────────────────────────────────────────────────────────────────

const upTo = (leaders: number) => ({ Lead: leaders, Write: 2, Deliver: 2, Sync: 1, Read: 1 });

export default model({
  name: "zab-reads",
  source: "ZooKeeper 3.5",
  population: ({ servers }) => ({ server: servers }),
  initial: { server: () => [become(start)] },
  rules: { server },
  joint: {
    Lead: { role: "server", with: "server", rule: cite("Leader.lead", (...step) => lead(...step)) },
    Write: {
      role: "server",
      with: "server",
      rule: cite("Leader.tryToCommit", (...step) => write(...step)),
    },
    Deliver: {
      role: "server",
      with: "server",
      partners: 1,
      rule: cite("Leader.commit", (...step) => deliver(...step)),
    },
    Sync: {
      role: "server",
      with: "server",
      partners: 1,
      rule: cite("Leader.processSync", (...step) => deliver(...step)),
    },
  },
  history: {
    initial: { committed: 0, answers: empty },
    record: {
      server: (history, _, { tag, self, after }) => {
        const leads = after.leader === self;
        const committed = leads ? Math.max(history.committed, after.delivered) : history.committed;
        const isSynced = tag === "Sync" && !leads;
        const isRead = tag === "Read" || isSynced;
        const result = { isSynced, committed, read: after.delivered };
        return { committed, answers: isRead ? add(history.answers, result) : history.answers };
      },
    },
  },
  properties: {
    /** A read after a `sync` sees every transaction that was committed before the `sync`. */
    "synced-reads-are-fresh": always(answers, ({ history }) =>
      history.every(({ isSynced, committed, read }) => !isSynced || read >= committed),
    ),
    /** Stale read: without a `sync`, a read misses a committed transaction. */
    "reads-old-data": sometimes(answers, ({ history }) =>
      history.some(({ isSynced, committed, read }) => !isSynced && read < committed),
    ),
  },
  scenarios: {
    "one-leader": {
      parameters: { servers: 3 },
      symmetric: true,
      limits: upTo(1),
      expect: holds(981),
    },
    "two-leaders": {
      parameters: { servers: 5 },
      symmetric: true,
      limits: upTo(2),
      expect: { verdict: "violated", property: "synced-reads-are-fresh", length: 4 },
    },
  },
});
