/** Describes an unbounded channel (messages accumulate in flight), and how to bound it. */
import { grouped } from "../../base/text.ts";
import type { UnboundedChannel } from "../../results/report.ts";
import { sanitize } from "../render/terminal.ts";

/** Warns of an unbounded channel during the search, since the search may never finish. */
export const warnOfUnboundedChannel = (model: string, pile: UnboundedChannel): void => {
  process.stderr.write(`${sanitize(`${model}: ${unboundedChannelText(pile)}`)}\n`);
};

export const unboundedChannelText = (channel: UnboundedChannel): string => {
  const { tag, most, rule, limits, needsDelay } = channel;
  const sent = rule === null ? "" : `, sent by ${rule}${limits === null ? "" : " without limit"}`;
  const own = needsDelay ? "a delay, " : limits === null ? "" : `limits: { ${limits}: 3 }, `;
  return (
    `up to ${grouped(most)} ${tag} messages are in flight${sent}; a scenario bounds them with ` +
    `${own}caps: { inFlight: 6 } or network: "latest"`
  );
};
