/**
 * `strategos compare`: measures the message cost and fault tolerance of agreement protocols. It
 * prints a table for several protocols, and the details for a single protocol.
 */
import { agreements, capAndBase, leftOut } from "../../../models/compare.ts";
import { measureProtocol } from "../../analyses/compare/compare.ts";
import { compareOwn } from "../../analyses/compare/own-agreement.ts";
import { checkSideBySide } from "../../analyses/compare/side-by-side.ts";
import { UsageError } from "../../base/errors.ts";
import { commandLine } from "../../base/text.ts";
import {
  protocolEnding,
  protocolsEnding,
  sideBySideEnding,
} from "../../reports/compare/compare-ending.ts";
import { checkedBounds } from "../../reports/compare/underlying-checks.ts";
import { protocolDetailText, comparisonText } from "../../reports/compare/compare-text.ts";
import { sideBySideText } from "../../reports/compare/side-by-side-text.ts";
import { pageOfComparison, pageOfSideBySide } from "../../reports/compare/comparison-page.ts";
import type { Flags } from "../commands/all.ts";
import type { ExitStatus } from "../execute.ts";
import { catalogueAnalysis, executeComparison, selectAnalyses } from "./compare-models.ts";

export const runCompare = (
  names: readonly string[],
  flags: Flags<"compare">,
): Promise<ExitStatus> => {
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

  const catalogue = agreements.map((agreement) => catalogueAnalysis(agreement, measureProtocol));
  const analyses = selectAnalyses("protocol", names, catalogue, compareOwn, [capAndBase.model]);
  return executeComparison("compare", analyses, flags, (analysed) => {
    const protocols = analysed.map(({ result }) => result);
    return {
      isComplete: !protocols.some(({ next, mayStop, mayLie, withoutLeader, loss }) =>
        [next, mayStop, mayLie, withoutLeader, loss].includes(null),
      ),
      document: { version: 1, protocols },
      text: () =>
        new Set(names).size === 1
          ? protocolDetailText(protocols[0]!, checkedBounds(analysed[0]!.checks[0]!))
          : comparisonText(protocols),
      ending: () =>
        new Set(names).size === 1 ? protocolEnding(protocols[0]!) : protocolsEnding(protocols),
      page: () => pageOfComparison(analysed, command),
      unchecked: ["crashes and partitions in other runs than one shortest run to a decision"],
    };
  });
};

const runSideBySide = (flags: Flags<"compare">, command: string): Promise<ExitStatus> =>
  executeComparison(
    "compare",
    [catalogueAnalysis(capAndBase, checkSideBySide)],
    flags,
    ([only]) => ({
      isComplete: !only!.result.sides.some(({ statuses }) => statuses.includes("unknown")),
      document: { version: 1, protocols: [], sideBySide: only!.result },
      text: () => sideBySideText(only!.result),
      ending: () => sideBySideEnding(only!.result),
      page: () => pageOfSideBySide(only!, command),
    }),
  );
