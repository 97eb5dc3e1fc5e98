/** Describes an unbounded channel (messages accumulate in flight), and how to bound it. */
import type { Pile } from "../../results/report.ts";
import { grouped } from "../../base/counted.ts";
import { harmless } from "./terminal.ts";

/** Warns of an unbounded channel during the search, since the search may never finish. */
export const warnOfPile = (model: string, pile: Pile): void => {
  process.stderr.write(`${harmless(`${model}: ${pileText(pile)}`)}\n`);
};

export const pileText = ({ tag, most, rule, limits }: Pile): string => {
  const sent = rule === null ? "" : `, sent by ${rule}${limits === null ? "" : " without limit"}`;
  const own = limits === null ? "" : `limits: { ${limits}: 3 }, `;
  return (
    `up to ${grouped(most)} ${tag} messages are in flight${sent}; a scenario bounds them with ` +
    `${own}caps: { inFlight: 6 } or network: "latest"`
  );
};
