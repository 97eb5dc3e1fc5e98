/**
 * The comparisons that `w.races` makes once a run agrees with a serial order. Correct systems differ
 * in these respects too, so a difference is no violation, but leaves the result open.
 */
import { increase } from "../../base/collections.ts";
import { type FlatRow, isPartOf } from "./cells.ts";
import { effectiveStatus, raceReplyText } from "./replies.ts";
import type { TrialOutcome } from "./sender.ts";
import type { RaceSettings } from "./trials.ts";

/**
 * What a comparison includes besides statuses and data:
 * - `bodies`: the bodies of the replies, and their headers `Location` and `ETag`.
 * - `redis`: the order of lists and streams, and whether a key expires.
 * - `fault`: outside calls and Redis's data, although the run had a fault.
 */
export type FurtherComparison = "bodies" | "redis" | "fault";

const KINDS = {
  bodies: "unexplained-body",
  redis: "unexplained-redis",
  fault: "unexplained-after-fault",
} as const;

export interface OpenDifference {
  readonly kind:
    | (typeof KINDS)[FurtherComparison]
    | "shared-value"
    | "repeated-call"
    | "failed-retry";
  readonly difference: string;
}

export const openDifferenceOf = (
  further: FurtherComparison,
  difference: string,
): OpenDifference => ({
  kind: KINDS[further],
  difference,
});

/** @param outcomes that of a run, and those of its serial orders. */
export const furtherComparisonsOf = (
  outcomes: readonly [TrialOutcome, ...TrialOutcome[]],
  { bodies }: RaceSettings,
): readonly FurtherComparison[] => {
  const [{ hadFault, replies }] = outcomes;
  const rows = outcomes.flatMap(({ states, late }) => [...states.flat(), ...(late?.rows ?? [])]);
  const candidates = [
    bodies === undefined && replies.length > 1 && "bodies",
    !hadFault && rows.some((row) => isOrdered(row) || row.redis?.expires) && "redis",
    hadFault && rows.some(({ origin }) => origin !== undefined) && "fault",
  ] as const;
  return candidates.filter((candidate) => candidate !== false);
};

const isOrdered = ({ redis }: FlatRow): boolean =>
  redis?.type === "list" || redis?.type === "stream";

/** Gives the rows of Redis the cells `position` and `expires`, unless the user ignores them. */
export const withRedisDetails = (
  rows: readonly FlatRow[],
  ignore: readonly string[],
): readonly FlatRow[] => {
  const lengths = new Map<string, number>();
  return rows.map((row) => {
    const { table, redis } = row;
    if (redis === undefined) return row;

    increase(lengths, redis.slot);
    const position = isOrdered(row) && { position: lengths.get(redis.slot) };
    const details = Object.entries({ ...position, expires: redis.expires })
      .map(([name, value]) => ({ name, column: `${table}.${name}`, json: JSON.stringify(value) }))
      .filter(({ column }) => !ignore.some((whole) => isPartOf(column, whole)));
    return { ...row, cells: [...row.cells, ...details] };
  });
};

/** Finds the endpoints that may or may not change something, and that a run calls unusually often. */
export const findRepeatedCalls = (
  { doubtfulCalls, hadFault }: TrialOutcome,
  serial: readonly TrialOutcome[],
): readonly OpenDifference[] =>
  [...(hadFault ? [] : (doubtfulCalls ?? []))].flatMap(([endpoint, count]) =>
    serial.every((outcome) => (outcome.doubtfulCalls?.get(endpoint) ?? 0) < count)
      ? { kind: "repeated-call", difference: endpoint }
      : [],
  );

/**
 * Finds a retry that has failed with a server error. The reply to a retry may differ from the
 * first, but a client would repeat a server error for ever.
 */
export const findFailedRetry = ({ replies, hadFault }: TrialOutcome): readonly OpenDifference[] =>
  replies
    .filter((reply) => !hadFault && (reply.status === 0 || effectiveStatus(reply) >= 500))
    .map((reply) => ({ kind: "failed-retry", difference: raceReplyText(reply) }));
