/** `strategos split-brain`: how many leaders each election protocol allows under a partition. */
import { elections } from "../../../models/split-brain.ts";
import { splitOwn } from "../../analyses/compare/own-election.ts";
import type { Analysed } from "../../analyses/compare/run-check.ts";
import { checkSplitBrain, type PartitionedElection } from "../../analyses/compare/split-brain.ts";
import { commandLine } from "../../base/text.ts";
import { isPath } from "../../io/loaders/load-model.ts";
import { partitionBounds } from "../../reports/compare/compare-text.ts";
import { pageOfSplitBrain } from "../../reports/compare/comparison-page.ts";
import { dividedElectionText, splitBrainText } from "../../reports/compare/split-brain-text.ts";
import { analysisOf, type ComparisonFlags, reportEach, selectAnalyses } from "../analyse-each.ts";
import type { ExitStatus } from "../exit-status.ts";
import { assertForceHasOut } from "../output/page-files.ts";

const OTHER_SIDES = "in the catalogue, partitions that cut off other nodes than the last";

export const runSplitBrain = async (
  names: readonly string[],
  flags: ComparisonFlags,
): Promise<ExitStatus> => {
  assertForceHasOut(flags);
  const analyses = selectAnalyses(names, {
    kind: "election",
    catalogue: elections.map((election) => analysisOf(election, checkSplitBrain)),
    own: splitOwn,
  });
  const results = await reportEach("split-brain", analyses, flags, (all) => {
    const found = all.map(({ result }) => result);
    return {
      document: { version: 1, elections: found },
      text: () =>
        new Set(names).size === 1 ? all.map(detailsOf).join("\n") : splitBrainText(found),
      page: () => pageOfSplitBrain(all, commandLine("split-brain", ...names)),
      unchecked: [
        "partitions that begin or heal during an election",
        ...(analyses.every(({ name }) => isPath(name)) ? [] : [OTHER_SIDES]),
      ],
    };
  });
  const isUnknown = results.some(({ divisions }) =>
    divisions.some(({ leaders }) => leaders === null),
  );
  return isUnknown ? 3 : 0;
};

/** A user's scenario may have any kind of bound, so all are printed. */
const detailsOf = ({ result, checks }: Analysed<PartitionedElection>): string =>
  isPath(result.model)
    ? dividedElectionText(result, (division) => partitionBounds(checks, division))
    : dividedElectionText(result);
