/**
 * ZAB with its policy left open: each new epoch, transfer and commit is a step with a guard, which a
 * server may take at any time. It admits any election, flow control and snapshots, and so explains
 * the traces of `strategos cluster zab`.
 *
 * Source    Junqueira, Reed & Serafini, "Zab: High-performance broadcast for primary-backup
 *           systems" (2011). Rules cite the phases of the paper.
 * Network   may lose, duplicate and reorder messages. ZAB needs FIFO links, but here a message
 *           carries the whole history that such a link has delivered by then. Servers crash and
 *           restart, and a leader's own proposals reach its disk late.
 * Left out  Leader election and heartbeats, which only liveness needs. Reads. The contents of
 *           transactions, so that a snapshot is just a prefix of the history.
 */
import {
  add,
  always,
  become,
  cite,
  empty,
  int,
  list,
  NodeId,
  put,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";
import { holds } from "./shared/expected.ts";

const Epoch = int(1, "epochs");
/** A transaction's id. Counter 0 stands for the start of an epoch, and epoch 0 for no history. */
const Zxid = S.Struct({ epoch: int(0, "epochs"), counter: int(0, "writes") });
type Zxid = typeof Zxid.Type;
/** The last transaction of each epoch that has any, which implies the others. */
const History = list(Zxid, "epochs");
type History = typeof History.Type;
const Length = int(0, "writes");

const Server = S.Struct({
  /** The last epoch that the server has accepted, and the last whose history it has adopted. */
  acceptedEpoch: int(0, "epochs"),
  currentEpoch: int(0, "epochs"),
  history: History,
  /** The numbers of transactions that a crash may lose, and that are known to be committed. */
  unsynced: Length,
  committed: Length,
  phase: S.Literal("following", "discovering", "leading"),
  /** The servers that have accepted this one's epoch, and are not ahead of it. */
  agreed: S.ReadonlySet(NodeId),
  /** The followers that have entered this leader's epoch, with the last counter of each. */
  acknowledged: S.ReadonlyMap({ key: NodeId, value: int(0, "writes") }),
});
export type Server = typeof Server.Type;

const transfer = { epoch: Epoch, zxid: Zxid, history: History };

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ servers: int(1, 32), epochs: int(1, 3), writes: int(1, 3) }),
  roles: {
    server: {
      state: Server,
      durable: ["acceptedEpoch", "currentEpoch", "history", "unsynced", "committed"],
      receives: {
        NewEpoch: { epoch: Epoch },
        AckEpoch: { epoch: Epoch, currentEpoch: int(0, "epochs"), zxid: Zxid },
        Truncate: transfer,
        Transactions: transfer,
        NewLeader: { epoch: Epoch, zxid: Zxid },
        Ack: { zxid: Zxid },
        Committed: { epoch: Epoch, zxid: Zxid },
      },
      timers: {
        Lead: { epoch: Epoch },
        StepDown: { epoch: Epoch },
        Enter: {},
        SendTruncate: { zxid: Zxid },
        SendTransactions: { zxid: Zxid },
        SendNewLeader: {},
        Sync: { length: Length },
        Recover: { length: Length, committed: Length },
        Commit: { length: Length },
        SendCommitted: { zxid: Zxid },
        Deliver: { length: Length },
      },
      requests: { Write: {} },
    },
  },
});

// ── Histories ───────────────────────────────────────────────────────────────────────────────────

const NONE: Zxid = { epoch: 0, counter: 0 };

const compare = (one: Zxid, other: Zxid): number =>
  one.epoch - other.epoch || one.counter - other.counter;

const lastOf = (history: History): Zxid => history.at(-1) ?? NONE;

const lengthOf = (history: History): number =>
  history.reduce((sum, { counter }) => sum + counter, 0);

/** The transactions up to a zxid, which the history need not have. */
const upTo = (history: History, zxid: Zxid): History =>
  history
    .filter(({ epoch }) => epoch < zxid.epoch || (epoch === zxid.epoch && zxid.counter > 0))
    .map((last) => (compare(last, zxid) > 0 ? zxid : last));

const firstOf = (history: History, length: number): History =>
  history.flatMap(({ epoch, counter }) => {
    const left = length;
    length -= counter;
    return left > 0 ? [{ epoch, counter: Math.min(counter, left) }] : [];
  });

