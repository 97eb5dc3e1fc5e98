/**
 * Generates `docs/SPLIT-BRAIN.md`: the leaders that each election protocol can elect in a network
 * partition, with example runs, and remedies for split brain.
 */
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { check } from "../checks/index.ts";
import { GENERATED } from "./protocol-page/page.ts";
import { commentAbove } from "../checks/reports/text/source-comments.ts";
import { leadersText, runText } from "../checks/reports/terminal/split-brain-text.ts";
import { block, prose, tableOf } from "../checks/reports/text/markdown.ts";
import {
  checkSplitBrain,
  type PartitionedElection,
} from "../checks/analyses/compare/split-brain.ts";
import failover from "../models/elections/failover.ts";
import { catalogue } from "../models/index.ts";
import { elections } from "../models/split-brain.ts";
import { withoutLines } from "./without-lines.ts";

export const SPLIT_BRAIN: string = fileURLToPath(
  new URL("../docs/SPLIT-BRAIN.md", import.meta.url),
);

/** @param runCheck checks the scenarios of `failover`: `check`, or a memoised version of it. */
export const splitBrainPage = async (runCheck: typeof check = check): Promise<string> => {
  const results: PartitionedElection[] = [];
  for (const election of elections) {
    const model = catalogue.find(({ name }) => name === election.model)!;
    // Not memoised: the partitioned variants of a model all have its name, which is the cache key.
    results.push(withoutLines(await checkSplitBrain(model, election, check)));
  }
  const paragraphs = [
    "# Split brain",
    INTRODUCTION,
    resultsTable(results),
    OLD_LEADER_NOTE,
    "## Remedies",
    REMEDIES,
    await remediesTable(runCheck),
    "## The runs",
    ...results.flatMap(runsOf),
    "---",
    GENERATED,
  ];
  return `${paragraphs.join("\n\n")}\n`;
};

const INTRODUCTION =
  "A cluster with two leaders that do not know of each other has a split brain: each accepts " +
  "writes, and the replicas diverge. For every election protocol in [the " +
  "catalogue](protocols/README.md), the table shows how many nodes can lead simultaneously if " +
  "the network is permanently partitioned before the election; each column gives the number of " +
  "nodes on the two sides. The checker explored every interleaving of messages and timeouts; " +
  "where elections can repeat forever, it bounded them to two. Each row links to its shortest " +
  "runs. `npx strategos split-brain` recomputes the table.";

const OLD_LEADER_NOTE =
  "A leader elected before the partition may stay active on the minority side for a while. With " +
  "majority quorums, it can no longer commit anything there.";

const REMEDIES =
  "A standby takes over when the leader is silent, but cannot distinguish a partition " +
  "from a crashed leader. [failover](protocols/failover.md) compares the usual remedies.";

const resultsTable = (results: readonly PartitionedElection[]): string => {
  const heads = results[0]!.divisions.map(({ sides }) => sides.join(" and "));
  const rows = results.map(({ model, because, divisions }) => [
    `[${model}](#${model})`,
    ...divisions.map(leadersText).map((text) => (text === "two" ? "**two**" : text)),
    because,
  ]);
  return tableOf(["election", ...heads, "reason"], rows).join("\n");
};

const remediesTable = async (runCheck: typeof check): Promise<string> => {
  const source = readFileSync(new URL("../models/elections/failover.ts", import.meta.url), "utf8");
  const rows: string[][] = [];
  for (const scenario of Object.keys(failover.scenarios)) {
    const { verdict, properties } = await runCheck(failover, { scenario });
    const takesOver = properties.find(({ name }) => name === "standby-writes")!.status === "met";
    rows.push([
      `[${scenario}](protocols/failover.md#scenarios)`,
      prose(commentAbove(source, "scenarios", scenario)!),
      verdict === "violated" ? "**yes**" : "no",
      takesOver ? "yes" : "no",
    ]);
  }
  const heads = ["scenario", "remedy", "two servers write concurrently", "a standby can take over"];
  return tableOf(heads, rows).join("\n");
};

const runsOf = ({ model, because, divisions }: PartitionedElection): readonly string[] => [
  `### ${model}`,
  because,
  ...divisions.map((division) => block("text", runText(division).join("\n")).join("\n")),
];
