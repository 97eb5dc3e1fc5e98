/**
 * The state and rules of a ZAB server: discovery, synchronization of a quorum with the leader's
 * history, and broadcast of new transactions.
 */
import {
  become,
  cite,
  type Context,
  int,
  list,
  NodeId,
  type Outcome,
  Peer,
  put,
  Schema as S,
  type Send,
  vocabulary,
} from "../../language/protocol.ts";

const Epoch = int(0, 9);
/** A transaction id (zxid), encoded as 10 * epoch + counter: `21` is the first of epoch 2. */
const Zxid = int(0, 99);
const Log = list(Zxid, 9);
export type Log = typeof Log.Type;
export const epochOf = (zxid: number): number => Math.floor(zxid / 10);

/** The leader's record of a follower's progress. */
const Follower = S.Struct({
  /** The zxid of the last transaction that the follower is known to have. */
  zxid: Zxid,
  /** Whether the follower has finished synchronization by acknowledging `NewLeader`. */
  isReady: S.Boolean,
});

const Server = S.Struct({
  /** `stopped` is a fatal error: the server received a commit that does not match its log. */
  phase: S.Literal("looking", "following", "leading", "stopped"),
  stage: S.Literal("discovery", "synchronization", "activation", "broadcast"),
  /** The leader that this server follows. */
  leader: S.NullOr(NodeId),
  /**
   * The last epoch accepted in discovery; `currentEpoch` is the last one synchronized.
   */
  acceptedEpoch: Epoch,
  currentEpoch: Epoch,
  log: Log,
  /**
   * The log as synced to disk. A history received in synchronization is at first only in memory.
   */
  onDisk: Log,
  /** The length of the log prefix that has been delivered to clients. */
  delivered: int(0, 9),
  /** The `acceptedEpoch` of each server that has connected, until the leader picks a new epoch. */
  informed: S.ReadonlyMap({ key: NodeId, value: Epoch }),
  /**
   * Followers that have sent `AckEpoch`, until a quorum has acknowledged the leader's new epoch.
   */
  agreed: S.ReadonlyMap({ key: NodeId, value: S.Struct({ zxid: Zxid, counts: S.Boolean }) }),
  followers: S.ReadonlyMap({ key: NodeId, value: Follower }),
});
export type Server = typeof Server.Type;

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ servers: int(2, 5) }),
  history: S.Struct({
    /** Every committed transaction, with the epoch of the first leader that committed it. */
    committed: S.ReadonlyMap({ key: Zxid, value: Epoch }),
    established: S.ReadonlySet(S.Struct({ epoch: Epoch, leader: NodeId })),
  }),
  roles: {
    server: {
      state: Server,
      durable: ["acceptedEpoch", "currentEpoch", "log", "onDisk"],
      unsynced: { log: "onDisk" },
      receives: {
        Leading: {},
        FollowerInfo: { acceptedEpoch: Epoch },
        LeaderInfo: { epoch: Epoch },
        /** `currentEpoch` is null if the follower had already accepted this epoch. */
        AckEpoch: { epoch: Epoch, currentEpoch: S.NullOr(Epoch), zxid: Zxid },
        Sync: { epoch: Epoch, by: S.Literal("DIFF", "TRUNC", "SNAP"), after: Zxid, entries: Log },
        NewLeader: { epoch: Epoch },
        UpToDate: { epoch: Epoch, zxid: Zxid },
        Proposal: { zxid: Zxid },
        Ack: { zxid: Zxid },
        Commit: { zxid: Zxid },
      },
      timers: { Lead: {}, Timeout: {}, LinkBroken: { peer: Peer } },
      requests: { Write: {} },
    },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

const idle = {
  stage: "discovery",
  leader: null,
  informed: new Map<NodeId, number>(),
  agreed: new Map<NodeId, { readonly zxid: number; readonly counts: boolean }>(),
  followers: new Map<NodeId, typeof Follower.Type>(),
} as const;
const lastOf = (log: Log): number => log.at(-1) ?? 0;
/** Whether a follower has processed `NewLeader`, and so is in its leader's epoch. */
const isSynchronized = (stage: Server["stage"]): boolean =>
  stage === "activation" || stage === "broadcast";
const persisted = (log: Log): Pick<Server, "log" | "onDisk"> => ({ log, onDisk: log });
const without = <T>(map: ReadonlyMap<NodeId, T>, node: NodeId): ReadonlyMap<NodeId, T> =>
  new Map([...map].filter(([id]) => id !== node));

const restartElection = (node: Server): Outcome<Server> =>
  become({ ...node, ...idle, phase: "looking" });

/** The messages that synchronize a follower: old history, `NewLeader`, this epoch's proposals. */
const sync = (leader: Server, follower: NodeId, zxid: number): readonly Send[] => {
  const { log, currentEpoch: epoch } = leader;
  const after = log.findLast((entry) => entry <= zxid) ?? 0;
  const isInEpoch = epochOf(after) === epochOf(zxid);
  const by = after === zxid ? "DIFF" : isInEpoch ? "TRUNC" : "SNAP";
  const missing = by === "SNAP" ? log : log.filter((entry) => entry > after);
  const isOld = (one: number): boolean => epochOf(one) < epoch;
  return [
    to(follower, "Sync", { epoch, by, after, entries: missing.filter(isOld) }),
    to(follower, "NewLeader", { epoch }),
    ...missing
      .filter((entry) => !isOld(entry))
      .map((entry) => to(follower, "Proposal", { zxid: entry })),
  ];
};

const readyOf = ({ followers }: Server): readonly NodeId[] =>
  [...followers].filter(([, { isReady }]) => isReady).map(([id]) => id);

/** Commits, in zxid order, every transaction that a quorum has acknowledged, and sends `Commit`. */
const commit = (node: Server, context: Context, ...sends: readonly Send[]): Outcome<Server> => {
  const { self, everyone, quorum } = context;
  const zxid = node.log[node.delivered];
  const ready = readyOf(node);
  const holders = ready.filter((id) => node.followers.get(id)!.zxid >= (zxid ?? 100));
  return zxid === undefined || !quorum([self, ...holders], everyone)
    ? become(node, ...sends)
    : commit(
        { ...node, delivered: node.delivered + 1 },
        context,
        ...sends,
        to(ready, "Commit", { zxid }),
      );
};

export const server = rules.server({
  Lead: cite("oracle", (node, _, { self, peers }) =>
    node.phase === "looking"
      ? become(
          { ...node, phase: "leading", informed: put(idle.informed, self, node.acceptedEpoch) },
          to(peers, "Leading", {}),
        )
      : null,
  ),
  /**
   * A server returns to leader election when it loses contact with its leader, or with a quorum.
   */
  Timeout: cite("failure detector", (node) =>
    node.phase === "following" || node.phase === "leading" ? restartElection(node) : null,
  ),
  /** When a connection breaks, the leader drops the follower and ignores its in-flight messages. */
  LinkBroken: cite("LearnerHandler.shutdown", (node, { peer }) => {
    const { informed, agreed, followers } = node;
    const isKnown = informed.has(peer) || agreed.has(peer) || followers.has(peer);
    return node.phase === "leading" && isKnown
      ? become({
          ...node,
          informed: without(informed, peer),
          agreed: without(agreed, peer),
          followers: without(followers, peer),
        })
      : null;
  }),
  Leading: cite("phase 1, follower", (node, { from }) =>
    node.phase === "looking"
      ? become(
          { ...node, phase: "following", leader: from },
          to(from, "FollowerInfo", { acceptedEpoch: node.acceptedEpoch }),
        )
      : null,
  ),
  FollowerInfo: cite(
    "phase 1, leader",
    (node, { from, acceptedEpoch }, { self, everyone, quorum }) => {
      if (node.phase !== "leading") return null;
      const followers = without(node.followers, from);
      // The leader has already picked its new epoch.
      if (node.informed.size === 0)
        return become(
          { ...node, followers, agreed: without(node.agreed, from) },
          to(from, "LeaderInfo", { epoch: node.acceptedEpoch }),
        );
      const informed = put(node.informed, from, acceptedEpoch);
      if (!quorum(informed.keys(), everyone)) return become({ ...node, informed });
      const epoch = 1 + Math.max(...informed.values());
      const learners = [...informed.keys()].filter((id) => id !== self);
      return become(
        { ...node, acceptedEpoch: epoch, informed: idle.informed },
        to(learners, "LeaderInfo", { epoch }),
      );
    },
  ),
  LeaderInfo: cite("phase 1, follower", (node, { from, epoch }) => {
    const { acceptedEpoch, currentEpoch, log } = node;
    const isNew = epoch > acceptedEpoch;
    if (from !== node.leader || epoch < acceptedEpoch) return null;
    if (!isNew && node.stage !== "discovery") return null;
    return become(
      { ...node, acceptedEpoch: epoch, stage: "synchronization" },
      to(from, "AckEpoch", {
        epoch,
        currentEpoch: isNew ? currentEpoch : null,
        zxid: lastOf(log),
      }),
    );
  }),
  AckEpoch: cite("phase 1, leader", (node, { from, epoch, currentEpoch, zxid }, context) => {
    const { self, everyone, quorum } = context;
    if (node.phase !== "leading" || node.informed.size > 0 || epoch !== node.acceptedEpoch)
      return null;
    const follow = (one: Server, id: NodeId, last: number): Server => ({
      ...one,
      followers: put(one.followers, id, { zxid: last, isReady: false }),
    });
    if (node.stage !== "discovery")
      return become(follow(node, from, zxid), ...sync(node, from, zxid));
    const isAhead =
      currentEpoch !== null &&
      (currentEpoch > node.currentEpoch ||
        (currentEpoch === node.currentEpoch && zxid > lastOf(node.log)));
    if (isAhead) return restartElection(node);
    const agreed = put(node.agreed, from, { zxid, counts: currentEpoch !== null });
    const counted = [...agreed].filter(([, { counts }]) => counts).map(([id]) => id);
    if (!quorum([self, ...counted], everyone)) return become({ ...node, agreed });
    const leader: Server = {
      ...node,
      currentEpoch: epoch,
      onDisk: node.log,
      stage: "synchronization",
      agreed: idle.agreed,
    };
    const learners = [...agreed].map(([id, { zxid: last }]) => [id, last] as const);
    return become(
      learners.reduce((one, [id, last]) => follow(one, id, last), leader),
      ...learners.flatMap(([id, last]) => sync(leader, id, last)),
    );
  }),
  Sync: cite("phase 2, follower", (node, { from, epoch, by, after, entries }) => {
    if (from !== node.leader || epoch !== node.acceptedEpoch || node.stage !== "synchronization")
      return null;
    const kept = {
      DIFF: node.log,
      TRUNC: node.log.filter((zxid) => zxid <= after),
      SNAP: [],
    }[by];
    const missing = entries.filter((zxid) => zxid > lastOf(kept));
    return become({ ...node, log: [...kept, ...missing] });
  }),
  NewLeader: cite("phase 2, follower", (node, { from, epoch }) =>
    from === node.leader && epoch === node.acceptedEpoch && node.stage === "synchronization"
      ? become(
          { ...node, currentEpoch: epoch, stage: "activation", onDisk: node.log },
          to(from, "Ack", { zxid: 10 * epoch }),
        )
      : null,
  ),
  Ack: cite("phases 2 and 3, leader", (node, { from, zxid }, context) => {
    const known = node.followers.get(from);
    if (known === undefined || epochOf(zxid) !== node.currentEpoch) return null;
    const epoch = node.currentEpoch;
    const enters = zxid === 10 * epoch;
    const follower = { zxid: Math.max(zxid, known.zxid), isReady: known.isReady || enters };
    const next: Server = { ...node, followers: put(node.followers, from, follower) };
    const upToDate = ({ log, delivered }: Server, ids: readonly NodeId[]): Send =>
      to(ids, "UpToDate", { epoch, zxid: log[delivered - 1] ?? 0 });
    if (next.stage === "broadcast")
      return commit(next, context, ...(enters ? [upToDate(next, [from])] : []));
    const ready = readyOf(next);
    if (!context.quorum([context.self, ...ready], context.everyone)) return become(next);
    const leader: Server = { ...next, stage: "broadcast", delivered: next.log.length };
    return become(leader, upToDate(leader, ready));
  }),
  UpToDate: cite("phase 2, follower", (node, { from, epoch, zxid }) => {
    if (from !== node.leader || epoch !== node.currentEpoch || !isSynchronized(node.stage))
      return null;
    const delivered = node.log.indexOf(zxid) + 1;
    return delivered === 0 && zxid > 0
      ? become({ ...node, phase: "stopped" })
      : become({ ...node, stage: "broadcast", delivered: Math.max(delivered, node.delivered) });
  }),
  Write: cite("phase 3, leader", (node, _, context) => {
    if (node.phase !== "leading" || node.stage !== "broadcast") return null;
    const zxid = 1 + Math.max(lastOf(node.log), 10 * node.currentEpoch);
    const log = [...node.log, zxid];
    return commit(
      { ...node, ...persisted(log) },
      context,
      to([...node.followers.keys()], "Proposal", { zxid }),
    );
  }),
  Proposal: cite("phase 3, follower", (node, { from, zxid }) =>
    from === node.leader &&
    epochOf(zxid) === node.currentEpoch &&
    isSynchronized(node.stage) &&
    zxid > lastOf(node.log)
      ? become({ ...node, ...persisted([...node.log, zxid]) }, to(from, "Ack", { zxid }))
      : null,
  ),
  Commit: cite("phase 3, follower", (node, { from, zxid }) => {
    if (from !== node.leader || epochOf(zxid) !== node.currentEpoch || node.stage !== "broadcast")
      return null;
    if (zxid <= (node.log[node.delivered - 1] ?? 0)) return null;
    return node.log[node.delivered] === zxid
      ? become({ ...node, delivered: node.delivered + 1 })
      : become({ ...node, phase: "stopped" });
  }),
});

export const start: Server = {
  ...idle,
  phase: "looking",
  acceptedEpoch: 0,
  currentEpoch: 0,
  log: [],
  onDisk: [],
  delivered: 0,
};

export { model, observe };
