/** Says how many notable steps, such as elections and commits, the runs of a search had. */
import { counted, nonEmptyTexts } from "../../base/text.ts";
import type { WorldReport } from "../../results/world-report.ts";

/** Empty for a world without marks. */
export const markCountsText = ({ coverage: { marks = [], consensus } }: WorldReport): string => {
  if (consensus === undefined)
    return marks.map(({ kind, times }) => `${kind} ${counted(times, "time")}`).join(", ");

  const { elections, commits, restarts, snapshots, restores, reads, membershipChanges } = consensus;
  return nonEmptyTexts([
    counted(elections, "election"),
    counted(commits, "commit"),
    counted(restarts, "restart"),
    counted(snapshots, "snapshot"),
    snapshots > 0 && counted(restores, "restore"),
    reads > 0 && counted(reads, "read"),
    membershipChanges > 0 && counted(membershipChanges, "membership change"),
  ]).join(", ");
};
