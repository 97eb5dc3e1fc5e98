/** Words that the terminal and the scripts of pages share: a message, the heading of a loop. */
import { isRecord } from "../../base/values.ts";
import { print } from "../../model/schema/print.ts";
import type { Json } from "../../results/report.ts";

type Said = { readonly tag: string; readonly payload: Json };

export const messageText = ({ tag, payload }: Said): string =>
  isRecord(payload) && Object.keys(payload).length === 0 ? tag : `${tag} ${print(payload)}`;

/** Renders the message that a loyal node would send; omits its tag if the lie has the same tag. */
export const truthText = (truth: Said | null, lie: Said | null): string => {
  if (truth === null) return "nothing";
  const text = messageText(truth);
  return truth.tag === lie?.tag && text !== truth.tag ? text.slice(truth.tag.length + 1) : text;
};

/** The heading above the cycle of a lasso, in terminal and HTML reports. */
export const LOOP_HEADING = "loop, repeats forever:";
