/**
 * Generates `docs/generated/split-brain.md`, with the leaders that each election protocol can elect
 * in a network partition and the remedies for split brain, and a second page with example runs.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { checkSplitBrain } from "../../checks/analyses/compare/split-brain.ts";
import { check, type CheckReport } from "../../checks/index.ts";
import {
  partitionResultsOf,
  isSplitBrain,
  LEADERS_LEGEND,
  leadersText,
  partitionRunText,
  shareText,
} from "../../checks/reports/compare/split-brain-text.ts";
import { block, prose, markdownTable } from "../../checks/reports/render/markdown.ts";
import { commentAbove, headerCommentOf } from "../../checks/reports/trace/source-comments.ts";
import bullyWithEpochs from "../../models/elections/bully-with-epochs.ts";
import bullyWithPoll from "../../models/elections/bully-with-poll.ts";
import bullyWithQuorum from "../../models/elections/bully-with-quorum.ts";
import failover from "../../models/elections/failover.ts";
import type { PartitionedElection } from "../../checks/results/compare-report.ts";
import { catalogue } from "../../models/index.ts";
import type { Model } from "../../models/language/protocol.ts";
import { elections } from "../../models/split-brain.ts";
import { GENERATED } from "./protocol-page/page.ts";
import { withoutLines } from "./without-lines.ts";

const pathOf = (name: string): string => join(import.meta.dirname, `../../docs/generated/${name}`);

const RUNS_PAGE = "split-brain-runs.md";

/**
 * Returns the text of both pages, by their paths.
 *
 * @param runCheck checks the scenarios of the remedies: `check`, or a memoised version of it.
 */
export const splitBrainPages = async (
  runCheck: typeof check = check,
): Promise<ReadonlyMap<string, string>> => {
  const results: PartitionedElection[] = [];
  for (const election of elections) {
    const model = catalogue.find(({ name }) => name === election.model)!;
    // Not memoised: the partitioned variants of a model all have its name, which is the cache key.
    results.push(withoutLines(await checkSplitBrain(model, election, check)));
  }
  const bully: string[] = [];
  for (const model of BULLY_VARIANTS) bully.push(...(await variantSection(model, runCheck)));
  const overview = [
    "# Split brain",
    INTRODUCTION,
    resultsTable(results),
    LEADERS_LEGEND.map(([term, meaning]) => `- *${term}*: ${meaning}`).join("\n"),
    OLD_LEADER_NOTE,
    METHOD,
    "## Your own election",
    ...OWN,
    "## Remedies",
    REMEDIES,
    await remediesTable(runCheck),
    "## Remedies for Bully",
    BULLY_REMEDIES,
    ...bully,
  ];
  const runs = [
    "# Runs of elections in a partition",
    RUNS,
    ...results.flatMap((result, at) => [
      ...(results[at - 1]?.model === result.model ? [] : [`## ${result.model}`]),
      ...runsOf(result),
    ]),
  ];
  return new Map([
    [pathOf("split-brain.md"), pageOf(overview)],
    [pathOf(RUNS_PAGE), pageOf(runs)],
  ]);
};

const pageOf = (paragraphs: readonly string[]): string =>
  `${[...paragraphs, "---", GENERATED].join("\n\n")}\n`;

const RUNS =
  "These are the runs behind the table of [split brain](split-brain.md): for each election " +
  "protocol and each kind of partition, the partitions that were tried, and an example of what " +
  "can happen.";

const INTRODUCTION =
  "A cluster with two leaders that do not know of each other has a split brain: each accepts " +
  "writes, and the replicas diverge. For every election protocol in [the " +
  "catalogue](../protocols/README.md), the table shows how many nodes can lead simultaneously if " +
  "the network is permanently partitioned before the election. Every partition of 3, 4 and 5 " +
  "nodes is tried: 25 partitions into two sides, by the number of nodes on each, and 44 into more. A " +
  "cell has the worst result, and says in how many partitions if not in all. " +
  "The checker explored every interleaving of messages and timeouts; " +
  "where elections can repeat forever, it bounded them to two. Each row links to its partitions and " +
  "runs. `npx strategos split-brain` recomputes the table.";

const OLD_LEADER_NOTE =
  "A leader elected before the partition may stay active on the minority side for a while. With " +
  "majority quorums, it can no longer commit anything there.";

