/** `strategos split-brain`: how many leaders each election protocol allows under a partition. */
import { elections } from "../../../models/split-brain.ts";
import { dividedElectionText, splitBrainText } from "../../reports/terminal/split-brain-text.ts";
import { jsonText } from "../../reports/text/terminal.ts";
import { checkSplitBrain } from "../../analyses/compare/split-brain.ts";
import { analyseEach, selectEntries } from "../analyse-each.ts";
import type { ExitStatus } from "../exit-status.ts";

export const runSplitBrain = async (
  name: string | undefined,
  { json }: { readonly json?: true },
): Promise<ExitStatus> => {
  const selected = selectEntries(elections, name, "election");
  const results = await analyseEach(selected, checkSplitBrain);
  const text = (): string =>
    name === undefined ? splitBrainText(results) : results.map(dividedElectionText).join("\n");
  process.stdout.write(json ? jsonText({ version: 1, elections: results }) : text());
  const isUnknown = results.some(({ divisions }) =>
    divisions.some(({ leaders }) => leaders === null),
  );
  return isUnknown ? 3 : 0;
};
