/** A *quote* names a slip by its code, so that it survives a formatter and edits of other code. */
import type { Slip } from "./slips.ts";

/** Leaves out what formatters add or change: spaces, quotation marks, parentheses, `,` and `;`. */
const tokensOf = (code: string): string =>
  (code.match(/[\p{L}\p{N}_$]+|[^\s'"`(),;]/gu) ?? []).join(" ");

export const isSameCode = (a: string, b: string): boolean => tokensOf(a) === tokensOf(b);

/** Lists the quotes that fit a slip, the most general first. */
const quotesOf = ({ code, effect, call }: Slip): readonly string[] => [
  code,
  `${code} ${effect}`,
  ...(call === undefined ? [] : [call]),
];

export const fitsQuote = (slip: Slip, quote: string): boolean =>
  quotesOf(slip).some((own) => isSameCode(own, quote));

/** Returns the first quote of a slip that fits no other slip of its rule, or else the most specific. */
export const distinctQuoteOf = (slip: Slip, slipsOfRule: readonly Slip[]): string => {
  const quotes = quotesOf(slip);
  const isDistinct = (quote: string): boolean =>
    slipsOfRule.every((other) => other === slip || !fitsQuote(other, quote));
  // A backtick would end the quote in its comment.
  return (quotes.find(isDistinct) ?? quotes.at(-1)!).replaceAll("`", "'");
};
