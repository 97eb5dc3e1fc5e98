/** Computes the starting point of a new PBFT view from a quorum's view-change messages. */
import type { Certificate, Checkpoint, ViewChange } from "./messages.ts";
import { NULL_DIGEST } from "./signing.ts";

/** Returns the latest stable checkpoint in the view-change messages. */
export const latestStable = (changes: readonly ViewChange[]): Checkpoint | null => {
  let latest: Checkpoint | null = null;
  for (const { stable } of changes)
    if (stable !== null && stable.slot > (latest?.slot ?? 0)) latest = stable;
  return latest;
};

/**
 * Returns the digests of the batches that a new PBFT view must re-propose after the stable
 * checkpoint, by sequence number. The certificate of the highest view wins; gaps get a null
 * request.
 */
export const reproposals = (changes: readonly ViewChange[]): ReadonlyMap<number, string> => {
  const low = latestStable(changes)?.slot ?? 0;
  const latest = new Map<number, Certificate>();
  // A batch that was committed has been re-proposed in every view since, so it is the one in the
  // certificate of the highest view.
  for (const certificate of changes.flatMap(({ prepared }) => prepared))
    if (certificate.slot > low && certificate.view > (latest.get(certificate.slot)?.view ?? -1))
      latest.set(certificate.slot, certificate);

  const digests = new Map<number, string>();
  const high = Math.max(low, ...latest.keys());
  for (let slot = low + 1; slot <= high; slot++)
    digests.set(slot, latest.get(slot)?.digest ?? NULL_DIGEST);
  return digests;
};
