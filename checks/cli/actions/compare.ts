/** `strategos compare`: the message cost and fault tolerance of each agreement protocol. */
import { UsageError } from "../../base/errors.ts";
import { agreements, capAndBase, leftOut } from "../../../models/compare.ts";
import { comparedText, comparisonText } from "../../reports/terminal/compare-text.ts";
import { sideBySideText } from "../../reports/terminal/side-by-side-text.ts";
import { jsonText } from "../../reports/text/terminal.ts";
import { comparedProtocol } from "../../analyses/compare/compare.ts";
import { sideBySide } from "../../analyses/compare/side-by-side.ts";
import type { ExitStatus } from "../exit-status.ts";
import { analyseEach, selectEntries } from "../analyse-each.ts";

export const runCompare = async (
  name: string | undefined,
  { json }: { readonly json?: true },
): Promise<ExitStatus> => {
  if (name === capAndBase.model) return runSideBySide(json);
  const reason = leftOut.find(({ names }) => name !== undefined && names.includes(name));
  if (reason !== undefined)
    throw new UsageError(`compare does not cover ${name}: ${reason.because}`);
  const selected = selectEntries(agreements, name, "protocol", [capAndBase.model]);
  const protocols = await analyseEach(selected, comparedProtocol);
  const text = (): string =>
    name === undefined ? comparisonText(protocols) : protocols.map(comparedText).join("");
  process.stdout.write(json ? jsonText({ version: 1, protocols }) : text());
  const isUnknown = protocols.some(({ next, mayStop, mayLie, loss }) =>
    [next, mayStop, mayLie, loss].includes(null),
  );
  return isUnknown ? 3 : 0;
};

const runSideBySide = async (json: true | undefined): Promise<ExitStatus> => {
  const found = (await analyseEach([capAndBase], sideBySide))[0]!;
  const document = { version: 1, protocols: [], sideBySide: found };
  process.stdout.write(json ? jsonText(document) : sideBySideText(found));
  return found.sides.some(({ statuses }) => statuses.includes("unknown")) ? 3 : 0;
};
