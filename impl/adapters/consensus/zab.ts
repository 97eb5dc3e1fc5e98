/**
 * Conformance adapter for ZAB, with the election external as in the model. The model encodes the
 * zxid (epoch 2, counter 3) as 23.
 */
import { adapt, field, list, words } from "../../adapter.ts";
import zab from "../../consensus/zab.ts";
import { Ledger } from "../../consensus/zab/ledger.ts";
import {
  counterOf,
  type DiskRecord,
  epochOf,
  type Transaction,
  type Zxid,
  zxidOf,
} from "../../consensus/zab/values.ts";

const numberOf = (zxid: Zxid): number => 10 * epochOf(zxid) + counterOf(zxid);
const zxidFrom = (number: number): Zxid => zxidOf(Math.floor(number / 10), number % 10);
const zxid = { toCore: zxidFrom, toModel: numberOf };

const transaction = {
  toCore: (number: number): Transaction => ({ zxid: zxidFrom(number), data: "" }),
  toModel: (one: Transaction) => numberOf(one.zxid),
};
const logOf = ({ history }: Ledger) => history.slice(0).map(transaction.toModel);

/** The model's epochs have files of their own, so only `force` saves transactions from power loss. */
const survivors = (records: readonly DiskRecord[]): readonly DiskRecord[] => {
  const lastSync = records.findLastIndex(({ kind }) => kind === "force");
  return records.filter(({ kind }, at) => kind !== "transactions" || at < lastSync);
};

export default adapt(() => zab({ election: "external" }), {
  names: { Timeout: "resign", AckEpoch: "epoch-accepted", Sync: "difference" },
  survivors,
  requests: { Write: { kind: "propose", command: "" } },
  inputs: {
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
  everyMessage: { zxid, attempt: 0 },
  messages: {
    "epoch-accepted": { last: field("zxid", zxid) },
    difference: {
      by: words({ DIFF: "diff", TRUNC: "truncation", SNAP: "snapshot" }),
      after: zxid,
      previous: ({ by, after }) => (by === "snapshot" ? 0n : after),
      missing: field("entries", list(transaction)),
      isLast: true,
    },
    "up-to-date": { committed: field("zxid", zxid) },
    proposal: { transaction: field("zxid", transaction) },
  },
  roles: {
    server: ({ zab: { ledger, role, leadership, following } }, node, { records }) => {
      // The model splits the leader's table of learners into three maps, one per stage.
      const learners = [...(leadership?.learners ?? [])];
      const informed = learners.map(([site, { acceptedEpoch }]) => [site, acceptedEpoch] as const);
      const known = learners.filter(([, { last }]) => last !== null);
      const isInformed = leadership !== null && leadership.epoch === null;
      const isAgreed = leadership !== null && leadership.stage !== "discovery";
      return {
        phase: leadership !== null ? "leading" : following !== null ? "following" : "looking",
        stage: role?.stage ?? "discovery",
        leader: node.idOf(following?.leader ?? null),
        informed: node.mapOf(isInformed ? [[node.self, ledger.acceptedEpoch], ...informed] : []),
        agreed: node.mapOf(isAgreed ? [] : known, (learner) => ({
          zxid: numberOf(learner.last!),
          counts: learner.isCounted,
        })),
        followers: node.mapOf(isAgreed ? known : [], (learner) => ({
          zxid: numberOf(learner.last!),
          isReady: learner.isReady,
        })),
        acceptedEpoch: ledger.acceptedEpoch,
        currentEpoch: ledger.currentEpoch,
        log: logOf(ledger),
        onDisk: logOf(new Ledger(survivors(records))),
        delivered: ledger.delivered,
      };
    },
  },
});
