/** Advises how to accept harmless differences in outside calls, Redis keys, redirects or errors. */
import { nonEmptyTexts } from "../../base/text.ts";
import type { RowDifference } from "./difference.ts";
import type { RaceReply } from "./replies.ts";

/** How a run differs from one serial order. `lines` has the differences in rows and in replies. */
interface Mismatch {
  readonly serial: { readonly replies: ReadonlyMap<number, RaceReply> };
  readonly rows: readonly RowDifference[];
  readonly lines: readonly string[];
}

/**
 * Returns advice for the first serial order that has the same PostgreSQL rows and HTTP statuses as
 * the run. Returns an empty list if there is no such order.
 */
export const raceAdvice = (
  replies: readonly RaceReply[],
  mismatches: readonly Mismatch[],
): readonly string[] => {
  const nearest = mismatches.find(
    ({ rows, lines, serial }) =>
      rows.every(({ isExternal }) => isExternal) &&
      (lines.length === rows.length ||
        replies.every(({ status }, at) => status === serial.replies.get(at)?.status)),
  );
  if (nearest === undefined) return [];

  const { rows, lines } = nearest;
  const names = [...new Set(rows.map(({ table }) => JSON.stringify(table)))].join(", ");
  return nonEmptyTexts([
    rows.length > 0 &&
      `if this is harmless, like a read or a cache, give w.races the option ignore: [${names}]`,
    lines.length > rows.length &&
      "if either reply is acceptable, let the request's function return only { status }",
  ]);
};
