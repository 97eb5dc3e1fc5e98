/** Renders the report of `split-brain`: how many leaders are elected under a network partition. */
import { commandLine, counted } from "../../base/text.ts";
import type { PartitionedElection, PartitionResult } from "../../results/compare-report.ts";
import { limitsText, parametersText } from "../check/bounds-text.ts";
import { aligned, paint, paragraphs, sanitize, wrapped } from "../render/terminal.ts";
import { briefText } from "../trace/counterexample-text.ts";

export const leadersText = ({ leaders }: PartitionResult): string =>
  leaders === null ? "unknown" : (["none", "one", "two"] as const)[leaders];

export const toneOf = ({ leaders }: PartitionResult) =>
  leaders === null ? "doubtful" : leaders === 2 ? "bad" : "good";

export const SPLIT_BRAIN_SUBJECT =
  "simultaneous leaders if the network is partitioned before the election";

/** Formats the sizes of the two sides of a partition, such as `3 | 1`. */
export const sidesText = ({ sides }: PartitionResult): string => sides.join(" | ");

export const splitBrainText = (elections: readonly PartitionedElection[]): string => {
  const [first] = elections;
  const rows = elections.map(({ model, setting, divisions }) => [
    paint("strong", sanitize(model)) +
      (setting === undefined ? "" : paint("faint", `, ${setting}`)),
    ...divisions.map((division) => paint(toneOf(division), leadersText(division))),
  ]);
  return `${[
    `${SPLIT_BRAIN_SUBJECT}:`,
    "",
    ...aligned([["nodes on each side", ...first!.divisions.map(sidesText)], ...rows]),
    "",
    "to see why, with the shortest runs:",
    `  ${sanitize(commandLine("split-brain", first!.model))}`,
    "to see how split brain is prevented:",
    `  ${commandLine("check", "--all", "failover")}`,
  ].join("\n")}\n`;
};

/**
 * Renders one election protocol in detail, with a shortest run for each partition.
 * @param boundsIn the bounds to print for a partition. Default: its parameters and limits.
 */
export const dividedElectionText = (
  { model, because, divisions }: PartitionedElection,
  boundsIn?: (division: PartitionResult) => readonly string[],
): string => {
  const parts = [
    [paint("strong", sanitize(model)), ...(because === "" ? [] : [wrapped("", sanitize(because))])],
    ...divisions.map((division) => partitionRunText(division, boundsIn?.(division))),
  ];
  return `${paragraphs(parts)}\n`;
};

export const partitionRunText = (
  division: PartitionResult,
  clauses = [
    ...parametersText(division.parameters),
    ...limitsText(division.limits),
  ] as readonly string[],
): readonly string[] => {
  const { run } = division;
  const bounds = wrapped("bounds  ", clauses.join("; "));
  const title = `${sidesText(division)}, simultaneous leaders: ${leadersText(division)}`;
  if (run === null) return [paint("strong", title), leadersOutcome(division), bounds];
  const end = paint(toneOf(division), leadersOutcome(division));
  return [...briefText(run, { title, end }), bounds];
};

export const leadersOutcome = ({ leaders, states }: PartitionResult): string => {
  if (leaders === null) return "the search did not finish";
  if (leaders === 0) return `no leader in any of ${counted(states, "state")}`;
  return leaders === 2 ? "two leaders" : "one leader, and never two";
};
