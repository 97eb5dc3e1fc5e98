/**
 * Conformance adapter for ZAB, with the election external as in the model. The model encodes the
 * zxid (epoch 2, counter 3) as 23.
 */
import zab, { type Zab } from "../../consensus/zab.ts";
import { Ledger } from "../../consensus/zab/ledger.ts";
import {
  counterOf,
  type DiskRecord,
  epochOf,
  type Transaction,
  type Zxid,
  zxidOf,
} from "../../consensus/zab/values.ts";
import { adapt } from "../adapt.ts";
import type { ModelNode } from "../model-node.ts";

const numberOf = (zxid: Zxid): number => 10 * epochOf(zxid) + counterOf(zxid);
const zxidFrom = (number: number): Zxid => zxidOf(Math.floor(number / 10), number % 10);
const numbersOf = (history: readonly Transaction[]) => history.map(({ zxid }) => numberOf(zxid));
const transactionFrom = (number: number): Transaction => ({ zxid: zxidFrom(number), data: "" });

const SYNC_MODES = { diff: "DIFF", truncation: "TRUNC", snapshot: "SNAP" } as const;
const SYNC_MODES_FROM_MODEL = { DIFF: "diff", TRUNC: "truncation", SNAP: "snapshot" } as const;

interface Sync {
  readonly epoch: number;
  readonly by: keyof typeof SYNC_MODES_FROM_MODEL;
  readonly after: number;
  readonly entries: readonly number[];
}

/** The model's epochs have files of their own, so only `force` saves transactions from power loss. */
const survivors = (records: readonly DiskRecord[]): readonly DiskRecord[] => {
  const lastSync = records.findLastIndex(({ kind }) => kind === "force");
  return records.filter(({ kind }, at) => kind !== "transactions" || at < lastSync);
};

/**
 * Projects a server's role onto the model's state. The model splits the leader's table of learners
 * into three maps, one per stage.
 */
const roleOf = ({ ledger, role, leadership, following }: Zab, { self, idOf }: ModelNode) => {
  const learners = [...(leadership?.learners ?? [])].map(([site, learner]) => ({
    id: idOf(site),
    ...learner,
    zxid: numberOf(learner.last ?? 0n),
  }));
  const known = learners.filter(({ last }) => last !== null);
  const isInformed = leadership !== null && leadership.epoch === null;
  const informed = learners.map((one) => [one.id, one.acceptedEpoch] as const);
  const isAgreed = leadership !== null && leadership.stage !== "discovery";
  return {
    phase: leadership !== null ? "leading" : following !== null ? "following" : "looking",
    stage: role?.stage ?? "discovery",
    leader: idOf(following?.leader ?? null),
    informed: new Map(isInformed ? [[idOf(self), ledger.acceptedEpoch], ...informed] : []),
    agreed: new Map(
      isAgreed ? [] : known.map(({ id, zxid, isCounted }) => [id, { zxid, counts: isCounted }]),
    ),
    followers: new Map(
      isAgreed ? known.map(({ id, zxid, isReady }) => [id, { zxid, isReady }]) : [],
    ),
  };
};

const protocol = zab({ election: "external" });

export default adapt(() => protocol, {
  names: { Timeout: "resign", AckEpoch: "epoch-accepted", Sync: "difference" },
  survivors,
  inputs: {
    Write: () => [{ kind: "request", request: { kind: "propose", command: "" } }],
    // The model's follower notices a broken link in a step of its own, `Timeout`.
    LinkBroken: ({ peer }, node, { core }) =>
      core.zab.leadership === null
        ? []
        : [false, true].map((up) => ({ kind: "link", peer: node.numberOf(peer), up })),
    // The model does not number attempts, so each response counts for the current one.
    LeaderInfo: ({ epoch }, node, { core }, { from }) => {
      const attempt = core.zab.following?.attempt ?? 0;
      const message = { kind: "leader-info", epoch, attempt } as const;
      return [{ kind: "message", from: node.numberOf(from), message }];
    },
  },
  receives: {
    FollowerInfo: ({ acceptedEpoch }) => ({ kind: "follower-info", acceptedEpoch, attempt: 0 }),
    AckEpoch: ({ zxid, ...epochs }) => ({
      kind: "epoch-accepted",
      ...epochs,
      last: zxidFrom(zxid),
    }),
    Sync: ({ epoch, by, after, entries }: Sync) => ({
      kind: "difference",
      epoch,
      by: SYNC_MODES_FROM_MODEL[by],
      after: zxidFrom(after),
      previous: by === "SNAP" ? 0n : zxidFrom(after),
      missing: entries.map(transactionFrom),
      isLast: true,
    }),
    UpToDate: ({ epoch, zxid }) => ({ kind: "up-to-date", epoch, committed: zxidFrom(zxid) }),
    Proposal: ({ zxid }) => ({ kind: "proposal", transaction: transactionFrom(zxid) }),
    Ack: ({ zxid }) => ({ kind: "ack", zxid: zxidFrom(zxid) }),
    Commit: ({ zxid }) => ({ kind: "commit", zxid: zxidFrom(zxid) }),
  },
  sends: {
    "follower-info": ({ acceptedEpoch }) => ({ acceptedEpoch }),
    "leader-info": ({ epoch }) => ({ epoch }),
    "epoch-accepted": ({ epoch, currentEpoch, last }) => ({
      epoch,
      currentEpoch,
      zxid: numberOf(last),
    }),
    difference: ({ epoch, by, after, missing }): Sync => ({
      epoch,
      by: SYNC_MODES[by],
      after: numberOf(after),
      entries: numbersOf(missing),
    }),
    "up-to-date": ({ epoch, committed }) => ({ epoch, zxid: numberOf(committed) }),
    proposal: ({ transaction }) => ({ zxid: numberOf(transaction.zxid) }),
    ack: ({ zxid }) => ({ zxid: numberOf(zxid) }),
    commit: ({ zxid }) => ({ zxid: numberOf(zxid) }),
  },
  roles: {
    server: {
      state: ({ zab: server }, node, { records }) => ({
        ...roleOf(server, node),
        acceptedEpoch: server.ledger.acceptedEpoch,
        currentEpoch: server.ledger.currentEpoch,
        log: numbersOf(server.ledger.history.slice(0)),
        onDisk: numbersOf(new Ledger(survivors(records)).history.slice(0)),
        delivered: server.ledger.delivered,
      }),
    },
  },
});
