/** Writes the durable state of a PBFT replica as records, to replace its log. */
import type { Batches } from "./batches.ts";
import type { History } from "./history.ts";
import type { AtSlot, Certificate, Checkpoint, PbftRecord, ViewStart } from "./messages.ts";
import { digestOfBatch } from "./signing.ts";

interface Durable {
  readonly state: { readonly history: History };
  readonly checkpoints: { readonly stable: Checkpoint | null };
  readonly start: ViewStart | null;
  readonly batches: Pick<Batches, "all">;
  readonly accepted: readonly AtSlot[];
  readonly certificates: ReadonlyMap<number, Certificate>;
}

export const snapshotRecords = (chunks: readonly string[]): readonly PbftRecord[] => [
  ...chunks.map((text) => ({ kind: "chunk", text }) as const),
  { kind: "snapshot", count: chunks.length },
];

/**
 * Returns a replica's records. It must have a stable checkpoint, and its history a base snapshot.
 */
export const recordsOf = (replica: Durable): readonly PbftRecord[] => {
  const { state, checkpoints, start, batches, accepted, certificates } = replica;
  return [
    ...historyRecords(state.history),
    { kind: "stable", stable: checkpoints.stable! },
    ...(start === null ? [] : [start]),
    ...batches.all.map((stored) => ({ kind: "batch", ...stored }) as const),
    ...accepted.map((order) => ({ kind: "accepted", ...order }) as const),
    ...Array.from(
      certificates.values(),
      (certificate) => ({ kind: "prepared", certificate }) as const,
    ),
  ];
};

const historyRecords = ({ base, snapshots, entries }: History): readonly PbftRecord[] => [
  ...snapshotRecords(snapshots.get(base!.slot)!.map(({ text }) => text)),
  ...[...entries]
    .filter(([slot]) => slot > base!.slot)
    .flatMap(([slot, { batch }]): PbftRecord[] => [
      { kind: "batch", slot, batch },
      { kind: "executed", slot, digest: digestOfBatch(batch) },
    ]),
];
