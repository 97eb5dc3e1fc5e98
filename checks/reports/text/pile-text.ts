/** Describes messages that accumulate in flight, and how a scenario can bound them. */
import type { Pile } from "../../results/report.ts";
import { grouped } from "../../base/counted.ts";
import { harmless } from "./terminal.ts";

/** Prints the warning during the search, since that may never end. */
export const warnOfPile = (model: string, pile: Pile): void => {
  process.stderr.write(`${harmless(`${model}: ${pileText(pile)}`)}\n`);
};

export const pileText = ({ tag, most, rule, limits }: Pile): string => {
  const sent = rule === null ? "" : `, sent by ${rule}${limits === null ? "" : " without an end"}`;
  const own = limits === null ? "" : `limits: { ${limits}: 3 }, `;
  return (
    `up to ${grouped(most)} ${tag} are on their way at once${sent}; a scenario bounds them with ` +
    `${own}caps: { inFlight: 6 } or network: "latest"`
  );
};