const has = (history: History, zxid: Zxid): boolean =>
  compare(lastOf(upTo(history, zxid)), zxid) === 0;

const isPrefix = (one: History, other: History): boolean =>
  one.every(({ epoch, counter }, at) => {
    const isLast = at === one.length - 1;
    const end = other[at]?.epoch === epoch ? other[at].counter : 0;
    return isLast ? counter <= end : counter === end;
  });

/** The last transaction of the history with which an epoch starts. */
const before = (history: History, epoch: number): Zxid =>
  lastOf(upTo(history, { epoch, counter: 0 }));

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

const follower = { phase: "following", agreed: empty, acknowledged: new Map() } as const;

/** An epoch is written after the transactions, so it syncs them too. */
const accepting = (node: Server, epoch: number): Server => ({
  ...node,
  ...follower,
  acceptedEpoch: epoch,
  unsynced: 0,
});

const server = rules.server({
  Lead: cite("phase 1, leader", (node, { epoch }, { self, peers }) =>
    epoch > node.acceptedEpoch
      ? become(
          { ...accepting(node, epoch), phase: "discovering", agreed: add(empty, self) },
          to(peers, "NewEpoch", { epoch }),
        )
      : null,
  ),
  StepDown: cite("phase 1, follower", (node, { epoch }) =>
    epoch > node.acceptedEpoch ? become(accepting(node, epoch)) : null,
  ),
  // A server accepts an epoch only once, so each epoch has at most one leader.
  NewEpoch: cite("phase 1, follower", (node, { from, epoch }) => {
    if (epoch <= node.acceptedEpoch) return null;
    const progress = { currentEpoch: node.currentEpoch, zxid: lastOf(node.history) };
    return become(accepting(node, epoch), to(from, "AckEpoch", { epoch, ...progress }));
  }),
  AckEpoch: cite("phase 1, leader", (node, { from, epoch, currentEpoch, zxid }) => {
    if (node.phase !== "discovering" || epoch !== node.acceptedEpoch) return null;
    const lead = currentEpoch - node.currentEpoch || compare(zxid, lastOf(node.history));
    return lead > 0 ? null : become({ ...node, agreed: add(node.agreed, from) });
  }),
  Enter: cite("phase 2, leader", (node, _, { everyone, quorum }) =>
    node.phase === "discovering" && quorum(node.agreed, everyone)
      ? become({ ...node, phase: "leading", currentEpoch: node.acceptedEpoch, agreed: empty })
      : null,
  ),
  SendTruncate: cite("phase 2, leader", (node, { zxid }, { peers }) =>
    node.phase === "leading" && has(node.history, zxid)
      ? become(
          node,
          to(peers, "Truncate", { epoch: node.currentEpoch, zxid, history: node.history }),
        )
      : null,
  ),
  // A follower drops only what its leader lacks, since it may crash before it has the rest again.
  Truncate: cite("phase 2, follower", (node, { epoch, zxid, history }) => {
    if (epoch !== node.acceptedEpoch || epoch === lastOf(node.history).epoch) return null;
    const kept = upTo(node.history, zxid);
    const isShared = isPrefix(firstOf(node.history, lengthOf(kept) + 1), history);
    return isShared ? null : become({ ...node, history: kept });
  }),
  // A difference, a snapshot or a proposal: each extends the history that a follower has been sent.
  SendTransactions: cite("phases 2 and 3, leader", (node, { zxid }, { peers }) => {
    if (node.phase !== "leading" || zxid.counter === 0 || !has(node.history, zxid)) return null;
    const history = upTo(node.history, zxid);
    return become(node, to(peers, "Transactions", { epoch: node.currentEpoch, zxid, history }));
  }),
  Transactions: cite("phases 2 and 3, follower", (node, { from, epoch, zxid, history }) => {
    if (epoch !== node.acceptedEpoch || has(node.history, zxid)) return null;
    const acks = epoch === node.currentEpoch ? [to(from, "Ack", { zxid })] : [];
    return become({ ...node, history }, ...acks);
  }),
  SendNewLeader: cite("phase 2, leader", (node, _, { peers }) => {
    const { phase, history, currentEpoch: epoch } = node;
    return phase === "leading"
      ? become(node, to(peers, "NewLeader", { epoch, zxid: before(history, epoch) }))
      : null;
  }),
  // A follower that connects again may have transactions of this epoch already.
  NewLeader: cite("phase 2, follower", (node, { from, epoch, zxid }) => {
    const { acceptedEpoch, history } = node;
    if (epoch !== acceptedEpoch || compare(before(history, epoch), zxid) !== 0) return null;
    const held = [{ epoch, counter: 0 }, ...history.filter((entry) => entry.epoch === epoch)];
    const acks = held.map((entry) => to(from, "Ack", { zxid: entry }));
    return become({ ...node, currentEpoch: epoch }, ...acks);
  }),
  Write: cite("phase 3, leader", (node, _, { self, everyone, quorum }) => {
    const { phase, history, currentEpoch: epoch, acknowledged } = node;
    if (phase !== "leading" || !quorum([self, ...acknowledged.keys()], everyone)) return null;
    const counter = lastOf(history).epoch === epoch ? lastOf(history).counter + 1 : 1;
    const longer = [...upTo(history, { epoch, counter: 0 }), { epoch, counter }];
    return become({ ...node, history: longer, unsynced: node.unsynced + 1 });
  }),
  Sync: cite("phase 3, leader", (node, { length }) => {
    const unsynced = lengthOf(node.history) - length;
    return unsynced >= 0 ? become({ ...node, unsynced: Math.min(unsynced, node.unsynced) }) : null;
  }),
  // After a crash, a server has only some of its unsynced proposals, and knows of fewer commits.
  Recover: cite("phase 3, leader", (node, { length, committed }) => {
    const lost = lengthOf(node.history) - length;
    if (node.phase !== "following" || lost < 0 || lost > node.unsynced) return null;
    if (committed > Math.min(node.committed, length)) return null;
    return become({ ...node, history: firstOf(node.history, length), unsynced: 0, committed });
  }),
  Ack: cite("phases 2 and 3, leader", (node, { from, zxid: { epoch, counter } }) => {
    if (node.phase !== "leading" || epoch !== node.currentEpoch) return null;
    if (counter <= (node.acknowledged.get(from) ?? -1)) return null;
    return become({ ...node, acknowledged: put(node.acknowledged, from, counter) });
  }),
  Commit: cite("phases 2 and 3, leader", (node, { length }, { self, everyone, quorum }) => {
    const { phase, history, currentEpoch: epoch, acknowledged, unsynced } = node;
    if (phase !== "leading" || length > lengthOf(history)) return null;
    const counter = length - lengthOf(upTo(history, { epoch, counter: 0 }));
    const holders = [...acknowledged].filter(([, last]) => last >= counter).map(([id]) => id);
    const own = length <= lengthOf(history) - unsynced ? [self] : [];
    return quorum([...own, ...holders], everyone)
      ? become({ ...node, committed: Math.max(node.committed, length) })
      : null;
  }),
  SendCommitted: cite("phase 3, leader", (node, { zxid }, { peers }) =>
    node.phase === "leading" && zxid.counter > 0 && has(firstOf(node.history, node.committed), zxid)
      ? become(node, to(peers, "Committed", { epoch: node.currentEpoch, zxid }))
      : null,
  ),
  Committed: cite("phase 3, follower", (node, { epoch, zxid }) => {
    const committed = lengthOf(upTo(node.history, zxid));
    return epoch === node.acceptedEpoch && has(node.history, zxid) && committed > node.committed
      ? become({ ...node, committed })
      : null;
  }),
  Deliver: cite("phase 3", (node, { length }) => (length <= node.committed ? become(node) : null)),
});

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const committed = observe({ server: ({ history, committed }) => firstOf(history, committed) });
const epochs = observe({
  server: ({ phase, acceptedEpoch, history, committed }) => ({
    epoch: acceptedEpoch,
    leads: phase === "leading" ? acceptedEpoch : null,
    history,
    committed: firstOf(history, committed),
  }),
});
const kept = observe({ server: ({ history, committed }) => committed <= lengthOf(history) });
const leaders = observe({
  server: ({ phase, currentEpoch }) => (phase === "leading" ? currentEpoch : null),
});