const METHOD =
  "Cuts that differ only by interchangeable nodes are searched once, if the initial states are " +
  "symmetric and the search [verifies](../scale/reductions.md#symmetry) that the rules are. Of three " +
  "sides or more, at most two run at a time and the others are down, since sides cannot affect " +
  "each other. Runs are shortest, except that after 20,000 states the search for two leaders " +
  "first tries to continue a run with one.";

const OWN = [
  "Export `election` beside your model. Then `npx strategos split-brain my-model.ts` shows its " +
    "runs, and `npx strategos split-brain my-model.ts raft bully` a table. `--out DIR` writes " +
    "either as a page that plays the runs.",
  block(
    "ts",
    'export const election = { leads: observe({ server: (node) => node.phase === "leader" }) };',
  ).join("\n"),
  "The model's first scenario is checked with 3, 4 and 5 nodes, without its faults and traitors, " +
    "and with `silence` for `perfect`. Its other parameters and its limits stay as they are. If a " +
    "quorum size must grow too, or the limits allow only one election, add " +
    "`among: (nodes) => SCENARIO`. `because` adds a sentence to the results. " +
    "In JSON, `cuts` has the result of each partition.",
  "A model is refused, with exit status 2, if it has rounds, joint steps or nodes of several roles, or if no " +
    "node leads even without a partition. A search that does not finish gives `unknown`, and exit " +
    "status 3: give smaller limits in `among`.",
];

const REMEDIES =
  "A standby takes over when the leader is silent, but cannot distinguish a partition " +
  "from a crashed leader. [failover](../protocols/failover.md) compares the usual remedies.";

const BULLY_VARIANTS: readonly Model[] = [bullyWithEpochs, bullyWithPoll, bullyWithQuorum];

const BULLY_REMEDIES =
  "Three remedies are proposed for [bully](../protocols/bully.md): epochs, asking the others before " +
  "an election, and stepping down without a majority. Each fixes one problem, and none rules out " +
  "two leaders. The page of each has its counterexamples, and the mistakes that defeat it.";

const resultsTable = (results: readonly PartitionedElection[]): string => {
  const heads = partitionResultsOf(results[0]!).map(
    ({ sides }) => sides?.join(" and ") ?? "more sides",
  );
  const rows = results.map((result) => {
    const { model, setting, because } = result;
    return [
      `[${model}](${RUNS_PAGE}#${model})${setting === undefined ? "" : `, \`${setting}\``}`,
      ...partitionResultsOf(result).map((partition) =>
        isSplitBrain(partition) ? `**two**${shareText(partition)}` : leadersText(partition),
      ),
      because,
    ];
  });
  return markdownTable(["election", ...heads, "reason"], rows).join("\n");
};

const sourceOf = ({ name }: Model): string =>
  readFileSync(new URL(`../../models/elections/${name}.ts`, import.meta.url), "utf8");

/** One row per scenario of an election model: its link, its comment, and cells from its report. */
const scenarioRows = async (
  model: Model,
  runCheck: typeof check,
  cellsOf: (report: CheckReport) => readonly string[],
): Promise<string[][]> => {
  const rows: string[][] = [];
  for (const scenario of Object.keys(model.scenarios))
    rows.push([
      `[${scenario}](../protocols/${model.name}.md#scenarios)`,
      prose(commentAbove(sourceOf(model), "scenarios", scenario)!),
      ...cellsOf(await runCheck(model, { scenario })),
    ]);
  return rows;
};

const remediesTable = async (runCheck: typeof check): Promise<string> => {
  const rows = await scenarioRows(failover, runCheck, ({ verdict, properties }) => [
    verdict === "violated" ? "**yes**" : "no",
    properties.find(({ name }) => name === "standby-writes")!.status === "met" ? "yes" : "no",
  ]);
  const heads = ["scenario", "remedy", "two servers write concurrently", "a standby can take over"];
  return markdownTable(heads, rows).join("\n");
};

const variantSection = async (model: Model, runCheck: typeof check): Promise<string[]> => {
  const rows = await scenarioRows(model, runCheck, ({ verdict, property }) => [
    verdict === "violated" ? `**violated**: \`${property}\`` : verdict.replaceAll("-", " "),
  ]);
  return [
    `### ${model.name}`,
    prose(headerCommentOf(sourceOf(model)).summary),
    markdownTable(["scenario", "what happens", "verdict"], rows).join("\n"),
  ];
};

const runsOf = (result: PartitionedElection): readonly string[] => [
  result.because,
  ...partitionResultsOf(result).map((division) =>
    block("text", partitionRunText(division).join("\n")).join("\n"),
  ),
];
