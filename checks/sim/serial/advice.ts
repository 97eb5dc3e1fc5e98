/** Advises how to accept harmless differences in outside calls, Redis keys, redirects or errors. */
import { nonEmptyTexts } from "../../base/text.ts";
import { ignoreAdvice } from "../../results/world-labels.ts";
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
 * the run, and the names that the option `ignore` would need. Both are empty if there is no such order.
 */
export const raceAdvice = (
  replies: readonly RaceReply[],
  mismatches: readonly Mismatch[],
): { readonly advice: readonly string[]; readonly ignorable: readonly string[] } => {
  const { rows = [], lines = [] } =
    mismatches.find(
      (mismatch) =>
        mismatch.rows.every(({ isExternal }) => isExternal) &&
        (mismatch.lines.length === mismatch.rows.length ||
          replies.every(({ status }, at) => status === mismatch.serial.replies.get(at)?.status)),
    ) ?? {};

  const ignorable = [...new Set(rows.map(({ table }) => table))];
  const advice = nonEmptyTexts([
    ignorable.length > 0 && ignoreAdvice(ignorable),
    lines.length > rows.length &&
      "if either reply is acceptable, let the request's function return only { status }",
  ]);
  return { advice, ignorable };
};
