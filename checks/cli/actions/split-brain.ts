/**
 * `strategos split-brain`: checks which leader elections allow two leaders at once while the
 * network is partitioned.
 */
import { elections } from "../../../models/split-brain.ts";
import { splitOwn } from "../../analyses/compare/own-election.ts";
import type { Analysed } from "../../analyses/compare/run-check.ts";
import { checkSplitBrain } from "../../analyses/compare/split-brain.ts";
import { commandLine } from "../../base/text.ts";
import { isPath } from "../../io/loaders/load-model.ts";
import { electionEnding, electionsEnding } from "../../reports/compare/compare-ending.ts";
import { partitionBounds } from "../../reports/compare/underlying-checks.ts";
import { pageOfSplitBrain } from "../../reports/compare/comparison-page.ts";
import {
  partitionResultsOf,
  electionDetailText,
  splitBrainText,
} from "../../reports/compare/split-brain-text.ts";
import type { PartitionedElection } from "../../results/compare-report.ts";
import type { Flags } from "../commands/all.ts";
import type { ExitStatus } from "../execute.ts";
import { catalogueAnalysis, executeComparison, selectAnalyses } from "./compare-models.ts";

export const runSplitBrain = (
  names: readonly string[],
  flags: Flags<"split-brain">,
): Promise<ExitStatus> => {
  const catalogue = elections.map((election) => catalogueAnalysis(election, checkSplitBrain));
  const analyses = selectAnalyses("election", names, catalogue, splitOwn);
  const isOne = new Set(names).size === 1;
  const { verbose = false } = flags;
  return executeComparison("split-brain", analyses, flags, (analysed) => {
    const results = analysed.map(({ result }) => result);
    return {
      isComplete: results
        .flatMap(partitionResultsOf)
        .every(({ cuts }) => cuts.every(({ leaders }) => leaders !== null)),
      document: { version: 1, elections: results },
      text: () =>
        isOne
          ? analysed.map((election) => detailsOf(election, verbose)).join("\n")
          : splitBrainText(results),
      ending: () => (isOne ? electionEnding(results, verbose) : electionsEnding(results)),
      page: () => pageOfSplitBrain(analysed, commandLine("split-brain", ...names)),
      unchecked: [
        "partitions that begin or heal during an election",
        "one-way and partial partitions",
      ],
    };
  });
};

/**
 * Renders the detailed report on one election. For a user's model it includes all bounds of the
 * checks, since the user's scenario may limit the search in any way.
 */
const detailsOf = ({ result, checks }: Analysed<PartitionedElection>, verbose: boolean): string =>
  isPath(result.model)
    ? electionDetailText(result, verbose, (division) => partitionBounds(checks, division))
    : electionDetailText(result, verbose);
