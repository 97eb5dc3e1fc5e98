/** Conformance adapter for ZAB. The model encodes the zxid (epoch 2, counter 3) as 23. */
import type { Context, Send } from "../../../models/language/protocol.ts";
import type { Adapter, Loss, NodeEvent, RunningNode, StartNode } from "../../adapter.ts";
import {
  type Content,
  type Difference,
  type DiskRecord,
  type Effects,
  epochOf,
  type Message,
  type Transaction,
  type Zxid,
  zxidOf,
} from "../../consensus/zab/values.ts";
import { Zab } from "../../consensus/zab/zab.ts";
import { carryOut, sitesOf } from "../../sites.ts";

const numberOf = (zxid: Zxid): number => 10 * epochOf(zxid) + Number(zxid & 0xffff_ffffn);
const zxidFrom = (number: number): Zxid => zxidOf(Math.floor(number / 10), number % 10);
const numbersOf = (history: readonly Transaction[]) => history.map(({ zxid }) => numberOf(zxid));
const transactionFrom = (number: number): Transaction => ({ zxid: zxidFrom(number), data: "" });

const SYNC_MODES = { diff: "DIFF", truncation: "TRUNC", snapshot: "SNAP" } as const;
const SYNC_MODES_FROM_MODEL = { DIFF: "diff", TRUNC: "truncation", SNAP: "snapshot" } as const;

/** The union of the fields of the model's messages. Each message has a subset. */
interface Fields {
  readonly epoch: number;
  readonly acceptedEpoch: number;
  readonly currentEpoch: number | null;
  readonly zxid: number;
  readonly by: keyof typeof SYNC_MODES_FROM_MODEL;
  readonly after: number;
  readonly entries: readonly number[];
}

const toModel = (message: Content): readonly [tag: string, payload: Partial<Fields>] => {
  switch (message.kind) {
    case "leading":
      return ["Leading", {}];
    case "follower-info":
      return ["FollowerInfo", { acceptedEpoch: message.acceptedEpoch }];
    case "leader-info":
      return ["LeaderInfo", { epoch: message.epoch }];
    case "epoch-accepted": {
      const { epoch, currentEpoch, last } = message;
      return ["AckEpoch", { epoch, currentEpoch, zxid: numberOf(last) }];
    }
    case "difference": {
      const { epoch, by, after, missing } = message;
      const entries = numbersOf(missing);
      return ["Sync", { epoch, by: SYNC_MODES[by], after: numberOf(after), entries }];
    }
    case "new-leader":
      return ["NewLeader", { epoch: message.epoch }];
    case "up-to-date":
      return ["UpToDate", { epoch: message.epoch, zxid: numberOf(message.committed) }];
    case "proposal":
      return ["Proposal", { zxid: numberOf(message.transaction.zxid) }];
    case "ack":
      return ["Ack", { zxid: numberOf(message.zxid) }];
    case "commit":
      return ["Commit", { zxid: numberOf(message.zxid) }];
  }
};

const differenceFrom = ({ by, after, entries }: Fields): Difference => ({
  by: SYNC_MODES_FROM_MODEL[by],
  after: zxidFrom(after),
  missing: entries.map(transactionFrom),
});

const fromModel = (tag: string, fields: Fields): Content => {
  const { epoch, acceptedEpoch, currentEpoch, zxid } = fields;
  switch (tag) {
    case "Leading":
      return { kind: "leading" };
    case "FollowerInfo":
      return { kind: "follower-info", acceptedEpoch };
    case "LeaderInfo":
      return { kind: "leader-info", epoch };
    case "AckEpoch":
      return { kind: "epoch-accepted", epoch, currentEpoch, last: zxidFrom(zxid) };
    case "Sync":
      return { kind: "difference", epoch, ...differenceFrom(fields) };
    case "NewLeader":
      return { kind: "new-leader", epoch };
    case "UpToDate":
      return { kind: "up-to-date", epoch, committed: zxidFrom(zxid) };
    case "Proposal":
      return { kind: "proposal", transaction: transactionFrom(zxid) };
    case "Ack":
      return { kind: "ack", zxid: zxidFrom(zxid) };
    case "Commit":
      return { kind: "commit", zxid: zxidFrom(zxid) };
    default:
      throw new TypeError(`ZAB has no message ${tag}`);
  }
};

/** Returns the records that survive a power failure: drops transactions after the last fsync. */
export const syncedRecords = (records: readonly DiskRecord[]): readonly DiskRecord[] => {
  const lastSync = records.findLastIndex(({ kind }) => kind === "force");
  return records.filter(({ kind }, at) => kind !== "transactions" || at < lastSync);
};

const start = (context: Context, written: readonly DiskRecord[]): RunningNode => {
  const { ids, siteOf, idsOf } = sitesOf(context, "server");
  const recover = (records: readonly DiskRecord[]) =>
    Zab.recover(siteOf(context.self), [...ids.keys()], records);
  const core = recover(written);
  const disk = [...written];

  const handle = ({ tag, from, fields }: NodeEvent): Effects => {
    if (tag === "Lead") return core.lead();
    if (tag === "Timeout") return core.resign();
    if (tag === "LinkBroken") return core.disconnect(siteOf(fields["peer"]));
    if (tag === "Write") return core.propose("");
    return core.receive(siteOf(from), fromModel(tag, fields as unknown as Fields));
  };
  const sendOf = (message: Message): Send => {
    const [tag, payload] = toModel(message);
    return { to: idsOf(message.to), tag, payload };
  };
  return {
    take: (event) => carryOut(handle(event), disk, sendOf),
    state: () => ({
      ...roleOf(core, context),
      acceptedEpoch: core.ledger.acceptedEpoch,
      currentEpoch: core.ledger.currentEpoch,
      log: numbersOf(core.ledger.history),
      onDisk: numbersOf(recover(syncedRecords(disk)).ledger.history),
      delivered: core.ledger.delivered,
    }),
    restarted: (loss: Loss) => start(context, loss === "unsynced" ? syncedRecords(disk) : disk),
  };
};

/**
 * Projects a server's role onto the model's state. The model splits the leader's table of learners
 * into three maps, one per stage.
 */
const roleOf = ({ ledger, leadership, following }: Zab, { self, nodes }: Context) => {
  const ids = nodes["server"]!;
  const learners = [...(leadership?.learners ?? [])].map(([site, learner]) => ({
    id: ids[site]!,
    ...learner,
    zxid: numberOf(learner.last ?? 0n),
  }));
  const known = learners.filter(({ last }) => last !== null);
  const isInformed = leadership !== null && leadership.epoch === null;
  const informed = learners.map((one) => [one.id, one.acceptedEpoch] as const);
  const isAgreed = leadership !== null && leadership.stage !== "discovery";
  return {
    phase: leadership !== null ? "leading" : following !== null ? "following" : "looking",
    stage: leadership?.stage ?? following?.stage ?? "discovery",
    leader: following === null ? null : ids[following.leader]!,
    informed: new Map(isInformed ? [[self, ledger.acceptedEpoch], ...informed] : []),
    agreed: new Map(
      isAgreed ? [] : known.map(({ id, zxid, isCounted }) => [id, { zxid, counts: isCounted }]),
    ),
    followers: new Map(
      isAgreed ? known.map(({ id, zxid, isReady }) => [id, { zxid, isReady }]) : [],
    ),
  };
};

const server: StartNode = (context) => start(context, []);

const adapter: Adapter = { roles: { server } };
export default adapter;
