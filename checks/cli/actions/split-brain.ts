/** `strategos split-brain`: how many leaders each election protocol allows under a partition. */
import { elections } from "../../../models/split-brain.ts";
import { dividedElectionText, splitBrainText } from "../../reports/terminal/split-brain-text.ts";
import { jsonText } from "../../reports/text/terminal.ts";
import { dividedElection } from "../../analyses/compare/split-brain.ts";
import { askEach, chosen } from "../ask-each.ts";
import type { ExitStatus } from "../exit-status.ts";

export const runSplitBrain = async (
  name: string | undefined,
  { json }: { readonly json?: true },
): Promise<ExitStatus> => {
  const asked = chosen(elections, name, "election");
  const answers = await askEach(asked, dividedElection);
  const text = (): string =>
    name === undefined ? splitBrainText(answers) : answers.map(dividedElectionText).join("");
  process.stdout.write(json ? jsonText({ version: 1, elections: answers }) : text());
  const isUnknown = answers.some(({ divisions }) =>
    divisions.some(({ leaders }) => leaders === null),
  );
  return isUnknown ? 3 : 0;
};
