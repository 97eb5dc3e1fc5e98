/** Says how many notable steps, such as elections and commits, the runs of a search had. */
import { counted, grouped, listed, nonEmptyTexts } from "../../base/text.ts";
import type { LastingFault } from "../../results/constants.ts";
import type { WorldReport } from "../../results/world-report.ts";

/** Empty for a world without marks. */
export const markCountsText = ({ coverage: { marks = [], consensus } }: WorldReport): string => {
  if (consensus === undefined)
    return marks.map(({ kind, times }) => `${kind} ${counted(times, "time")}`).join(", ");

  const { elections, commits, restarts, snapshots, restores, reads, membershipChanges } = consensus;
  const { lies, stalls } = consensus;
  return nonEmptyTexts([
    counted(elections, "election"),
    counted(commits, "commit"),
    counted(restarts, "restart"),
    counted(snapshots, "snapshot"),
    snapshots > 0 && counted(restores, "restore"),
    reads > 0 && counted(reads, "read"),
    membershipChanges > 0 && counted(membershipChanges, "membership change"),
    lies !== undefined && counted(lies, "lie"),
    stalls !== undefined && counted(stalls, "stalled goroutine"),
  ]).join(", ");
};

const OUTAGE_NOUNS: Readonly<Record<LastingFault, string>> = {
  crash: "down",
  partition: "cut off",
  oneWay: "cut off one way",
  partial: "partly cut off",
};

/** Says in which runs a cluster has served although a minority was lost. Empty if it never was. */
export const outageCountsText = ({ coverage }: WorldReport): string => {
  const outages = coverage.consensus?.outages ?? [];
  if (outages.length === 0) return "";

  const kinds = outages.map(
    ({ fault, runs }) => `${OUTAGE_NOUNS[fault]} in ${counted(runs, "run")}`,
  );
  const ofLeader = outages.reduce((sum, outage) => sum + outage.ofLeader, 0);
  return `a minority ${listed(kinds)}, each for up to about 30 election timeouts; the leader in ${grouped(ofLeader)} of them`;
};
