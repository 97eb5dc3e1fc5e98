/**
 * Generates `docs/SPLIT-BRAIN.md`: who leads in each election of the catalogue if the network is
 * cut in two, with the runs, and what helps against two leaders.
 */
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { check } from "../checks/index.ts";
import { GENERATED } from "../checks/reports/protocol-page/page.ts";
import { commentAbove } from "../checks/reports/protocol-page/source-comments.ts";
import { leadersText, runText } from "../checks/reports/terminal/split-brain-text.ts";
import { block, prose, tableOf } from "../checks/reports/text/markdown.ts";
import { dividedElection, type DividedElection } from "../checks/analyses/compare/split-brain.ts";
import failover from "../models/elections/failover.ts";
import { catalogue } from "../models/index.ts";
import { elections } from "../models/split-brain.ts";

export const SPLIT_BRAIN: string = fileURLToPath(
  new URL("../docs/SPLIT-BRAIN.md", import.meta.url),
);

/** @param ask the checker, or a cache of its answers. */
export const splitBrainPage = async (ask: typeof check = check): Promise<string> => {
  const answers: DividedElection[] = [];
  for (const election of elections) {
    const model = catalogue.find(({ name }) => name === election.model)!;
    answers.push(await dividedElection(model, election, check));
  }
  const paragraphs = [
    "# Split brain",
    WHAT,
    answersTable(answers),
    LATER,
    "## What helps",
    HELP,
    await remediesTable(ask),
    "## The runs",
    ...answers.flatMap(runsOf),
    "---",
    GENERATED,
  ];
  return `${paragraphs.join("\n\n")}\n`;
};

const WHAT =
  "A cluster with two leaders that do not know of each other has a split brain: each takes " +
  "writes, and the copies part for ever. The table asks every election of [the " +
  "catalogue](protocols/README.md) the same question: if the network is cut in two before the " +
  "election, and stays so, how many nodes can lead at once? The checker tried every order of " +
  "messages and timers; where elections may follow each other without end, it tried two of " +
  "them. Each row leads to its shortest runs. `npx strategos split-brain` computes it again.";

const LATER =
  "A leader from before the cut may go on in the smaller part for a while. Where a majority " +
  "elects, it can no longer commit anything there.";

const HELP =
  "A server takes over when it no longer hears the leader, and cannot tell a broken cable from a " +
  "leader that is down. [failover](protocols/failover.md) compares what is done about it.";

const answersTable = (answers: readonly DividedElection[]): string => {
  const heads = answers[0]!.divisions.map(({ sides }) => sides.join(" and "));
  const rows = answers.map(({ model, because, divisions }) => [
    `[${model}](#${model})`,
    ...divisions.map(leadersText).map((text) => (text === "two" ? "**two**" : text)),
    because,
  ]);
  return tableOf(["election", ...heads, "because"], rows).join("\n");
};

const remediesTable = async (ask: typeof check): Promise<string> => {
  const source = readFileSync(new URL("../models/elections/failover.ts", import.meta.url), "utf8");
  const rows: string[][] = [];
  for (const scenario of Object.keys(failover.scenarios)) {
    const { verdict, properties } = await ask(failover, { scenario });
    const takesOver = properties.find(({ name }) => name === "standby-writes")!.status === "met";
    rows.push([
      `[${scenario}](protocols/failover.md#scenarios)`,
      prose(commentAbove(source, "scenarios", scenario)!),
      verdict === "violated" ? "**yes**" : "no",
      takesOver ? "yes" : "no",
    ]);
  }
  const heads = ["remedy", "", "two servers write at once", "a standby can take over"];
  return tableOf(heads, rows).join("\n");
};

const runsOf = ({ model, because, divisions }: DividedElection): readonly string[] => [
  `### ${model}`,
  because,
  ...divisions.map((division) => block("text", runText(division).join("\n")).join("\n")),
];
