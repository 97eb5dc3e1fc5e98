/**
 * Checks committed offsets. Maelstrom's protocol lets a server list the committed offset, the one
 * after it or a lower one, and lets a commit overwrite a higher one.
 */
import { groupedBy } from "../../../base/grouped.ts";
import { runningBest } from "../../../base/sorted.ts";
import type { LogFindings } from "./anomalies.ts";
import { isCommit, placeText, type OffsetCall, type Partition } from "./partitions.ts";

/** The highest offset whose commit had begun at a position of the history, or `-Infinity`. */
export type CommittedBy = (position: number) => number;

export const committedOffsets = ({ offsets }: Partition): CommittedBy => {
  const highest = runningBest(
    offsets.filter(isCommit),
    ({ operation }) => operation.start,
    ({ offset }) => offset,
  );
  return (position) => highest(position)?.offset ?? -Infinity;
};

export const checkCommits = (
  partition: Partition,
  committedBy: CommittedBy,
  findings: LogFindings,
): void => {
  const mayOverwrite = overwritesIn(partition);
  const latest = new Map<string, OffsetCall>();
  for (const call of partition.offsets) {
    const { operation, offset } = call;
    if (operation.end === null) continue;
    const before = latest.get(sessionOf(call));
    latest.set(sessionOf(call), call);
    if (isCommit(call)) continue;
    const listed = `${placeText(partition, offset)} is listed as committed`;
    if (offset > Math.max(0, committedBy(operation.end) + 1))
      findings.report("uncommitted-offset", () => [
        `${listed}, but no client had committed that far`,
        [operation],
      ]);
    else if (before !== undefined && offset < before.offset && !mayOverwrite(call))
      findings.report("nonmonotonic-commit", () => [
        `the committed ${placeText(partition, before.offset)} ` +
          (Object.hasOwn(operation.answer as object, partition.key)
            ? `went back to ${offset}`
            : "was later missing from the list") +
          ", for one client of one node and without a commit that explains it",
        [before.operation, operation],
      ]);
  }
};

/** Replicas may lag, so only what one client sees at one node must not go back. */
const sessionOf = ({ operation: { client, node } }: OffsetCall): string =>
  JSON.stringify([client, node]);

/** Returns a test for whether a listed offset may stem from a commit that took effect late. */
const overwritesIn = ({ offsets }: Partition): ((listing: OffsetCall) => boolean) => {
  /** A pending commit can overwrite later calls even of its own session. */
  const sourceOf = (commit: OffsetCall): string =>
    commit.operation.end === null ? "" : sessionOf(commit);
  const earliest = new Map<string, readonly OffsetCall[]>();
  for (const [offset, commits] of groupedBy(offsets.filter(isCommit), (one) => `${one.offset}`)) {
    // Whichever session asks, the first commit of another one is among these two.
    const other = commits.find((commit) => sourceOf(commit) !== sourceOf(commits[0]!));
    earliest.set(offset, [commits[0]!, other ?? commits[0]!]);
  }
  return (listing) =>
    [listing.offset, listing.offset - 1]
      .flatMap((offset) => earliest.get(`${offset}`) ?? [])
      .some(
        (commit) =>
          sourceOf(commit) !== sessionOf(listing) &&
          commit.operation.start <= listing.operation.end!,
      );
};
