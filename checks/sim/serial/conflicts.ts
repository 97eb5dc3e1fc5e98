/**
 * Finds in the serial runs of a pair where one request should overtake the other: between two of
 * its statements that conflict with the other's, as in race-directed testing (Sen, PLDI 2008).
 * Overtaking anywhere else looks the same to the database as one of these, or as a serial order.
 *
 * It need not look the same to the application, whose requests may share memory. So the search
 * only tries these schedules first, and does not rule out any other.
 */
import { LATENCY } from "../kernel/time.ts";
import { footprintsConflict, type SqlFootprint } from "../postgres/footprints.ts";

/** Stands for a command of Redis that writes a key which the request has read. */
export const REDIS_REWRITE: SqlFootprint = { reads: [], writes: [] };
/** Stands for any other command of Redis that writes a key. */
export const REDIS_WRITE: SqlFootprint = { reads: [], writes: [] };

export interface TimedStatement {
  /** The ms from the sending of its request to its execution. */
  readonly time: number;
  readonly footprint: SqlFootprint | "commit";
}

/** One request of a pair is sent late, and the other's next statement waits until it is done. */
interface LateRequest {
  /** The index of the late request in its pair. */
  readonly late: number;
  readonly delay: number;
  /** Whether the reply to the statement is delayed, and not the statement itself. */
  readonly holdsReply?: true;
}

/** Delays a statement of one request's late work, so that the other request can overtake it. */
export interface LateHold {
  /** The ms between sending the requests and sending the statement. */
  readonly from: number;
  /**
   * How many messages to servers pass after `from` before a message is delayed. The first message
   * may belong to the other request's late work.
   */
  readonly skipped: number;
}

export type Overtaking = LateRequest | LateHold;

export interface PairConflicts {
  /** Whether no statement of one request was seen to conflict with a statement of the other. */
  readonly isIndependent: boolean;
  /** The schedules in which one request overtakes the other, the likeliest to show a race first. */
  readonly overtakings: readonly Overtaking[];
}

type Statements = readonly TimedStatement[];

/** @param orders the statements of the first and the second request sent, in both serial orders. */
export const findPairConflicts = (
  names: readonly string[],
  orders: readonly (readonly Statements[])[],
): PairConflicts => {
  const conflicting = orders
    .slice(0, new Set(names).size)
    .map(([own, next], at) => conflictingAmong(own!, [...next!, ...orders[1 - at]![0]!]));

  const candidates = conflicting.flatMap((statements, at) =>
    statements
      .slice(1)
      .toSorted((a, b) => Number(isWrite(b)) - Number(isWrite(a)))
      .map(({ time }, rank) => ({ rank, late: 1 - at, delay: Math.floor(time - LATENCY) })),
  );
  const inRedis = orders
    .slice(0, conflicting.length)
    .flatMap(([own], at) =>
      own!
        .filter(isRedisRewrite)
        .map(({ time }) => ({ late: 1 - at, delay: Math.floor(time - LATENCY) })),
    );
  // Requests often share one connection to Redis, on which no command overtakes another. A cache
  // then gets a stale value only if the database's reply is slow.
  const beforeRedis = conflicting.flatMap((statements, at) => {
    const writes = orders[at]![0]!.filter(isRedisWrite);
    const sources = writes.flatMap(
      (write) => statements.findLast(({ time }) => time < write.time) ?? [],
    );
    return [...new Set(sources)].map(
      ({ time }) => ({ late: 1 - at, delay: Math.floor(time), holdsReply: true }) as const,
    );
  });
  return {
    isIndependent: conflicting.every(({ length }) => length === 0),
    overtakings: [...candidates.toSorted((a, b) => a.rank - b.rank), ...inRedis, ...beforeRedis],
  };
};

/**
 * Adds schedules that delay each write which follows a reply. Serial runs do not reveal the
 * conflicts between such writes.
 * @param statements the statements of the pair's fault-free run after its requests have finished.
 */
export const withLateOvertakings = (
  conflicts: PairConflicts,
  statements: Statements,
): PairConflicts => {
  // A write that follows a read is likelier to lose an update than the blind write of a job.
  const updates = statements
    .filter(({ footprint }) => footprint !== REDIS_WRITE)
    .filter(
      (statement, at, all) =>
        isRedisRewrite(statement) || (isWrite(statement) && at > 0 && !isWrite(all[at - 1]!)),
    );
  const holds = [...new Set([...updates, ...statements.filter(isWrite)])].flatMap(({ time }) =>
    [0, 1].map((skipped) => ({ from: time - 1.5 * LATENCY, skipped })),
  );
  if (holds.length === 0) return conflicts;

  const overtakings = [
    ...conflicts.overtakings.toSpliced(2, 0, ...holds.slice(0, 2)),
    ...holds.slice(2),
  ];
  return { isIndependent: false, overtakings };
};

const isRedisRewrite = ({ footprint }: TimedStatement): boolean => footprint === REDIS_REWRITE;

const isRedisWrite = (statement: TimedStatement): boolean =>
  isRedisRewrite(statement) || statement.footprint === REDIS_WRITE;

const isWrite = ({ footprint }: TimedStatement): boolean =>
  footprint !== "commit" && footprint.writes.length > 0;

/** A commit counts as conflicting if it follows a conflicting write, which it makes visible. */
const conflictingAmong = (own: Statements, others: Statements): Statements => {
  const rivals = [...new Set(others.map(({ footprint }) => footprint))];
  let hasWritten = false;

  return own.filter((statement) => {
    const { footprint } = statement;
    const conflicts =
      footprint === "commit"
        ? hasWritten
        : rivals.some((rival) => rival !== "commit" && footprintsConflict(footprint, rival));
    if (conflicts) hasWritten = footprint !== "commit" && (hasWritten || isWrite(statement));
    return conflicts;
  });
};