// ── Scenarios and bugs ──────────────────────────────────────────────────────────────────────────

const three = {
  parameters: { servers: 3, epochs: 2, writes: 1 },
  network: "set",
  symmetric: true,
} as const;
/** Limits for two epochs in which only leaders learn of commits, and nobody truncates. */
const limits = { Lead: 2, Write: 1, StepDown: 0, SendTruncate: 0, SendCommitted: 0, Recover: 0 };

type Rules = typeof server;

const leadsBehindOthers: Rules["AckEpoch"] = (node, event, context) =>
  server.AckEpoch(node, { ...event, currentEpoch: 0, zxid: NONE }, context);
const commitsUnsynced: Rules["Commit"] = (node, event, context) => {
  const outcome = server.Commit({ ...node, unsynced: 0 }, event, context);
  return outcome && become({ ...outcome.state, unsynced: node.unsynced });
};
const truncatesShared: Rules["Truncate"] = (node, event, context) =>
  server.Truncate(node, { ...event, history: [] }, context);

export default model({
  name: "zab-open",
  source: "Junqueira, Reed & Serafini 2011",
  population: ({ servers }) => ({ server: servers }),
  initial: {
    server: () => {
      const log = { history: [], unsynced: 0, committed: 0 };
      return [become({ ...follower, ...log, acceptedEpoch: 0, currentEpoch: 0 })];
    },
  },
  rules: { server },
  obsolete: {
    server: {
      NewEpoch: ({ acceptedEpoch }, { epoch }) => epoch <= acceptedEpoch,
      AckEpoch: ({ phase, acceptedEpoch }, { epoch }) =>
        epoch < acceptedEpoch || (epoch === acceptedEpoch && phase !== "discovering"),
      Truncate: ({ acceptedEpoch }, { epoch }) => epoch < acceptedEpoch,
      Transactions: ({ acceptedEpoch }, { epoch }) => epoch < acceptedEpoch,
      NewLeader: ({ acceptedEpoch }, { epoch }) => epoch < acceptedEpoch,
      Committed: ({ acceptedEpoch }, { epoch }) => epoch < acceptedEpoch,
      Ack: ({ acceptedEpoch }, { zxid }) => zxid.epoch < acceptedEpoch,
    },
  },
  properties: {
    /** No two servers commit different transactions at the same position. */
    agreement: always(committed, ({ server }) =>
      server.every((first) =>
        server.every((other) => isPrefix(first, other) || isPrefix(other, first)),
      ),
    ),
    /** A leader has every transaction that a server has committed in an earlier epoch. */
    "leader-completeness": always(epochs, ({ server }) =>
      server.every(({ leads, history }) =>
        server.every(
          (peer) => leads === null || peer.epoch >= leads || isPrefix(peer.committed, history),
        ),
      ),
    ),
    /** No server drops a transaction that it knows to be committed. */
    "committed-stays": always(kept, ({ server }) => !server.includes(false)),
    /** No two servers lead in one epoch. */
    "one-leader": always(leaders, ({ server }) =>
      server.every((epoch, at) => epoch === null || server.indexOf(epoch) === at),
    ),
    commits: sometimes(committed, ({ server }) => server.some(({ length }) => length > 0)),
  },
  scenarios: {
    /** Two servers take every kind of step. */
    "two-servers": {
      ...three,
      parameters: { servers: 2, epochs: 2, writes: 1 },
      limits: { Write: 1 },
      expect: holds(612),
    },
    "two-epochs": { ...three, limits, expect: holds(2_145) },
    /** A leader crashes with a proposal that its followers have, but its own disk has not. */
    restarts: {
      ...three,
      nightly: true,
      limits: { ...limits, Recover: 1, SendCommitted: 1 },
      faults: { crash: 1, restart: 1 },
      expect: holds(45_972),
    },
    /** Two leaders may each propose a transaction, so that a follower must truncate. */
    "two-writes": {
      ...three,
      nightly: true,
      parameters: { servers: 3, epochs: 2, writes: 2 },
      limits: { ...limits, Write: 2, SendTruncate: 1 },
      expect: holds(163_109),
    },
  },
  bugs: {
    "leads-behind-others": {
      breaks: "leader-completeness",
      in: "two-epochs",
      length: 17,
      rules: { server: { AckEpoch: leadsBehindOthers } },
    },
    /** A leader counts itself for a transaction that it has not synced, and then loses. */
    "commits-before-it-syncs": {
      breaks: "leader-completeness",
      in: "restarts",
      nightly: true,
      length: 21,
      rules: { server: { Commit: commitsUnsynced } },
    },
    "truncates-shared-transactions": {
      breaks: "committed-stays",
      in: "two-servers",
      length: 19,
      rules: { server: { Truncate: truncatesShared } },
    },
  },
});
