/**
 * Helpers for replicated logs, as in Raft, ZAB and Multi-Paxos. Indexes start at 1; index 0 is the
 * position before the first entry, and its term is 0.
 */

/** A log entry: either just its term, or a record with a `term` field. */
export type LogEntry = number | { readonly term: number };

type Log<E extends LogEntry> = readonly E[];

const termOf = (entry: LogEntry): number => (typeof entry === "number" ? entry : entry.term);

/** The term of the entry at an index; 0 where there is none. */
export const termAt = (log: Log<LogEntry>, index: number): number => {
  const entry = log[index - 1];
  return entry === undefined ? 0 : termOf(entry);
};

export const lastTerm = (log: Log<LogEntry>): number => termAt(log, log.length);

/** The length of the common prefix of two logs, comparing entries by term. */
export const commonLength = (one: Log<LogEntry>, other: Log<LogEntry>): number => {
  const at = one.findIndex((entry, index) => termOf(entry) !== termAt(other, index + 1));
  return at < 0 ? one.length : at;
};

/** Whether one of two logs is a prefix of the other. */
export const logsAgree = (one: Log<LogEntry>, other: Log<LogEntry>): boolean =>
  commonLength(one, other) === Math.min(one.length, other.length);

/**
 * Raft's Log Matching property: whether two logs are identical up to the last entry that has the
 * same index and term in both.
 */
export const logsMatch = (one: Log<LogEntry>, other: Log<LogEntry>): boolean =>
  one.findLastIndex((entry, at) => termOf(entry) === termAt(other, at + 1)) <
  commonLength(one, other);

/**
 * Whether a log that ends with this index and term is at least as up to date as `log`: a later last
 * term wins, then the longer log.
 */
export const isUpToDate = (
  { lastIndex, lastTerm: term }: { readonly lastIndex: number; readonly lastTerm: number },
  log: Log<LogEntry>,
): boolean => term > lastTerm(log) || (term === lastTerm(log) && lastIndex >= log.length);

/**
 * Appends entries after `index`, as in Raft's AppendEntries. Truncates the log only on a conflict,
 * so a delayed message cannot erase later entries.
 */
export const appendAfter = <E extends LogEntry>(
  log: Log<E>,
  index: number,
  entries: Log<E>,
): Log<E> => {
  const known = commonLength(entries, log.slice(index));
  return known === entries.length ? log : [...log.slice(0, index), ...entries];
};
