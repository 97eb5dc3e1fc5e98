/**
 * Helpers for replicated logs, as in Raft, ZAB and Multi-Paxos. Indexes start at 1; index 0 is the
 * position before the first entry, and its term is 0.
 */
import { refuse } from "./arguments.ts";

/**
 * An entry of a replicated log, as in Raft: either just its term, or a record with a `term` field.
 * @category Replicated logs
 */
export type LogEntry = number | { readonly term: number };

type Log<E extends LogEntry> = readonly E[];

const termOf = (entry: LogEntry): number => {
  const term = typeof entry === "number" ? entry : entry?.term;
  if (term === undefined)
    refuse("a term in each entry of a log", "[1, 2], or [{ term: 1, value }]");
  return term;
};

const expectLog = (log: unknown, call: string): void => {
  if (!Array.isArray(log)) refuse("a log, as a list of entries", call);
};

/**
 * Returns the term of a replicated log's entry at an index, counted from 1, or 0 if there is no
 * such entry.
 *
 * @example
 * ```ts
 * import { termAt } from "strategos/model";
 *
 * termAt([{ term: 1 }, { term: 3 }], 2); // => 3
 * termAt([{ term: 1 }], 2); // => 0
 * ```
 * @category Replicated logs
 */
export function termAt(log: Log<LogEntry>, index: number): number {
  expectLog(log, "termAt(log, index)");
  // An absent index, as from a map without that key, has no entry.
  if (arguments.length < 2 || typeof (index ?? 0) !== "number")
    refuse("an index", "termAt(log, index)");
  const entry = log[(index ?? 0) - 1];
  return entry === undefined ? 0 : termOf(entry);
}

/**
 * Returns the term of a replicated log's last entry, or 0 if the log is empty.
 *
 * @example
 * ```ts
 * import { lastTerm } from "strategos/model";
 *
 * lastTerm([{ term: 1 }, { term: 3 }]); // => 3
 * ```
 * @category Replicated logs
 */
export const lastTerm = (log: Log<LogEntry>): number => {
  expectLog(log, "lastTerm(log)");
  return termAt(log, log.length);
};

const expectLogs = (one: unknown, other: unknown, name: string): void => {
  if (!Array.isArray(one) || !Array.isArray(other)) refuse("two logs", `${name}(one, other)`);
};

/**
 * Returns the length of the common prefix of two replicated logs, comparing entries by term.
 *
 * @example
 * ```ts
 * import { commonLength } from "strategos/model";
 *
 * commonLength([1, 1, 2], [1, 1, 3]); // => 2
 * ```
 * @category Replicated logs
 */
export const commonLength = (one: Log<LogEntry>, other: Log<LogEntry>): number => {
  expectLogs(one, other, "commonLength");
  const at = one.findIndex((entry, index) => termOf(entry) !== termAt(other, index + 1));
  return at < 0 ? one.length : at;
};

/**
 * Whether one of two replicated logs is a prefix of the other, comparing entries by term.
 *
 * @example
 * ```ts
 * import { logsAgree } from "strategos/model";
 *
 * logsAgree([1, 1], [1, 1, 2]); // => true
 * logsAgree([1, 2], [1, 3]); // => false
 * ```
 * @category Replicated logs
 */
export const logsAgree = (one: Log<LogEntry>, other: Log<LogEntry>): boolean => {
  expectLogs(one, other, "logsAgree");
  return commonLength(one, other) === Math.min(one.length, other.length);
};

/**
 * Whether two replicated logs have the same terms up to the last index at which their terms are
 * equal (Raft's Log Matching property).
 *
 * @example
 * ```ts
 * import { logsMatch } from "strategos/model";
 *
 * logsMatch([1, 2], [1, 3]); // => true
 * logsMatch([1, 3], [2, 3]); // => false
 * ```
 * @category Replicated logs
 */
export const logsMatch = (one: Log<LogEntry>, other: Log<LogEntry>): boolean => {
  expectLogs(one, other, "logsMatch");
  const last = one.findLastIndex((entry, at) => termOf(entry) === termAt(other, at + 1));
  return last < commonLength(one, other);
};

/**
 * Whether a log that ends with this index and term is at least as up to date as `log`: a later last
 * term wins, then the longer log.
 *
 * @example
 * ```ts
 * import { isUpToDate } from "strategos/model";
 *
 * // A Raft server votes only for a candidate whose log is up to date.
 * isUpToDate({ lastIndex: 1, lastTerm: 2 }, [1, 1, 1]); // => true
 * isUpToDate({ lastIndex: 2, lastTerm: 1 }, [1, 1, 1]); // => false
 * ```
 * @category Replicated logs
 */
export const isUpToDate = (
  end: { readonly lastIndex: number; readonly lastTerm: number },
  log: Log<LogEntry>,
): boolean => {
  const call = "isUpToDate({ lastIndex, lastTerm }, log)";
  if (typeof end?.lastIndex !== "number" || end.lastTerm === undefined)
    refuse("the last index and term of the other log", call);
  expectLog(log, call);
  const own = lastTerm(log);
  return end.lastTerm > own || (end.lastTerm === own && end.lastIndex >= log.length);
};

/**
 * Returns a replicated log with entries placed after `index`, as in Raft's AppendEntries. Truncates
 * the log only on a conflict, so a delayed message cannot erase later entries.
 *
 * @example
 * ```ts
 * import { appendAfter } from "strategos/model";
 *
 * appendAfter([1, 1, 1], 1, [2]); // => [1, 2]
 * appendAfter([1, 1, 1], 1, [1]); // => [1, 1, 1]
 * ```
 * @category Replicated logs
 */
export const appendAfter = <E extends LogEntry>(
  log: Log<E>,
  index: number,
  entries: Log<E>,
): Log<E> => {
  const call = "appendAfter(log, index, [entry])";
  expectLog(log, call);
  if (typeof index !== "number") refuse("an index", call);
  expectLog(entries, call);
  const known = commonLength(entries, log.slice(index));
  return known === entries.length ? log : [...log.slice(0, index), ...entries];
};
