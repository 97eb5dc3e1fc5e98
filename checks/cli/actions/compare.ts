/** `strategos compare`: the message cost and fault tolerance of each agreement protocol. */
import { agreements, capAndBase, leftOut } from "../../../models/compare.ts";
import { comparedProtocol } from "../../analyses/compare/compare.ts";
import { compareOwn } from "../../analyses/compare/own-agreement.ts";
import { sideBySide } from "../../analyses/compare/side-by-side.ts";
import { UsageError } from "../../base/errors.ts";
import { commandLine } from "../../base/text.ts";
import {
  checkedBounds,
  comparedText,
  comparisonText,
  sideBySideText,
} from "../../reports/compare/compare-text.ts";
import { pageOfComparison, pageOfSideBySide } from "../../reports/compare/comparison-page.ts";
import { analysisOf, type ComparisonFlags, reportEach, selectAnalyses } from "../analyse-each.ts";
import type { ExitStatus } from "../exit-status.ts";
import { assertForceHasOut } from "../output/page-files.ts";

export const runCompare = async (
  names: readonly string[],
  flags: ComparisonFlags,
): Promise<ExitStatus> => {
  assertForceHasOut(flags);
  const command = commandLine("compare", ...names);
  if (names.includes(capAndBase.model)) {
    if (new Set(names).size === 1) return runSideBySide(flags, command);
    throw new UsageError(`${capAndBase.model} has a table of its own: compare it alone`);
  }
  for (const name of names) {
    const reason = leftOut.find((group) => group.names.includes(name));
    if (reason !== undefined)
      throw new UsageError(`compare does not cover ${name}: ${reason.because}`);
  }
  const analyses = selectAnalyses(names, {
    kind: "protocol",
    catalogue: agreements.map((agreement) => analysisOf(agreement, comparedProtocol)),
    others: [capAndBase.model],
    own: compareOwn,
  });
  const results = await reportEach("compare", analyses, flags, (all) => {
    const protocols = all.map(({ result }) => result);
    return {
      document: { version: 1, protocols },
      text: () =>
        new Set(names).size === 1
          ? comparedText(protocols[0]!, checkedBounds(all[0]!.checks[0]!))
          : comparisonText(protocols),
      page: () => pageOfComparison(all, command),
      unchecked: ["crashes and partitions in other runs than one shortest run to a decision"],
    };
  });
  const isUnknown = results.some(({ next, mayStop, mayLie, withoutLeader, loss }) =>
    [next, mayStop, mayLie, withoutLeader, loss].includes(null),
  );
  return isUnknown ? 3 : 0;
};

const runSideBySide = async (flags: ComparisonFlags, command: string): Promise<ExitStatus> => {
  const analyses = [analysisOf(capAndBase, sideBySide)];
  const [found] = await reportEach("compare", analyses, flags, ([only]) => ({
    document: { version: 1, protocols: [], sideBySide: only!.result },
    text: () => sideBySideText(only!.result),
    page: () => pageOfSideBySide(only!, command),
  }));
  return found!.sides.some(({ statuses }) => statuses.includes("unknown")) ? 3 : 0;
};
