/**
 * Renders the report of `split-brain`: how many leaders are elected under a network partition.
 * Results are grouped by the sizes of the sides, such as `3 | 1`. A cut is one assignment of nodes
 * to sides of those sizes.
 */
import { counted, sanitize } from "../../base/text.ts";
import type { PartitionedElection, PartitionResult } from "../../results/compare-report.ts";
import { limitsText, parametersText } from "../check/bounds-text.ts";
import { alignColumns, paint, paragraphs, wrapText } from "../render/terminal.ts";
import { briefText } from "../trace/counterexample-text.ts";

/** Returns an election protocol's result for each partition size, in the order of the columns. */
export const partitionResultsOf = ({
  divisions,
  moreSides,
}: PartitionedElection): readonly PartitionResult[] =>
  moreSides === undefined ? divisions : [...divisions, moreSides];

type Leaders = Pick<PartitionResult, "leaders" | "onOneSide">;

const ON_ONE_SIDE = "two on one side";

export const leadersText = ({ leaders, onOneSide }: Leaders): string => {
  if (leaders === null) return "unknown";
  return onOneSide ? ON_ONE_SIDE : (["none", "one", "two"] as const)[leaders];
};

export const isSplitBrain = ({ leaders, onOneSide }: Leaders): boolean =>
  leaders === 2 && !onOneSide;

/**
 * A `PartitionResult` covers all ways to split the nodes into sides of given sizes, such as two and
 * two. Says how many of these ways allow a split brain: ` in 1 of 3`. Empty if all do, or none.
 */
export const shareText = ({ cuts }: PartitionResult): string => {
  const { length } = cuts.filter(isSplitBrain);
  return length === 0 || length === cuts.length ? "" : ` in ${length} of ${cuts.length}`;
};

export const toneOf = (result: Leaders) => {
  if (result.leaders === null || result.onOneSide) return "doubtful";
  return result.leaders === 2 ? "bad" : "good";
};

/** The legend of the `split-brain` table: what each number of simultaneous leaders means. */
export const LEADERS_LEGEND = [
  ["two", "nodes on different sides lead at once: a split brain."],
  [
    ON_ONE_SIDE,
    "only one side has leaders, but two at once, as when a deposed one has not heard of its successor.",
  ],
  ["one", "a node can lead, but never two at once."],
  ["none", "no node ever leads, so no side is available."],
] as const;

export const SPLIT_BRAIN_SUBJECT =
  "simultaneous leaders if the network is partitioned before the election";

/** Formats the sizes of the two sides of a partition, such as `3 | 1`. */
export const sidesText = ({ sides }: PartitionResult): string => sides?.join(" | ") ?? "more sides";

export const splitBrainText = (elections: readonly PartitionedElection[]): string => {
  const [first] = elections;
  const rows = elections.map((election) => [
    paint("strong", sanitize(election.model)) +
      (election.setting === undefined ? "" : paint("faint", `, ${election.setting}`)),
    ...partitionResultsOf(election).map((partition) =>
      paint(toneOf(partition), leadersText(partition) + shareText(partition)),
    ),
  ]);
  return `${[
    `${SPLIT_BRAIN_SUBJECT}:`,
    "",
    ...alignColumns([
      ["nodes on each side", ...partitionResultsOf(first!).map(sidesText)],
      ...rows,
    ]),
    "",
    ...LEADERS_LEGEND.slice(0, 2).map(([term, meaning]) => wrapText("", `${term}: ${meaning}`, 2)),
  ].join("\n")}\n`;
};

/**
 * Renders one election protocol in detail, with a shortest run for its worst size of partition.
 * @param verbose whether to show a run for every size.
 * @param boundsIn the bounds to print for a partition. Default: its parameters and limits.
 */
export const electionDetailText = (
  election: PartitionedElection,
  verbose: boolean,
  boundsIn?: (partition: PartitionResult) => readonly string[],
): string => {
  const { model, because } = election;
  const partitions = partitionResultsOf(election);
  const worst =
    partitions.find(isSplitBrain) ??
    partitions.find(({ leaders }) => leaders === 2) ??
    partitions.find(({ run }) => run !== null);
  const parts = [
    [
      paint("strong", sanitize(model)),
      ...(because === "" ? [] : [wrapText("", sanitize(because))]),
    ],
    ...partitions.map((partition) =>
      partitionRunText(
        verbose || partition === worst ? partition : { ...partition, run: null },
        boundsIn?.(partition),
      ),
    ),
  ];
  return `${paragraphs(parts)}\n`;
};

export const partitionRunText = (
  partition: PartitionResult,
  clauses = [
    ...parametersText(partition.parameters),
    ...limitsText(partition.limits),
  ] as readonly string[],
): readonly string[] => {
  const { run } = partition;
  const [counts, ...named] = cutsText(partition);
  const facts = [
    wrapText("bounds  ", clauses.join("; ")),
    wrapText("partitions  ", counts),
    ...named.map((cut) => wrapText("  ", cut)),
  ];

  const title = `${sidesText(partition)}, simultaneous leaders: ${leadersText(partition)}`;
  if (run === null) return [paint("strong", title), leadersOutcome(partition), ...facts];
  const end = paint(toneOf(partition), leadersOutcome(partition));
  return [...briefText(run, { title, end }), ...facts];
};

/**
 * Summarises the results for all ways to partition the nodes into sides of given sizes, such as `3
 * | 1`. The first line says how many of these partitions allow each number of leaders. If the
 * results differ, each partition with two leaders or an unknown result gets a line that names its
 * nodes.
 */
export const cutsText = ({ cuts }: PartitionResult): readonly [string, ...string[]] => {
  const groups = [...Map.groupBy(cuts, leadersText)];
  const counts = groups.map(([result, { length }]) =>
    length === cuts.length ? `${result} in all ${length}` : `${result} in ${length}`,
  );
  const inferred = cuts.filter(({ bySymmetry }) => bySymmetry).length;
  const symmetry = inferred === 0 ? [] : [`${inferred} decided by symmetry`];

  const named = cuts
    .filter(({ leaders }) => groups.length > 1 && (leaders ?? 2) === 2)
    .map((cut) => `${leadersText(cut)}: ${cut.sides.map((side) => side.join(" ")).join(" | ")}`);
  return [[...counts, ...symmetry].join("; "), ...named.map(sanitize)];
};

export const leadersOutcome = ({ leaders, onOneSide, states }: PartitionResult): string => {
  if (leaders === null) return "the search did not finish";
  if (leaders === 0) return `no leader in any of ${counted(states, "state")}`;
  if (onOneSide) return "two leaders, but never on different sides";
  return leaders === 2 ? "two leaders" : "one leader, and never two";
};
