/** Renders the report of `split-brain`: how many leaders are elected under a network partition. */
import type { PartitionResult, PartitionedElection } from "../../analyses/compare/split-brain.ts";
import { commandLine } from "../../base/command-line.ts";
import { counted } from "../../base/counted.ts";
import { limitsText, parametersText } from "../text/bounds-text.ts";
import { sanitizeReport } from "../text/sanitize-report.ts";
import { aligned, paint, wrapped, type Style } from "../text/terminal.ts";
import { briefText } from "../trace/counterexample-text.ts";

export const leadersText = ({ leaders }: PartitionResult): string =>
  leaders === null ? "unknown" : (["none", "one", "two"] as const)[leaders];

const styleOf = ({ leaders }: PartitionResult): Style => (leaders === 2 ? "bad" : "good");

/** Formats the sizes of the two sides of a partition, such as `3 | 1`. */
const sidesText = ({ sides }: PartitionResult): string => sides.join(" | ");

export const splitBrainText = (elections: readonly PartitionedElection[]): string => {
  const [first] = elections;
  const rows = elections.map(({ model, setting, divisions }) => [
    paint("strong", model) + (setting === undefined ? "" : paint("faint", `, ${setting}`)),
    ...divisions.map((division) => paint(styleOf(division), leadersText(division))),
  ]);
  return `${[
    "simultaneous leaders if the network is partitioned before the election:",
    "",
    ...aligned([["nodes on each side", ...first!.divisions.map(sidesText)], ...rows]),
    "",
    "to see why, with the shortest runs:",
    `  ${commandLine("split-brain", first!.model)}`,
    "to see how split brain is prevented:",
    `  ${commandLine("check", "--all", "failover")}`,
  ].join("\n")}\n`;
};

/** Renders one election protocol in detail, with a shortest run for each partition. */
export const dividedElectionText = ({ model, because, divisions }: PartitionedElection): string => {
  const parts = [[paint("strong", model), wrapped("", because)], ...divisions.map(runText)];
  return `${parts.map((lines) => lines.join("\n")).join("\n\n")}\n`;
};

export const runText = (division: PartitionResult): readonly string[] => {
  const { leaders, run, states, parameters, limits } = division;
  const bounds = wrapped(
    "bounds  ",
    [...parametersText(parameters), ...limitsText(limits)].join("; "),
  );
  const title = `${sidesText(division)}, simultaneous leaders: ${leadersText(division)}`;
  if (run !== null) {
    const end =
      leaders === 2 ? paint("bad", "two leaders") : paint("good", "one leader, and never two");
    return [...briefText(sanitizeReport(run), { title, end }, false), bounds];
  }
  const text =
    leaders === null
      ? "the search did not finish"
      : `no leader in any of ${counted(states, "state")}`;
  return [paint("strong", title), text, bounds];
};
